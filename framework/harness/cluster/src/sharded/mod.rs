//! A sharded key/value service under test: its groups, their configurations, and its clients.
//!
//! The harness tells messages apart only by their senders and receivers, so a submission may move
//! shards with RPCs of its own design.

mod between;
mod cluster;
mod configs;
mod handles;
mod roster;
mod script;
mod tap;
mod workload;

pub use between::Recording;
pub use cluster::{ShardGroup, ShardKv, ShardedCluster, ShardedSetup};
pub use roster::{A, B, C, Crossing};
pub use workload::{KEYS, Writers};
