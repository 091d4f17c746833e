//! Raft: a replicated log that a majority of servers keeps alive (lab part 2).
//!
//! "Paper" is Ongaro and Ousterhout, *In Search of an Understandable Consensus Algorithm
//! (Extended Version)*. IDs such as "E3" are the rules of the student guide.
//!
//! All decisions are methods of `RaftState`, and need its lock. Each is one critical section, and
//! none waits. The threads of `Server` wait, without the lock.
//!
//! | file | thread | contents |
//! |---|---|---|
//! | `raft.rs` | | the handle: make, start, state, snapshot, kill |
//! | `server.rs` | | the data that the threads of a server share, and the RPC handlers |
//! | `rpc.rs` | | arguments and replies |
//! | `state.rs` | | the state of Figure 2: terms, roles, saving, the commit index |
//! | `log.rs` | | the entries, and the index and term of the last removed entry |
//! | `election.rs` | `ticker` | both sides of RequestVote |
//! | `replicator.rs` | `replicator N`, one for each peer | the leader's side of replication |
//! | `follower.rs` | | the follower's side of replication |
//! | `applier.rs` | `applier` | delivers committed entries |

mod applier;
mod election;
mod follower;
mod log;
mod raft;
mod replicator;
mod rpc;
mod server;
mod state;

pub use labapi::{ApplyMsg, NotLeader, Persister, Started, State};

pub use crate::log::Entry;
pub use crate::raft::Raft;
pub use crate::rpc::{
    AppendEntriesArgs, AppendEntriesReply, Conflict, InstallSnapshotArgs, InstallSnapshotReply,
    RaftClient, RaftRpc, RequestVoteArgs, RequestVoteReply,
};
