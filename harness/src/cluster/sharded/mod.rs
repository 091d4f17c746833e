//! A sharded key/value service under test: its groups, their configurations, and its clients.
//!
//! The harness tells messages apart only by their senders and receivers. So the groups may move
//! shards with any messages.

mod between;
mod cluster;
mod configs;
mod handles;
mod journal;
mod roster;
mod script;
mod workload;

pub use between::Recording;
pub(crate) use cluster::ShardKv;
pub(super) use cluster::latency;
pub use cluster::{ShardGroup, ShardedCluster, ShardedSetup};
pub(crate) use journal::Journal;
pub use roster::{A, B, C, Crossing};
pub use workload::{KEYS, Writers};
