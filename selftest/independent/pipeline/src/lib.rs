//! Raft as a pipeline: decisions are separate from saving.
//!
//! "Paper" is Ongaro and Ousterhout, *In Search of an Understandable Consensus Algorithm (Extended
//! Version)*; "thesis" is Ongaro's *Consensus: Bridging Theory and Practice*. IDs such as "E3" are
//! rules of the lab, in `docs/lab2.md`.
//!
//! ```text
//!  handlers, timers, replies ──decide──> State, under one lock
//!                                          │  changes, and who waits for them
//!                                          ▼
//!                                        Queue ──> writer: one save for all that is there
//!                                                    │
//!            replies, requests for votes, own copy <─┘  released after the save
//! ```
//!
//! A decision changes the state in memory, so no thread waits for the disk while it holds the lock.
//! A reply that must be saved first waits in the queue. Entries do not wait: the leader sends them
//! while its own disk still writes, and counts its own copy when that is done (thesis 10.2.1).
//!
//! | file | contents |
//! |---|---|
//! | `raft.rs` | the handle: make, start, state, snapshot, kill |
//! | `server.rs` | the lock, the conditions on which threads wait, and the RPC handlers |
//! | `state.rs` | the state of Figure 2, on which all decisions depend |
//! | `election.rs` | both sides of RequestVote |
//! | `leader.rs` | the leader's side of AppendEntries and InstallSnapshot |
//! | `progress.rs` | the leader's knowledge about one follower: the pipeline |
//! | `follower.rs` | the follower's side |
//! | `log.rs` | entries, and the log, which begins after a snapshot |
//! | `stable.rs` | the state that survives a crash, and the changes to it |
//! | `writer.rs` | the queue, and the thread that saves |
//! | `apply.rs` | delivers committed entries |
//! | `rpc.rs` | the messages |

mod apply;
mod election;
mod follower;
mod leader;
mod log;
mod progress;
mod raft;
mod rpc;
mod server;
mod stable;
mod state;
mod writer;

pub use labapi::{ApplyMsg, NotLeader, Persister, Started, State};

pub use crate::log::Entry;
pub use crate::raft::Raft;
pub use crate::rpc::{
    AppendEntriesArgs, AppendEntriesReply, Conflict, InstallSnapshotArgs, InstallSnapshotReply,
    RaftClient, RaftRpc, RequestVoteArgs, RequestVoteReply,
};
