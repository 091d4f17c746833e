//! The reference of lab 5 as a crate, for the lints and for the tests of the battery itself.
//!
//! The files in `raft/src/` of this folder replace those of the project's `raft/src/`, or join them. Begin
//! to read at their `lib.rs`. The grader does not use this file: it copies them into a submission.
//!
//! The two files in `joint/src/` turn it into the variant with joint consensus.

#[path = "raft/src/append_entries.rs"]
mod append_entries;
#[path = "../../raft/src/apply.rs"]
mod apply;
#[path = "raft/src/check_quorum.rs"]
mod check_quorum;
#[path = "raft/src/commit.rs"]
mod commit;
#[cfg_attr(not(feature = "joint"), path = "raft/src/configuration.rs")]
#[cfg_attr(feature = "joint", path = "joint/src/configuration.rs")]
mod configuration;
#[path = "raft/src/election.rs"]
mod election;
#[path = "raft/src/invariants.rs"]
mod invariants;
#[path = "raft/src/log.rs"]
mod log;
#[path = "raft/src/membership.rs"]
mod membership;
#[path = "raft/src/persist.rs"]
mod persist;
#[path = "raft/src/pre_vote.rs"]
mod pre_vote;
#[path = "../../raft/src/progress.rs"]
mod progress;
#[path = "raft/src/raft.rs"]
mod raft;
#[path = "raft/src/read_index.rs"]
mod read_index;
#[path = "raft/src/replication.rs"]
mod replication;
#[path = "raft/src/rpc.rs"]
mod rpc;
#[path = "raft/src/server.rs"]
mod server;
#[path = "raft/src/snapshot.rs"]
mod snapshot;
#[path = "raft/src/state.rs"]
mod state;
#[cfg_attr(not(feature = "joint"), path = "raft/src/steps.rs")]
#[cfg_attr(feature = "joint", path = "joint/src/steps.rs")]
mod steps;
#[path = "raft/src/timing.rs"]
mod timing;
#[path = "raft/src/transfer.rs"]
mod transfer;

pub use labapi::{ApplyMsg, NotLeader, Persister, Started, State};

pub use crate::configuration::Configuration;
pub use crate::log::{Entry, EntryId};
pub use crate::raft::Raft;
pub use crate::rpc::{
    AppendEntriesArgs, AppendEntriesReply, Conflict, InstallSnapshotArgs, InstallSnapshotReply,
    PreVoteArgs, RaftClient, RaftRpc, RequestVoteArgs, RequestVoteReply, TimeoutNowArgs,
};
