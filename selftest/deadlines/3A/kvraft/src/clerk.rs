//! The client (part 3A). Rules K3, K7.

use labrpc::ClientEnd;
use labrt::time::Duration;
use labrt::{rand, thread};

use crate::rpc::{KvClient, Operation, Reply, Request, RequestId, received};

/// The pause after all servers have failed. An election is probably under way.
const PAUSE: Duration = Duration::from_millis(50);

/// A client of the service. See [`labapi::KvClerk`] for what its methods promise.
#[derive(Debug)]
pub struct Clerk {
    /// A client for each server. The order is random, so an index here is not a server number.
    servers: Vec<KvClient>,
    /// The server that answered last (K7).
    leader: usize,
    last_id: RequestId,
}

impl Clerk {
    /// Sends the operation until a server has applied it (K7).
    fn operate(&mut self, operation: Operation) -> String {
        self.last_id.number += 1;
        let request = Request { operation, id: self.last_id };
        loop {
            for _ in 0..self.servers.len() {
                let reply = received(self.servers[self.leader].operate(&request));
                if let Some(Reply::Applied { value }) = reply {
                    return value;
                }
                self.leader = (self.leader + 1) % self.servers.len();
            }
            thread::sleep(PAUSE);
        }
    }
}

impl labapi::KvClerk for Clerk {
    fn make(servers: Vec<ClientEnd>) -> Self {
        Self {
            servers: servers.into_iter().map(KvClient::new).collect(),
            leader: 0,
            last_id: RequestId { clerk: rand::random(), number: 0 },
        }
    }

    fn get(&mut self, key: &str) -> String {
        self.operate(Operation::Get { key: key.to_owned() })
    }

    fn put(&mut self, key: &str, value: &str) {
        self.operate(Operation::Put { key: key.to_owned(), value: value.to_owned() });
    }

    fn append(&mut self, key: &str, value: &str) {
        self.operate(Operation::Append { key: key.to_owned(), value: value.to_owned() });
    }
}
