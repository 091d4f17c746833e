//! A key/value service under test, and its clients.
//!
//! Student code never runs on the harness's machine: each server has its own machine, and each
//! clerk runs on that of its client.

mod background;
mod client;
mod cluster;
mod workload;

pub(crate) use background::Background;
pub(crate) use client::Client;
pub(crate) use cluster::{Keys, KvCluster, KvSetup};
pub(crate) use workload::join_all;
