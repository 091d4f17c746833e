//! The client (part 4A). Rules G1, K7.

use labapi::{Config, GroupId, Groups};
use labrpc::ClientEnd;

use crate::rpc::CtrlerClient;

/// A client of the controller. See [`labapi::CtrlerClerk`] for what its methods promise.
#[derive(Debug)]
pub struct Clerk {
    /// A client for each server. The order is random, so an index here is not a server number.
    servers: Vec<CtrlerClient>,
    // 4A: the server that answered last (K7); an identifier for each request (G1).
}

impl labapi::CtrlerClerk for Clerk {
    fn make(servers: Vec<ClientEnd>) -> Self {
        Self { servers: servers.into_iter().map(CtrlerClient::new).collect() }
    }

    fn query(&mut self, _number: Option<u64>) -> Config {
        panic!("not implemented yet: Clerk::query, part 4A")
    }

    fn join(&mut self, _groups: Groups) {
        panic!("not implemented yet: Clerk::join, part 4A")
    }

    fn leave(&mut self, _groups: &[GroupId]) {
        panic!("not implemented yet: Clerk::leave, part 4A")
    }

    fn move_shard(&mut self, _shard: usize, _group: GroupId) {
        panic!("not implemented yet: Clerk::move_shard, part 4A")
    }
}
