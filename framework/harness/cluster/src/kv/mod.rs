//! A key/value service under test, and its clients.
//!
//! Student code never runs on the harness's machine: each server has its own machine, and each
//! clerk runs on that of its client.

mod background;
mod client;
mod cluster;
mod retries;
mod values;
mod workload;

pub use background::Background;
pub(super) use client::Clerk;
pub use client::Client;
pub use cluster::{Keys, Kv, KvCluster, KvSetup};
pub use workload::join_all;
