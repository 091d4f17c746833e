//! The messages of clerks and of groups, and the replies (part 4B).

use labrpc::RpcError;
use serde::{Deserialize, Serialize};

use crate::shard::Shard;

labrpc::service! {
    /// The requests of clerks and of other groups to a server.
    pub trait ShardKvRpc {
        /// Does an operation, and answers when it was applied (K9).
        fn operate(&self, request: Request) -> Reply;
        /// Asks a giver for the shards of these moves. Returns those that it has frozen (M4).
        fn pull(&self, moves: Vec<MoveId>) -> Vec<(MoveId, Shard)>;
        /// Asks a receiver about these moves. Returns those that it has committed (M12).
        fn confirm(&self, moves: Vec<MoveId>) -> Vec<MoveId>;
    }
    /// Asks one server. `client.operate(&request)` waits, and returns the reply or
    /// [`labrpc::RpcError::NoReply`]. Any other error means that these types have a bug.
    pub client ShardKvClient;
}

/// Names one move of one shard (M5).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct MoveId {
    /// The number of the configuration that gives the shard to its new owner.
    pub config: u64,
    /// The number of the shard.
    pub shard: usize,
}

/// Identifies a request, however often it is sent (K3).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RequestId {
    /// The random ID of the clerk.
    pub clerk: u64,
    /// A clerk numbers its requests from 1.
    pub number: u64,
}

/// One operation of one client.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Request {
    /// The operation.
    pub operation: Operation,
    /// The same in every attempt.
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

impl Operation {
    pub(crate) fn key(&self) -> &str {
        match self {
            Self::Get { key } | Self::Put { key, .. } | Self::Append { key, .. } => key,
        }
    }
}

/// The reply to a request.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Reply {
    /// It was applied.
    Applied {
        /// The value that a get has read. Empty for the other operations.
        value: String,
    },
    /// As far as this server knows, its group does not own the key's shard, or does not have it yet
    /// (M3). Ask the controller, and send the request again with the same number (M7, M11).
    WrongGroup,
    /// This server cannot confirm the request. Try another server (K2).
    Retry,
}

/// The reply, or `None` if none came. Panics on any other error, which is a bug in these types.
pub(crate) fn received<R>(reply: Result<R, RpcError>) -> Option<R> {
    match reply {
        Ok(reply) => Some(reply),
        Err(RpcError::NoReply) => None,
        Err(mistake) => panic!("{mistake}"),
    }
}
