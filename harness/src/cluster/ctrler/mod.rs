//! A shard controller under test, and its clients.

mod admin;
mod cluster;

pub use admin::Admin;
pub(crate) use cluster::Ctrler;
pub use cluster::CtrlerCluster;
