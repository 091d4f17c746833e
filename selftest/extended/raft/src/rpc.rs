//! The messages between servers: Figure 2, Figure 13 without chunks, and those of lab 5.
//!
//! Keep the field names of the paper: the tests read them in the messages on the wire.

use labrpc::RpcError;
use serde::{Deserialize, Serialize};

use crate::configuration::Configuration;
use crate::log::Entry;

labrpc::service! {
    /// The requests between Raft servers. Figure 2, Figure 13.
    pub trait RaftRpc {
        /// A server asks whether it would get a vote. Thesis §9.6.
        fn pre_vote(&self, args: PreVoteArgs) -> RequestVoteReply;
        /// A candidate asks for a vote. Paper §5.2.
        fn request_vote(&self, args: RequestVoteArgs) -> RequestVoteReply;
        /// A leader sends entries, or none as a heartbeat. Paper §5.3.
        fn append_entries(&self, args: AppendEntriesArgs) -> AppendEntriesReply;
        /// A leader sends a snapshot in place of entries that it has dropped. Paper §7.
        fn install_snapshot(&self, args: InstallSnapshotArgs) -> InstallSnapshotReply;
        /// A leader tells its successor to start an election at once. Thesis §3.10.
        fn timeout_now(&self, args: TimeoutNowArgs) -> ();
    }
    /// Sends to one peer.
    pub client RaftClient;
}

/// Arguments of the PreVote RPC.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PreVoteArgs {
    /// The term in which the sender would be a candidate. It is not in that term yet (Q1).
    pub term: u64,
    /// Index of the sender's last log entry.
    pub last_log_index: u64,
    /// Term of that entry.
    pub last_log_term: u64,
}

/// Arguments of the RequestVote RPC.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RequestVoteArgs {
    /// The candidate's term.
    pub term: u64,
    /// The candidate that asks for the vote.
    pub candidate_id: usize,
    /// Index of the candidate's last log entry.
    pub last_log_index: u64,
    /// Term of that entry.
    pub last_log_term: u64,
    /// Whether the leader itself wants this election. Then leader stickiness does not apply (T1).
    pub is_transfer: bool,
}

/// Reply of the RequestVote and PreVote RPCs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RequestVoteReply {
    /// The voter's current term, for the candidate to update itself (E3, E10).
    pub term: u64,
    /// Whether the candidate has the vote.
    pub vote_granted: bool,
}

/// Arguments of the AppendEntries RPC. A heartbeat is one without entries (A1).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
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

impl AppendEntriesArgs {
    /// The index of the last entry that this message covers. A follower that accepts it has the
    /// leader's log up to this index. Later entries may differ (A5, C6).
    pub(crate) fn last_index(&self) -> u64 {
        self.prev_log_index + self.entries.len() as u64
    }
}

/// Reply of the AppendEntries RPC.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AppendEntriesReply {
    /// The follower's current term, for the leader to update itself (E3, E10).
    pub term: u64,
    /// Whether the follower had the entry at `prev_log_index`, and now also has the new ones.
    pub success: bool,
    /// After a refusal: where the logs may differ. `None` if the request had a lower term.
    pub conflict: Option<Conflict>,
}

/// The follower's entry where the leader expected another one. Paper §5.3, end. B1, B2.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Conflict {
    /// No entry: its log ends before that index.
    TooShort {
        /// The index after its last entry.
        next_index: u64,
    },
    /// An entry of another term.
    Term {
        /// That term.
        term: u64,
        /// The first index at which it has an entry of that term.
        first_index: u64,
    },
}

/// Arguments of the InstallSnapshot RPC. The snapshot is sent whole.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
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
    /// The voters after its last entry (J4).
    pub voters: Configuration,
}

/// Reply of the InstallSnapshot RPC.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct InstallSnapshotReply {
    /// The follower's current term, for the leader to update itself (E3, E10).
    pub term: u64,
}

/// Arguments of the TimeoutNow RPC.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TimeoutNowArgs {
    /// The leader's term.
    pub term: u64,
}

/// The reply, or `None` if the network lost the request or the reply (R3).
///
/// # Panics
/// If labgob cannot encode or decode a message: then this file has a bug.
pub(crate) fn received<R>(reply: Result<R, RpcError>) -> Option<R> {
    match reply {
        Ok(reply) => Some(reply),
        Err(RpcError::NoReply) => None,
        Err(error) => panic!("{error}"),
    }
}
