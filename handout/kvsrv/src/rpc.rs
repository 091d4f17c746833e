//! The requests of a clerk, and the replies (part 1A). You need not change this file.

use labapi::Versioned;
use labrpc::RpcError;
use serde::{Deserialize, Serialize};

labrpc::service! {
    /// The requests of clerks. The server implements this trait: its methods are the handlers.
    pub trait KvRpc {
        /// Reads a key (rule V1).
        fn get(&self, args: GetArgs) -> GetReply;
        /// Writes a key, if it has the expected version (rule V2).
        fn put(&self, args: PutArgs) -> PutReply;
    }
    /// Calls the server.
    pub client KvClient;
}

/// Arguments of a get.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct GetArgs {
    /// The key.
    pub key: String,
}

/// Reply to a get.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct GetReply {
    /// The value and the version of the key. `None` if there is no such key.
    pub found: Option<Versioned>,
}

/// Arguments of a put.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct PutArgs {
    /// The key.
    pub key: String,
    /// Its new value.
    pub value: String,
    /// The version that the key must have now. 0 means that it must not exist.
    pub version: u64,
}

/// Reply to a put. Unlike the clerk's `labapi::PutOutcome`, it has no `Maybe`, because the server
/// always knows what it did.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum PutReply {
    /// The key has the new value.
    Done,
    /// The key does not exist, and the put named a version other than 0.
    NoKey,
    /// The key has another version.
    WrongVersion,
}

/// The reply, or `None` if the network lost the request or the reply (rule V4).
///
/// # Panics
/// If the codec, `labgob`, cannot encode or decode a message: then this file has a bug.
pub(crate) fn received<R>(reply: Result<R, RpcError>) -> Option<R> {
    match reply {
        Ok(reply) => Some(reply),
        Err(RpcError::NoReply) => None,
        Err(error) => panic!("{error}"),
    }
}
