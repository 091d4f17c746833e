//! Raft: a replicated log that works as long as a majority of servers does (lab part 2).
//!
//! This is Figure 2 and Figure 13 of "the paper": Ongaro and Ousterhout, *In Search of an
//! Understandable Consensus Algorithm (Extended Version)*. IDs such as "E3" are rules of the
//! student guide. A comment names the rule next to the code that follows it.
//!
//! | part | file | contents |
//! |---|---|---|
//! | | `raft.rs` | the handle: make, start, state, snapshot, kill |
//! | | `server.rs` | what the threads of a server share: peers, the lock, condition variables |
//! | | `state.rs` | the state of Figure 2, and the three transitions between roles |
//! | | `log.rs` | the entries after the last snapshot |
//! | | `rpc.rs`, `timing.rs` | arguments and replies; durations |
//! | 2A | `election.rs` | the ticker, and both sides of RequestVote |
//! | 2B | `replication.rs`, `progress.rs` | the leader: sending, replies, backing up |
//! | 2B | `append_entries.rs` | the follower |
//! | 2B | `commit.rs`, `apply.rs` | counting replicas; applying without the lock |
//! | 2C | `persist.rs` | the state that survives a crash |
//! | 2D | `snapshot.rs` | log compaction, and both sides of InstallSnapshot |
//! | | `invariants.rs` | conditions that hold whenever the lock is free, checked in debug builds |
//!
//! # Threads
//! Each server has three permanent threads (rules S1, S2): the *ticker* starts elections, the
//! *replicator* sends the leader's messages, the *applier* applies committed entries. Each RPC
//! that the server sends has a short thread of its own (S3). So has each RPC that it handles.
//!
//! All threads share one `RaftState` under one lock, and no thread waits while it holds that lock
//! (L4). A thread takes the lock, decides, builds its messages, releases the lock, and only then
//! sends. When the reply arrives, it takes the lock and checks its assumptions again (L5).
//!
//! ```text
//!   ticker      waits for the election deadline ── start_election ──> a thread for each RequestVote
//!   replicator  waits for news or a heartbeat ──── next_messages ───> a thread for each message
//!   applier     waits for commit_index to move ─── next_delivery ───> the apply channel
//! ```

mod append_entries;
mod apply;
mod commit;
mod election;
mod invariants;
mod log;
mod persist;
mod progress;
mod raft;
mod replication;
mod rpc;
mod server;
mod snapshot;
mod state;
mod timing;

pub use labapi::{ApplyMsg, NotLeader, Persister, Started, State};

pub use crate::log::{Entry, EntryId};
pub use crate::raft::Raft;
pub use crate::rpc::{
    AppendEntriesArgs, AppendEntriesReply, Conflict, InstallSnapshotArgs, InstallSnapshotReply,
    RaftClient, RaftRpc, RequestVoteArgs, RequestVoteReply,
};
