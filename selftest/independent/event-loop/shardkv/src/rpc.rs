//! The messages of clerks and of groups, and the replies (part 4B).

use std::collections::BTreeMap;

use labrpc::RpcError;
use serde::{Deserialize, Serialize};

labrpc::service! {
    /// The requests of clerks and of other groups to a server.
    pub trait ShardKvRpc {
        /// Does an operation, and answers when it was applied (K9).
        fn operate(&self, request: Request) -> Reply;
        /// Takes over a shard. Returns `true` only if this group has committed it, now or earlier
        /// (M12). After `false` the giver must ask again.
        fn receive_shard(&self, transfer: Transfer) -> bool;
    }
    /// Asks one server. `client.operate(&request)` waits, and returns the reply or
    /// [`labrpc::RpcError::NoReply`]. Any other error means that these types have a bug.
    pub client ShardKvClient;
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
    /// The shard that the key belongs to.
    pub(crate) fn shard(&self) -> usize {
        let (Self::Get { key } | Self::Put { key, .. } | Self::Append { key, .. }) = self;
        labapi::shard_of(key)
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

/// Names a move. A shard can move many times, but only once in each configuration (M5).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct MoveId {
    /// The number of the configuration that gives the shard to its new owner.
    pub config: u64,
    /// The shard.
    pub shard: usize,
}

/// Everything that travels with a shard.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct ShardData {
    /// The keys and their values.
    pub values: BTreeMap<String, String>,
    /// The request table: the number of each clerk's last write to this shard (M6).
    pub last_writes: BTreeMap<u64, u64>,
}

/// A shard on its way to its new owner.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Transfer {
    /// The move that this copy belongs to.
    pub id: MoveId,
    /// The shard after the giver's last write (M4).
    pub data: ShardData,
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
