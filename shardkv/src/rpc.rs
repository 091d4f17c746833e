//! The messages of clerks and of groups, and the replies (part 4B).

use std::collections::BTreeMap;

use labrpc::RpcError;
use serde::{Deserialize, Serialize};

labrpc::service! {
    /// The requests of clerks and of other groups to a server.
    pub trait ShardKvRpc {
        /// Performs an operation, and replies once it has been applied.
        fn operate(&self, request: Request) -> Reply;
        /// Takes over a shard from its former owner.
        fn receive_shard(&self, transfer: Transfer) -> TransferReply;
    }
    /// Asks one server.
    pub client ShardKvClient;
}

/// One operation of one client.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Request {
    /// Identifies the request, however often the clerk sends it (M7).
    pub id: RequestId,
    /// The operation.
    pub operation: Operation,
}

/// Identifies a request (M6, M7). Each request has its own ID, and keeps it when the clerk sends it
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

impl Operation {
    /// The shard of its key.
    pub fn shard(&self) -> usize {
        let (Self::Get { key } | Self::Put { key, .. } | Self::Append { key, .. }) = self;
        labapi::shard_of(key)
    }
}

/// The reply to a request.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Reply {
    /// It was applied.
    Applied {
        /// The value that a get has read. Empty for the other operations.
        value: String,
    },
    /// As far as this server knows, its group does not own the key's shard, or does not have it yet
    /// (M3). It may be out of date, so try the group's other servers, and then ask the controller
    /// (M11). The request keeps its number (M7).
    WrongGroup,
    /// This server cannot confirm the request. Try another server with the same number, because the
    /// request may still be applied (K2).
    Retry,
}

/// Identifies a move: a shard changes its owner at most once in each configuration (M5).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct MoveId {
    /// The configuration that gave the shard to its new owner.
    pub config_number: u64,
    /// The shard.
    pub shard: usize,
}

/// A whole shard on its way to its new owner.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Transfer {
    /// The move.
    pub id: MoveId,
    /// The keys of the shard, with their values after the last write (M4).
    pub values: BTreeMap<String, String>,
    /// The source group's request table: the number of each client's last write. A client that missed its
    /// reply sends that write to the new owner again (M6).
    pub last_writes: BTreeMap<u64, u64>,
}

/// The reply to a transfer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum TransferReply {
    /// The destination group has committed the shard, now or earlier. The source may delete it (M12).
    Stored,
    /// This server does not lead, or has not adopted the move's configuration yet.
    Retry,
}

/// The reply, if one came.
///
/// # Panics
/// If a message cannot be encoded or decoded. Then this file has a bug.
pub(crate) fn received<T>(result: Result<T, RpcError>) -> Option<T> {
    match result {
        Ok(reply) => Some(reply),
        Err(RpcError::NoReply) => None,
        Err(error) => panic!("{error}"),
    }
}
