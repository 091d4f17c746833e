//! The requests of a clerk, and the replies (part 3A).

use serde::{Deserialize, Serialize};

labrpc::service! {
    /// The requests of clerks to key/value servers.
    pub trait KvRpc {
        /// Performs an operation, and replies once it has been applied.
        fn operate(&self, request: Request) -> Reply;
    }
    /// Asks one server.
    pub client KvClient;
}

/// One operation of one client. The bytes of a request are also its entry in the log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Request {
    /// Identifies the request, however often the clerk sends it (K3).
    pub id: RequestId,
    /// The operation.
    pub operation: Operation,
}

/// Identifies a request (K3, K4). Each request has its own ID, and keeps it when the clerk sends it
/// again.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct RequestId {
    /// The clerk: a number that no other clerk has.
    pub client: u64,
    /// The number of the request, counted from 1 by each clerk.
    pub number: u64,
}

/// An operation on a key.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Operation {
    /// Reads a key.
    Get {
        /// The key.
        key: String,
    },
    /// Replaces the value of a key.
    Put {
        /// The key.
        key: String,
        /// Its new value.
        value: String,
    },
    /// Appends to the value of a key.
    Append {
        /// The key.
        key: String,
        /// The text to add.
        value: String,
    },
}

/// The reply to a request.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Reply {
    /// It was applied.
    Applied {
        /// The value that a get has read. Empty for the other operations.
        value: String,
    },
    /// This server cannot confirm the request. Try another server with the same number, because the
    /// request may still be applied (K2).
    Retry,
}
