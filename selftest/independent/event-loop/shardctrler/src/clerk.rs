//! The client (part 4A). Rules G1, K7.

use labapi::{Config, GroupId, Groups};
use labrpc::ClientEnd;
use labrt::time::Duration;
use labrt::{rand, thread};

use crate::rpc::{CtrlerClient, Operation, Reply, Request, RequestId, received};

/// The pause after no server has answered, which leaves time for an election.
const RETRY_PAUSE: Duration = Duration::from_millis(50);

/// A client of the controller. See [`labapi::CtrlerClerk`] for what its methods promise.
#[derive(Debug)]
pub struct Clerk {
    /// A client for each server. The order is random, so an index here is no server number.
    servers: Vec<CtrlerClient>,
    /// The index of the server to ask first: the one that answered last (K7).
    leader: usize,
    last_request: RequestId,
}

impl Clerk {
    /// Sends one request to the servers in turn, until one has applied it.
    fn operate(&mut self, operation: Operation) -> Option<Config> {
        self.last_request.number += 1;
        let request = Request { operation, id: self.last_request };
        loop {
            for _ in 0..self.servers.len() {
                match received(self.servers[self.leader].operate(&request)) {
                    Some(Reply::Applied { config }) => return config,
                    Some(Reply::Retry) | None => {
                        self.leader = (self.leader + 1) % self.servers.len();
                    }
                }
            }
            thread::sleep(RETRY_PAUSE);
        }
    }
}

impl labapi::CtrlerClerk for Clerk {
    fn make(servers: Vec<ClientEnd>) -> Self {
        Self {
            servers: servers.into_iter().map(CtrlerClient::new).collect(),
            leader: 0,
            last_request: RequestId { clerk: rand::random(), number: 0 },
        }
    }

    fn query(&mut self, number: Option<u64>) -> Config {
        self.operate(Operation::Query(number)).expect("a query returns a configuration")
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
