//! The requests of a clerk, and the replies (part 4A).

use labapi::{Config, GroupId, Groups};
use labrpc::RpcError;
use serde::{Deserialize, Serialize};

labrpc::service! {
    /// The requests of clerks to the controller.
    pub trait CtrlerRpc {
        /// Does an operation, and answers when it was applied (K9).
        fn operate(&self, request: Request) -> Reply;
    }
    /// Asks one server. `client.operate(&request)` waits, and returns the reply or
    /// [`labrpc::RpcError::NoReply`]. Any other error means that these types have a bug.
    pub client CtrlerClient;
}

/// Names a request. It stays the same however often the clerk sends the request (K3).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RequestId {
    /// The random ID of the clerk.
    pub clerk: u64,
    /// Counts the requests of that clerk, from 1.
    pub number: u64,
}

/// One operation of one client.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Request {
    /// The operation.
    pub operation: Operation,
    /// Lets servers recognise this request when it arrives again.
    pub id: RequestId,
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
    /// It was applied.
    Applied {
        /// The configuration that a query has read. `None` for the other operations.
        config: Option<Config>,
    },
    /// This server cannot confirm the request. Try another server (K2).
    Retry,
}

/// Returns the reply, or `None` if none came.
///
/// # Panics
/// If a message cannot be encoded or decoded, because no retry can mend that.
pub(crate) fn received<T>(result: Result<T, RpcError>) -> Option<T> {
    match result {
        Ok(reply) => Some(reply),
        Err(RpcError::NoReply) => None,
        Err(error) => panic!("{error}"),
    }
}
