//! The requests of a clerk, and the replies (part 4A).

use labapi::{Config, GroupId, Groups};
use serde::{Deserialize, Serialize};

labrpc::service! {
    /// The requests of clerks to the controller.
    pub trait CtrlerRpc {
        /// Performs an operation, and replies once it has been applied.
        fn operate(&self, request: Request) -> Reply;
    }
    /// Asks one server.
    pub client CtrlerClient;
}

/// One operation of one client. The bytes of a request are also its entry in the log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Request {
    /// Identifies the request, however often the clerk sends it (G1).
    pub id: RequestId,
    /// The operation.
    pub operation: Operation,
}

/// Identifies a request. Each request has its own ID, and keeps it when the clerk sends it again.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RequestId {
    /// The clerk: a number that no other clerk has.
    pub client: u64,
    /// The number of the request, counted from 1 by each clerk.
    pub number: u64,
}

/// An operation on the configurations.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Operation {
    /// Reads the configuration with this number, or the latest one.
    Query(Option<u64>),
    /// Makes a new configuration.
    Change(Change),
}

/// How a new configuration differs from the one before it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Change {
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
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Reply {
    /// It was applied.
    Applied {
        /// The configuration that a query has read. `None` for a change.
        config: Option<Config>,
    },
    /// This server cannot confirm the request. Try another server with the same number, because the
    /// request may still be applied (K2).
    Retry,
}
