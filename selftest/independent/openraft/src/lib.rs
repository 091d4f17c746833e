//! The async library `openraft` (unmodified) behind the lab's traits.
//!
//! | file | contents |
//! |---|---|
//! | `raft.rs` | the handle, and the applier thread; start here |
//! | `server.rs` | starts openraft, and calls it from lab threads |
//! | `executor/` | tasks and timers on `labrt`, for any async library |
//! | `runtime.rs` | openraft's `AsyncRuntime` on that executor |
//! | `types.rs` | the types that openraft asks for |
//! | `changes.rs`, `members.rs` | configuration changes, and the membership at each index |
//! | `network.rs`, `native.rs` | the calls to peers, with openraft's own messages |
//! | `rpc.rs`, `figure2.rs` | the messages in the form of Figure 2, with the feature `figure2` |
//! | `silence.rs` | pauses the requests of a leader without a quorum, with the feature `extensions` |
//! | `log.rs`, `log_store.rs` | the log in memory, and the task that writes it |
//! | `state_machine.rs`, `snapshots.rs` | messages to the service, and its snapshots |
//! | `disk.rs` | the `Persister` as a disk, which takes time with the feature `slow-disk` |
//!
//! `cargo xtask validate openraft` runs the battery on it. The adapter has two limitations:
//!
//! * Its `start` blocks until openraft has assigned an index. The reference service calls `start` under its
//!   lock, so this violates rule L4. Part 3A still passes.
//! * Its `state` reads the term from openraft's metrics, and the tests let it lag 100 ms behind the messages.
//!   With `slow-disk` it can lag more, so a few seeds fail with "a server acts in an earlier term than it has seen".

#![forbid(unsafe_code)]

mod changes;
mod disk;
mod executor;
mod figure2;
mod log;
mod log_store;
mod members;
mod native;
mod network;
mod raft;
mod rpc;
mod runtime;
mod server;
mod silence;
mod snapshots;
mod state_machine;
mod types;

pub use labapi::{ApplyMsg, NotLeader, Persister, Started, State};

pub use crate::raft::Raft;
