//! The shard controller: a service on Raft that decides which group owns each shard (lab part 4A).
//! You write it, on top of your Raft.
//!
//! It keeps a list of numbered configurations ([`labapi::Config`]). A request takes the same path
//! as in your `kvraft`, so you can copy much from there. IDs such as "G4" name rules in
//! `docs/lab4.md`.
//!
//! | file | contents |
//! |---|---|
//! | `rpc.rs` | the requests of a clerk, and the replies |
//! | `clerk.rs` | the client (G1) |
//! | `server.rs` | the handle, the handler, and the apply loop (G1, G3) |
//! | `balance.rs` | which shards move after a join or a leave (G2, G4, G5) |
//!
//! Files, messages and private types are a suggestion, and you may change them. Keep only
//! [`CtrlerServer`], [`Clerk`] and their traits: the tests use them.

// The skeleton has code that is not used yet. Remove this line when part 4A passes.
#![allow(dead_code)]

mod balance;
mod clerk;
mod rpc;
mod server;

pub use crate::clerk::Clerk;
pub use crate::rpc::{CtrlerClient, CtrlerRpc, Operation, Reply, Request};
pub use crate::server::CtrlerServer;
