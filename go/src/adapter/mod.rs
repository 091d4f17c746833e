//! Makes a Go program a submission of the battery: each server is an instance, and each goroutine has a
//! lab thread.

mod client;
mod config;
mod goroutine;
mod handle;
mod kv;
mod process;
mod program;
mod raft;
mod shards;
mod store;
mod traceback;
mod versions;

pub(crate) use client::Client;
pub(crate) use program::{Program, Spec};
pub(crate) use raft::Server;
