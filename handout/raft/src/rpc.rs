//! The messages between servers: Figure 2, and Figure 13 without chunks (parts 2A, 2B, 2D).
//!
//! Keep the names of the fields. The tests read them in your messages, and can then tell you which
//! message broke which rule. You may add fields, for example to find the matching entry fast (B1,
//! B2, B3). All types in a message must be `Serialize` and `Deserialize`. Messages travel as bytes,
//! so servers never share memory.

use labrpc::RpcError;
use serde::{Deserialize, Serialize};

use crate::log::Entry;

labrpc::service! {
    /// The requests between Raft servers.
    pub trait RaftRpc {
        /// A candidate asks for a vote. Paper §5.2.
        fn request_vote(&self, args: RequestVoteArgs) -> RequestVoteReply;
        /// A leader sends entries, or none as a heartbeat. Paper §5.3.
        fn append_entries(&self, args: AppendEntriesArgs) -> AppendEntriesReply;
        /// A leader sends a snapshot in place of entries that it has dropped. Paper §7.
        fn install_snapshot(&self, args: InstallSnapshotArgs) -> InstallSnapshotReply;
    }
    /// A client of one peer. `client.request_vote(&args)` waits; pass its result to `received`.
    pub client RaftClient;
}

/// Arguments of the RequestVote RPC.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct RequestVoteArgs {
    /// The candidate's term.
    pub term: u64,
    /// The candidate that asks for the vote.
    pub candidate_id: usize,
    /// Index of the candidate's last log entry.
    pub last_log_index: u64,
    /// Term of that entry.
    pub last_log_term: u64,
}

/// Reply of the RequestVote RPC.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct RequestVoteReply {
    /// The voter's current term, for the candidate to update itself.
    pub term: u64,
    /// Whether the candidate has the vote.
    pub vote_granted: bool,
}

/// Arguments of the AppendEntries RPC. A heartbeat is one without entries (A1).
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct AppendEntriesArgs {
    /// The leader's term.
    pub term: u64,
    /// The leader.
    pub leader_id: usize,
    /// Index of the entry just before `entries`.
    pub prev_log_index: u64,
    /// Term of that entry.
    pub prev_log_term: u64,
    /// The entries after it. Empty in a heartbeat.
    pub entries: Vec<Entry>,
    /// The leader's commit index.
    pub leader_commit: u64,
}

/// Reply of the AppendEntries RPC.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct AppendEntriesReply {
    /// The follower's current term, for the leader to update itself.
    pub term: u64,
    /// Whether the follower had the entry at `prev_log_index`, with its term.
    pub success: bool,
}

/// Arguments of the InstallSnapshot RPC. The snapshot is sent whole.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct InstallSnapshotArgs {
    /// The leader's term.
    pub term: u64,
    /// The leader.
    pub leader_id: usize,
    /// Index of the last entry that the snapshot covers.
    pub last_included_index: u64,
    /// Term of that entry.
    pub last_included_term: u64,
    /// The snapshot, as the leader's service made it.
    pub data: Vec<u8>,
}

/// Reply of the InstallSnapshot RPC.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct InstallSnapshotReply {
    /// The follower's current term, for the leader to update itself.
    pub term: u64,
}

/// The reply, or `None` if the network lost the request or the reply.
///
/// If a message cannot be encoded or decoded, this file has a bug. So this function panics, and
/// does not treat it as a lost message.
pub(crate) fn received<R>(reply: Result<R, RpcError>) -> Option<R> {
    match reply {
        Ok(reply) => Some(reply),
        Err(RpcError::NoReply) => None,
        Err(error) => panic!("{error}"),
    }
}
