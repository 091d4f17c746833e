//! The client (part 4A). Rules G1, K7.

use labapi::{Config, GroupId, Groups};
use labrpc::ClientEnd;
use labrt::time::Duration;
use labrt::{rand, thread};

use crate::rpc::{CtrlerClient, Operation, Reply, Request, RequestId, received};

/// The pause after all servers have failed. An election is probably under way.
const PAUSE: Duration = Duration::from_millis(50);

/// A client of the controller. See [`labapi::CtrlerClerk`] for what its methods promise.
#[derive(Debug)]
pub struct Clerk {
    /// A client for each server. The order is random, so an index here is not a server number.
    servers: Vec<CtrlerClient>,
    /// The server that answered last (K7).
    leader: usize,
    last_id: RequestId,
}

impl Clerk {
    /// Sends the operation until a server has applied it (K7).
    fn operate(&mut self, operation: Operation) -> Option<Config> {
        self.last_id.number += 1;
        let request = Request { operation, id: self.last_id };
        loop {
            for _ in 0..self.servers.len() {
                let reply = received(self.servers[self.leader].operate(&request));
                if let Some(Reply::Applied { config }) = reply {
                    return config;
                }
                self.leader = (self.leader + 1) % self.servers.len();
            }
            thread::sleep(PAUSE);
        }
    }
}

impl labapi::CtrlerClerk for Clerk {
    fn make(servers: Vec<ClientEnd>) -> Self {
        Self {
            servers: servers.into_iter().map(CtrlerClient::new).collect(),
            leader: 0,
            last_id: RequestId { clerk: rand::random(), number: 0 },
        }
    }

    fn query(&mut self, number: Option<u64>) -> Config {
        self.operate(Operation::Query(number)).expect("the reply to a query has a configuration")
    }

    fn join(&mut self, groups: Groups) {
        self.operate(Operation::Join(groups));
    }

    fn leave(&mut self, groups: &[GroupId]) {
        self.operate(Operation::Leave(groups.to_vec()));
    }

    fn move_shard(&mut self, shard: usize, group: GroupId) {
        self.operate(Operation::Move { shard, group });
    }
}
