//! The requests of a clerk, and the replies (part 4A).

use labapi::{Config, GroupId, Groups};
use labrpc::RpcError;
use serde::{Deserialize, Serialize};

labrpc::service! {
    /// The requests of clerks to the controller.
    pub trait CtrlerRpc {
        /// Performs an operation, and replies once it has been applied (K9).
        fn operate(&self, request: Request) -> Reply;
    }
    /// Asks one server. `client.operate(&request)` waits, and returns the reply or
    /// [`labrpc::RpcError::NoReply`]. Any other error means that these types have a bug.
    pub client CtrlerClient;
}

/// Identifies a request, however often it is sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RequestId {
    /// The random ID of the clerk.
    pub clerk: u64,
    /// Each clerk numbers its requests from 1.
    pub number: u64,
}

/// One operation of one client.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Request {
    /// The operation.
    pub operation: Operation,
    /// The same in every attempt (K3, K7).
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

/// The reply, or `None` if the network lost the request or the reply. Panics if a type is wrong.
pub(crate) fn received<R>(reply: Result<R, RpcError>) -> Option<R> {
    match reply {
        Ok(reply) => Some(reply),
        Err(RpcError::NoReply) => None,
        Err(error) => panic!("{error}"),
    }
}
