//! The client (part 4A). Rules G1, K7.

use labapi::{Config, GroupId, Groups};
use labrpc::ClientEnd;
use labrt::time::Duration;
use labrt::{rand, thread};

use crate::rpc::{CtrlerClient, Operation, Reply, Request, RequestId, received};

/// The pause after all servers have failed, which gives them time to elect a leader.
const RETRY_PAUSE: Duration = Duration::from_millis(50);

/// A client of the controller. See [`labapi::CtrlerClerk`] for what its methods promise.
#[derive(Debug)]
pub struct Clerk {
    /// A client for each server. The order is random, so an index here is no server number.
    servers: Vec<CtrlerClient>,
    /// The index of the server to ask first (K7).
    leader: usize,
    last_request: RequestId,
}

impl Clerk {
    /// Sends an operation, always with the same number (G1), until a server has applied it.
    fn send(&mut self, operation: Operation) -> Option<Config> {
        self.last_request.number += 1;
        let request = Request { id: self.last_request, operation };
        loop {
            for _ in 0..self.servers.len() {
                let reply = received(self.servers[self.leader].operate(&request));
                if let Some(Reply::Applied { config }) = reply {
                    return config;
                }
                self.leader = (self.leader + 1) % self.servers.len();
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
        self.send(Operation::Query(number)).expect("the reply to a query has a configuration")
    }

    fn join(&mut self, groups: Groups) {
        self.send(Operation::Join(groups));
    }

    fn leave(&mut self, groups: &[GroupId]) {
        self.send(Operation::Leave(groups.to_vec()));
    }

    fn move_shard(&mut self, shard: usize, group: GroupId) {
        self.send(Operation::Move { shard, group });
    }
}
