//! A shard controller under test, and its clients.

mod admin;
mod cluster;

pub use admin::Admin;
pub use cluster::{Ctrler, CtrlerCluster};
