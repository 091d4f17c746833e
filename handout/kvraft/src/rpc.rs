//! The requests of a clerk, and the replies (part 3A).

use serde::{Deserialize, Serialize};

labrpc::service! {
    /// The requests of clerks to key/value servers.
    pub trait KvRpc {
        /// Performs an operation, and replies once it has been applied (K9).
        fn operate(&self, request: Request) -> Reply;
    }
    /// A client of one server. `client.operate(&request)` waits, and returns the reply or
    /// [`labrpc::RpcError::NoReply`]. Any other error means that these types have a bug.
    pub client KvClient;
}

/// One operation of one client.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Request {
    /// The operation.
    pub operation: Operation,
    // 3A: how do servers recognise this request when it arrives again (K3)?
}

/// An operation on a key.
#[derive(Clone, Debug, Serialize, Deserialize)]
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
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Reply {
    /// The operation was applied.
    Applied {
        /// The value that a get has read. Empty for the other operations.
        value: String,
    },
    /// This server cannot confirm the request. Try another server (K2).
    Retry,
}
