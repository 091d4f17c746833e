//! The messages of openraft in the form of Figure 2 and Figure 13.
//!
//! Fields without a comment have the meaning that they have in the paper.

use openraft::raft::{TransferLeaderRequest, TransferLeaderResponse};
use serde::{Deserialize, Serialize};

use crate::types::{Membership, Types};

labrpc::service! {
    /// The requests between Raft servers.
    pub(crate) trait RaftRpc {
        /// A candidate asks for a vote.
        fn request_vote(&self, args: RequestVoteArgs) -> RequestVoteReply;
        /// A server asks whether it would get a vote.
        fn request_pre_vote(&self, args: RequestVoteArgs) -> RequestVoteReply;
        /// A leader sends entries, or none as a heartbeat.
        fn append_entries(&self, args: AppendEntriesArgs) -> AppendEntriesReply;
        /// A leader sends a snapshot.
        fn install_snapshot(&self, args: InstallSnapshotArgs) -> InstallSnapshotReply;
        /// A leader names its successor. Figure 2 has no such message, so this is openraft's own.
        fn transfer_leader(
            &self,
            request: TransferLeaderRequest<Types>,
        ) -> Option<TransferLeaderResponse<Types>>;
    }
    /// Sends to one peer.
    pub(crate) client RaftClient;
}

/// openraft's `Vote` without its term: the candidate, and whether a majority has elected it.
pub(crate) type Choice = (u64, bool);
/// The term and the index of an entry.
pub(crate) type Position = (u64, u64);

#[derive(Serialize, Deserialize)]
pub(crate) struct RequestVoteArgs {
    pub(crate) term: u64,
    pub(crate) candidate_id: u64,
    pub(crate) last_log_index: u64,
    pub(crate) last_log_term: u64,
    /// Whether the leader has told the candidate to start an election.
    pub(crate) leadership_transfer: bool,
}

#[derive(Serialize, Deserialize)]
pub(crate) struct RequestVoteReply {
    pub(crate) term: u64,
    pub(crate) vote_granted: bool,
    /// The voter's choice, and the end of its log. `None` if the voter was killed.
    pub(crate) voter: Option<(Choice, Option<Position>)>,
}

#[derive(Serialize, Deserialize)]
pub(crate) struct WireEntry {
    pub(crate) term: u64,
    pub(crate) command: Vec<u8>,
    /// The new voters and learners. The command is then empty.
    pub(crate) membership: Option<Membership>,
}

#[derive(Serialize, Deserialize)]
pub(crate) struct AppendEntriesArgs {
    pub(crate) term: u64,
    pub(crate) leader_id: u64,
    pub(crate) prev_log_index: u64,
    pub(crate) prev_log_term: u64,
    pub(crate) entries: Vec<WireEntry>,
    pub(crate) leader_commit: u64,
}

#[derive(Default, Serialize, Deserialize)]
pub(crate) struct AppendEntriesReply {
    pub(crate) term: u64,
    pub(crate) success: bool,
    /// The follower's choice, if it refuses because its vote is higher than the leader's.
    pub(crate) higher: Option<Choice>,
    /// Whether the follower was killed.
    pub(crate) killed: bool,
}

#[derive(Serialize, Deserialize)]
pub(crate) struct InstallSnapshotArgs {
    pub(crate) term: u64,
    pub(crate) leader_id: u64,
    pub(crate) last_included_index: u64,
    pub(crate) last_included_term: u64,
    pub(crate) data: Vec<u8>,
    /// The voters and learners at the last included entry.
    pub(crate) membership: Membership,
    /// The entry that has brought this membership.
    pub(crate) membership_entry: Option<Position>,
}

#[derive(Serialize, Deserialize)]
pub(crate) struct InstallSnapshotReply {
    pub(crate) term: u64,
    /// The follower's choice. `None` if the follower was killed.
    pub(crate) choice: Option<Choice>,
}
