//! The messages of `raft-rs` in the form of Figure 2 and Figure 13.

use serde::{Deserialize, Serialize};

labrpc::service! {
    /// The requests between Raft servers.
    pub trait RaftRpc {
        /// A candidate asks for a vote.
        fn request_vote(&self, args: RequestVoteArgs) -> RequestVoteReply;
        /// A server asks whether it would get a vote.
        fn request_pre_vote(&self, args: RequestVoteArgs) -> RequestVoteReply;
        /// A leader sends entries, or none as a heartbeat.
        fn append_entries(&self, args: AppendEntriesArgs) -> AppendEntriesReply;
        /// A leader sends a snapshot.
        fn install_snapshot(&self, args: InstallSnapshotArgs) -> InstallSnapshotReply;
        /// A leader tells its successor to start an election now.
        fn timeout_now(&self, args: TimeoutNowArgs) -> ();
        /// A follower asks its leader for the index of a read.
        fn ask_read(&self, args: AskReadArgs) -> ();
        /// The leader tells that index, once a quorum has confirmed it.
        fn answer_read(&self, args: AnswerReadArgs) -> ();
    }
    /// Sends to one peer.
    pub client RaftClient;
}

/// RequestVote.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct RequestVoteArgs {
    /// Figure 2.
    pub term: u64,
    /// Figure 2.
    pub candidate_id: usize,
    /// Figure 2.
    pub last_log_index: u64,
    /// Figure 2.
    pub last_log_term: u64,
    /// For `raft-rs`: it says whether the leader has told the candidate to start an election.
    pub context: Vec<u8>,
    /// The candidate's commit index. The receiver may learn from it that the voters have changed.
    pub commit: u64,
    /// The term of that entry.
    pub commit_term: u64,
}

/// The reply to RequestVote.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct RequestVoteReply {
    /// Figure 2.
    pub term: u64,
    /// Figure 2.
    pub vote_granted: bool,
    /// Whether the library answered at all.
    pub answered: bool,
    /// The voter's commit index. `raft-rs` sends it when it refuses a vote.
    pub commit: u64,
    /// The term of that entry.
    pub commit_term: u64,
}

/// An entry.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct WireEntry {
    /// Figure 2.
    pub term: u64,
    /// Figure 2.
    pub command: Vec<u8>,
    /// For `raft-rs`: a change of the voters or learners. The command is then empty.
    pub change: Option<Vec<u8>>,
}

/// AppendEntries.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct AppendEntriesArgs {
    /// Figure 2.
    pub term: u64,
    /// Figure 2.
    pub leader_id: usize,
    /// Figure 2.
    pub prev_log_index: u64,
    /// Figure 2.
    pub prev_log_term: u64,
    /// Figure 2.
    pub entries: Vec<WireEntry>,
    /// Figure 2.
    pub leader_commit: u64,
}

/// The reply to AppendEntries.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct AppendEntriesReply {
    /// Figure 2.
    pub term: u64,
    /// Figure 2.
    pub success: bool,
    /// Whether the library answered at all.
    pub answered: bool,
    /// For `raft-rs`: the index up to which the logs agree, or the refused index.
    pub index: u64,
    /// For `raft-rs`: the index at which they may agree.
    pub reject_hint: u64,
    /// For `raft-rs`: the term at that index.
    pub log_term: u64,
}

/// InstallSnapshot.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct InstallSnapshotArgs {
    /// Figure 13.
    pub term: u64,
    /// Figure 13.
    pub leader_id: usize,
    /// Figure 13.
    pub last_included_index: u64,
    /// Figure 13.
    pub last_included_term: u64,
    /// Figure 13.
    pub data: Vec<u8>,
    /// For `raft-rs`: the voters and learners at the last included entry.
    pub conf: Vec<u8>,
}

/// The reply to InstallSnapshot.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct InstallSnapshotReply {
    /// Figure 13.
    pub term: u64,
    /// Whether the library answered at all.
    pub answered: bool,
    /// For `raft-rs`: the index up to which the logs agree.
    pub index: u64,
}

/// TimeoutNow.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct TimeoutNowArgs {
    /// The leader's term.
    pub term: u64,
    /// The leader.
    pub leader_id: usize,
}

/// A follower's read.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct AskReadArgs {
    /// The server where the read began. A former leader passes the request on.
    pub reader_id: usize,
    /// The name of the read.
    pub context: Vec<u8>,
}

/// The result of a follower's read.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct AnswerReadArgs {
    /// The leader's term.
    pub term: u64,
    /// The leader.
    pub leader_id: usize,
    /// The name of the read.
    pub context: Vec<u8>,
    /// The leader's commit index when the read arrived.
    pub index: u64,
}
