//! Raft: a replicated log that works as long as a majority of servers does.
//!
//! "Paper" is Ongaro and Ousterhout, *In Search of an Understandable Consensus Algorithm (Extended
//! Version)*. This is its Figure 2, and Figure 13 without chunks.
//!
//! All state of a server is behind one lock. Three threads run as long as the server: the ticker
//! starts elections, the heartbeat thread sends to the peers of a leader, and the applier delivers
//! to the service. Each RPC is sent from a new thread, which also deals with the reply.
//!
//! | file | contents |
//! |---|---|
//! | `raft.rs` | the handle: make, start, state, snapshot, kill |
//! | `server.rs` | the data that the threads of a server share |
//! | `rpc.rs` | arguments and replies |
//! | `state.rs` | the state of Figure 2, and the changes of role |
//! | `election.rs` | the ticker, and both sides of RequestVote |
//! | `log.rs` | the log after the snapshot |
//! | `append_entries.rs` | the heartbeat thread, and both sides of AppendEntries |
//! | `apply.rs` | the applier |
//! | `persist.rs` | the state that survives a crash |
//! | `snapshot.rs` | removes the log's beginning, and has both sides of InstallSnapshot |

mod append_entries;
mod apply;
mod election;
mod log;
mod persist;
mod raft;
mod rpc;
mod server;
mod snapshot;
mod state;

pub use labapi::{ApplyMsg, NotLeader, Persister, Started, State};

pub use crate::log::Entry;
pub use crate::raft::Raft;
pub use crate::rpc::{
    AppendEntriesArgs, AppendEntriesReply, Conflict, InstallSnapshotArgs, InstallSnapshotReply,
    RaftClient, RaftRpc, RequestVoteArgs, RequestVoteReply,
};
