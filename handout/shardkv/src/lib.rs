//! A key/value service whose keys are split over several Raft groups (lab part 4B). You write it, on
//! top of your Raft.
//!
//! A controller says which group owns each shard. Each group works like your `kvraft`, and also
//! follows the configurations. To its clients the whole service must look like one map, even while
//! shards move. IDs such as "M3" are rules in `docs/lab4.md`.
//!
//! | file | contents |
//! |---|---|
//! | `rpc.rs` | the messages of clerks and of groups |
//! | `clerk.rs` | the client (M7, M11) |
//! | `server.rs` | the handle, the handler, and the apply loop (M1, M3, M7) |
//! | `moves.rs` | new configurations, and the moves of shards (M2, M4, M5, M6, M8, M10, M12, M13) |
//! | `snapshot.rs` | when to take a snapshot, and its contents (M9) |
//!
//! Files, messages and private types are a suggestion, and you may change them. Keep only
//! [`ShardKvServer`], [`Clerk`] and their traits: the tests use them.

// The skeleton has code that is not used yet. Remove this line when part 4B passes.
#![allow(dead_code)]

mod clerk;
mod moves;
mod rpc;
mod server;
mod snapshot;

pub use crate::clerk::Clerk;
pub use crate::rpc::{Operation, Reply, Request, ShardKvClient, ShardKvRpc};
pub use crate::server::ShardKvServer;
