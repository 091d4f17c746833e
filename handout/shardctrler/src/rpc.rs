//! The requests of a clerk, and the replies (part 4A).

use labapi::{Config, GroupId, Groups};
use serde::{Deserialize, Serialize};

labrpc::service! {
    /// The requests of clerks to the controller.
    pub trait CtrlerRpc {
        /// Performs an operation, and replies once it has been applied (K9).
        fn operate(&self, request: Request) -> Reply;
    }
    /// A client of one server. `client.operate(&request)` waits, and returns the reply or
    /// [`labrpc::RpcError::NoReply`]. Any other error means that these types have a bug.
    pub client CtrlerClient;
}

/// One operation of one client.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Request {
    /// The operation.
    pub operation: Operation,
    // 4A: how do servers recognise this request when it arrives again (G1)?
}

/// An operation on the configurations.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Operation {
    /// Reads the configuration with this number, or the latest one.
    Query(Option<u64>),
    /// Adds these groups.
    Join(Groups),
    /// Removes these groups.
    Leave(Vec<GroupId>),
    /// Gives one shard to one group.
    Move {
        /// The shard.
        shard: usize,
        /// Its new owner.
        group: GroupId,
    },
}

/// The reply to a request.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Reply {
    /// The operation was applied.
    Applied {
        /// The configuration that a query has read. `None` for the other operations.
        config: Option<Config>,
    },
    /// This server cannot confirm the request. Try another server (K2).
    Retry,
}
