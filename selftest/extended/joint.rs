//! The variant with joint consensus, for rustfmt and clippy: `raft/src` with the two files of `joint/src`.
//!
//! The grader does not use this file. It copies one folder over the other.

#[path = "joint/src"]
mod overlay {
    pub(crate) mod configuration;
    pub(crate) mod steps;
}

#[path = "raft/src"]
mod shared {
    pub(crate) mod append_entries;
    pub(crate) mod apply;
    pub(crate) mod check_quorum;
    pub(crate) mod commit;
    pub(crate) mod election;
    pub(crate) mod invariants;
    pub(crate) mod log;
    pub(crate) mod membership;
    pub(crate) mod persist;
    pub(crate) mod pre_vote;
    pub(crate) mod progress;
    pub(crate) mod raft;
    pub(crate) mod read_index;
    pub(crate) mod replication;
    pub(crate) mod rpc;
    pub(crate) mod server;
    pub(crate) mod snapshot;
    pub(crate) mod state;
    pub(crate) mod timing;
    pub(crate) mod transfer;
}

use overlay::*;
use shared::*;

pub use labapi::{ApplyMsg, NotLeader, Persister, Started, State};

pub use crate::configuration::Configuration;
pub use crate::log::{Entry, EntryId};
pub use crate::raft::Raft;
pub use crate::rpc::{
    AppendEntriesArgs, AppendEntriesReply, Conflict, InstallSnapshotArgs, InstallSnapshotReply,
    PreVoteArgs, RaftClient, RaftRpc, RequestVoteArgs, RequestVoteReply, TimeoutNowArgs,
};
