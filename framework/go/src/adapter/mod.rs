//! Presents a Go program to the battery as a submission. Each server is a wasm instance, and each
//! goroutine runs on a lab thread, which is a thread of the simulator.

mod client;
mod config;
mod counter;
mod ctrler;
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
pub(crate) use counter::{CounterCall, IncResult, submit};
pub(crate) use ctrler::{ShardConfig, ShardCtrler};
pub(crate) use program::{Program, Spec};
pub(crate) use raft::Server;
pub(crate) use versions::WrongError;
