//! A key/value server on one machine, and a lock on top of it (lab part 1). You write it.
//!
//! `docs/lab1.md` has the steps of this lab, and its rules. IDs such as "V2" name these rules.
//!
//! | part | file | contents |
//! |---|---|---|
//! | | `rpc.rs` | the requests of a clerk, and the replies; it is complete |
//! | 1A | `server.rs` | the map, and the handlers (V1, V2, V3, V7) |
//! | 1A | `clerk.rs` | the client (V4, V5, V6) |
//! | 1B | `lock.rs` | a lock that uses only a clerk (D1, D2, D3, D4, D5) |
//!
//! Files, messages and private types are a suggestion, and you may change them. Keep only
//! [`Server`], [`Clerk`], [`Lock`] and their traits: the tests use them.

// The skeleton has code that is not used yet. Remove this line when part 1B passes.
#![allow(dead_code)]

// You may use these crates. Without this line, cargo would warn until you do.
use {::log as _, labgob as _};

mod clerk;
mod lock;
mod rpc;
mod server;

pub use crate::clerk::Clerk;
pub use crate::lock::Lock;
pub use crate::rpc::{GetArgs, GetReply, KvClient, KvRpc, PutArgs, PutReply};
pub use crate::server::Server;
