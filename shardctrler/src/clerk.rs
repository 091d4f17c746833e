//! The client (part 4A). Rules G1, K7.

use labapi::{Config, GroupId, Groups};
use labrpc::{ClientEnd, RpcError};
use labrt::rand;
use labrt::thread;

use crate::rpc::{Change, CtrlerClient, Operation, Reply, Request, RequestId};
use crate::timing;

/// A client of the controller. See [`labapi::CtrlerClerk`] for what its methods promise.
#[derive(Debug)]
pub struct Clerk {
    servers: Vec<CtrlerClient>,
    /// The server that answered last. It is probably still the leader (K7).
    leader: usize,
    /// The number of the last request. A random client number keeps clerks apart.
    last: RequestId,
}

impl labapi::CtrlerClerk for Clerk {
    fn make(servers: Vec<ClientEnd>) -> Self {
        Self {
            servers: servers.into_iter().map(CtrlerClient::new).collect(),
            leader: 0,
            last: RequestId { client: rand::random(), number: 0 },
        }
    }

    fn query(&mut self, number: Option<u64>) -> Config {
        self.operate(Operation::Query(number)).expect("a query reads a configuration")
    }

    fn join(&mut self, groups: Groups) {
        self.operate(Operation::Change(Change::Join(groups)));
    }

    fn leave(&mut self, groups: &[GroupId]) {
        self.operate(Operation::Change(Change::Leave(groups.to_vec())));
    }

    fn move_shard(&mut self, shard: usize, group: GroupId) {
        self.operate(Operation::Change(Change::Move { shard, group }));
    }
}

impl Clerk {
    /// Sends an operation to one server after the other until one has applied it, and begins with
    /// the server that answered last (K7). The request keeps its number, because a server may have
    /// applied it and its answer was lost (G1).
    fn operate(&mut self, operation: Operation) -> Option<Config> {
        self.last.number += 1;
        let request = Request { id: self.last, operation };
        let mut refusal_count = 0;
        loop {
            match self.servers[self.leader].operate(&request) {
                Ok(Reply::Applied { config }) => return config,
                Ok(Reply::Retry) => refusal_count += 1,
                Err(RpcError::NoReply) => refusal_count = 0, // it may still be the leader
                Err(error) => panic!("{error}"),
            }
            self.leader = (self.leader + 1) % self.servers.len();
            if refusal_count == self.servers.len() {
                thread::sleep(timing::ELECTION_PAUSE); // no server leads: wait for an election
                refusal_count = 0;
            }
        }
    }
}
