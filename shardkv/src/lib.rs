//! A key/value service whose keys are split over several Raft groups (lab part 4B).
//!
//! A controller says which group owns each shard. Each group works like the service of `kvraft`, and
//! also follows the configurations, one after the other. To its clients the whole service looks like
//! one map. IDs such as "M3" are rules in `docs/lab4.md`.
//!
//! | file | contents |
//! |---|---|
//! | `rpc.rs`, `ends.rs` | the messages of clerks and groups; the ends to other servers |
//! | `clerk.rs` | the client: it finds the owner of a shard (M7, M11) |
//! | `shardkv_server.rs` | the handle: make, services, state, kill |
//! | `server.rs` | the handlers, which put commands into the log (M1, M3, M12) |
//! | `command.rs`, `waiters.rs` | the entries of the log; the threads that wait for one |
//! | `apply.rs` | the apply loop, the only writer of the store (M1) |
//! | `shard.rs` | the states of one shard in one group (M4, M10) |
//! | `store.rs` | the configuration, the shards, and the request table (M2, M3, M5, M6, M7, M12, M13) |
//! | `poller.rs` | asks for the next configuration (M1, M2) |
//! | `mover.rs` | sends shards to their new owners (M4, M8, M10, M12, M13) |
//! | `snapshot.rs` | when to take a snapshot, and its contents (M9) |
//! | `timing.rs` | durations |
//!
//! # The path of a shard
//! Configuration 7 takes a shard from group A, and gives it to group B. Each step in brackets is an
//! entry in that group's log, so it survives crashes and changes of the leader.
//!
//! ```text
//!   A   Served ──[Adopt 7]──> Leaving ─────────────────────[Forget]──> Elsewhere
//!                                │ Transfer                   ^
//!                                v                            │ Stored
//!   B   Elsewhere ──[Adopt 7]──> Awaited ──[Install]──> Served
//! ```
//!
//! A stops serving the shard before it sends it, and B begins after it has arrived. So at most one
//! group serves a shard at any time. A sends again until B confirms, and deletes its copy only then.
//! A group adopts configuration 8 when all its moves of 7 are finished. Meanwhile it serves its
//! other shards.

mod apply;
mod clerk;
mod command;
mod ends;
mod mover;
mod poller;
mod rpc;
mod server;
mod shard;
mod shardkv_server;
mod snapshot;
mod store;
mod timing;
mod waiters;

pub use crate::clerk::Clerk;
pub use crate::rpc::{
    MoveId, Operation, Reply, Request, RequestId, ShardKvClient, ShardKvRpc, Transfer,
    TransferReply,
};
pub use crate::shardkv_server::ShardKvServer;
