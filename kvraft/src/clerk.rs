//! The client (part 3A). Rules K3, K7.

use labrpc::{ClientEnd, RpcError};
use labrt::rand;
use labrt::thread;

use crate::rpc::{KvClient, Operation, Reply, Request, RequestId};
use crate::timing;

/// A client of the service. See [`labapi::KvClerk`] for what its methods promise.
#[derive(Debug)]
pub struct Clerk {
    servers: Vec<KvClient>,
    /// The server that answered last. It is probably still the leader (K7).
    leader: usize,
    /// The number of the last request. A random client number keeps clerks apart.
    last: RequestId,
}

impl labapi::KvClerk for Clerk {
    fn make(servers: Vec<ClientEnd>) -> Self {
        Self {
            servers: servers.into_iter().map(KvClient::new).collect(),
            leader: 0,
            last: RequestId { client: rand::random(), number: 0 },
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

impl Clerk {
    /// Sends an operation to one server after the other until one has applied it, and begins with
    /// the server that answered last (K7). The request keeps its number, because a server may have
    /// applied it and its answer was lost (K3).
    fn operate(&mut self, operation: Operation) -> String {
        self.last.number += 1;
        let request = Request { id: self.last, operation };
        let mut refusal_count = 0;
        loop {
            match self.servers[self.leader].operate(&request) {
                Ok(Reply::Applied { value }) => return value,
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
