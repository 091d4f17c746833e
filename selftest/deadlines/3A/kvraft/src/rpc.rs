//! The requests of a clerk, and the replies (part 3A).

use labrpc::RpcError;
use serde::{Deserialize, Serialize};

labrpc::service! {
    /// The requests of clerks to key/value servers.
    pub trait KvRpc {
        /// Performs an operation, and replies once it has been applied (K9).
        fn operate(&self, request: Request) -> Reply;
    }
    /// Asks one server. `client.operate(&request)` waits, and returns the reply or
    /// [`labrpc::RpcError::NoReply`]. Any other error means that these types have a bug.
    pub client KvClient;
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
    /// It was applied.
    Applied {
        /// The value that a get has read. Empty for the other operations.
        value: String,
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
