//! A shard controller under test, and its clients.

mod admin;
mod cluster;

pub use admin::Admin;
pub(super) use cluster::latency;
pub use cluster::{Ctrler, CtrlerCluster};
