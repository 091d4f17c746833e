//! Raft with the extensions of lab 5.
//!
//! They follow "the thesis": Ongaro, *Consensus: Bridging Theory and Practice*. The rest is the Raft of
//! lab 2, with the same files, the same three threads and the same lock. Each change in those files
//! names a rule of lab 5.
//!
//! | part | new file | contents |
//! |---|---|---|
//! | 5A | `pre_vote.rs` | both sides of the pre-vote, and leader stickiness |
//! | 5A | `check_quorum.rs` | a leader without a majority steps down |
//! | 5B | `transfer.rs` | a leader hands over to a successor |
//! | 5B | `read_index.rs` | a leader confirms reads without the log |
//! | 5C | `configuration.rs` | the voters, and their quorums |
//! | 5C | `membership.rs` | a leader's target configuration, and its own removal |
//! | 5C | `steps.rs` | configuration changes, one server at a time |

mod append_entries;
mod apply;
mod check_quorum;
mod commit;
mod configuration;
mod election;
mod invariants;
mod log;
mod membership;
mod persist;
mod pre_vote;
mod progress;
mod raft;
mod read_index;
mod replication;
mod rpc;
mod server;
mod snapshot;
mod state;
mod steps;
mod timing;
mod transfer;

pub use labapi::{ApplyMsg, NotLeader, Persister, Started, State};

pub use crate::configuration::Configuration;
pub use crate::log::{Entry, EntryId};
pub use crate::raft::Raft;
pub use crate::rpc::{
    AppendEntriesArgs, AppendEntriesReply, Conflict, InstallSnapshotArgs, InstallSnapshotReply,
    PreVoteArgs, RaftClient, RaftRpc, RequestVoteArgs, RequestVoteReply, TimeoutNowArgs,
};
