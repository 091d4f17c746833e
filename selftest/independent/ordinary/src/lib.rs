//! A correct Raft that was never tuned, like most that a course gets. It costs the grader several
//! times the CPU of the reference, for four reasons:
//!
//! * A command is a plain `Vec<u8>`, which serde passes on byte by byte.
//! * It saves its whole log after each change.
//! * It sends to all peers on each `start`.
//! * Each message has all entries from next index on.

mod election;
mod raft;
mod replication;
mod rpc;
mod state;

pub use labapi::{ApplyMsg, NotLeader, Persister, Started, State};

pub use crate::raft::Raft;
