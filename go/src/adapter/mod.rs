//! Makes a Go program a submission of the battery: each server is an instance, and each goroutine has a
//! lab thread.

mod goroutine;
mod kv;
mod process;
mod program;
mod raft;
mod traceback;

pub(crate) use kv::Clerk;
pub(crate) use program::{Program, Spec};
pub(crate) use raft::Server;
