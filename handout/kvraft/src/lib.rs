//! A key/value service that works as long as a majority of its servers does (lab part 3). You write
//! it, on top of your Raft.
//!
//! The service must be linearizable: to its clients it looks like one map on one machine that does
//! one operation at a time. IDs such as "K3" name rules. `docs/lab3.md` has the
//! steps and the rules of this lab.
//!
//! | part | file | contents |
//! |---|---|---|
//! | | `rpc.rs` | the requests of a clerk, and the replies |
//! | 3A | `clerk.rs` | the client (K3, K7) |
//! | 3A | `server.rs` | the handle, the handler, and the apply loop (K1, K2, K3, K4, K5, K6, K9, K10) |
//! | 3B | `snapshot.rs` | when to take a snapshot, and its contents (K8) |
//!
//! Files, messages and private types are a suggestion, and you may change them. Keep only
//! [`KvServer`], [`Clerk`] and their traits: the tests use them.

// The skeleton has code that is not used yet. Remove this line when part 3B passes.
#![allow(dead_code)]

mod clerk;
mod rpc;
mod server;
mod snapshot;

pub use crate::clerk::Clerk;
pub use crate::rpc::{KvClient, KvRpc, Operation, Reply, Request};
pub use crate::server::KvServer;
