//! The client (part 3A). Rules K3, K7.

use labrpc::ClientEnd;

use crate::rpc::KvClient;

/// A client of the service. See [`labapi::KvClerk`] for what its methods promise.
#[derive(Debug)]
pub struct Clerk {
    /// A client for each server. The order is random, so an index here is not a server number.
    servers: Vec<KvClient>,
    // 3A: the server that answered last (K7); an identifier for each request (K3).
}

impl labapi::KvClerk for Clerk {
    fn make(servers: Vec<ClientEnd>) -> Self {
        Self { servers: servers.into_iter().map(KvClient::new).collect() }
    }

    fn get(&mut self, _key: &str) -> String {
        panic!("not implemented yet: Clerk::get, part 3A")
    }

    fn put(&mut self, _key: &str, _value: &str) {
        panic!("not implemented yet: Clerk::put, part 3A")
    }

    fn append(&mut self, _key: &str, _value: &str) {
        panic!("not implemented yet: Clerk::append, part 3A")
    }
}
