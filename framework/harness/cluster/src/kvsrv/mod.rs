//! A single server whose keys have versions, its clients, and the locks on top of them (lab 1).
//!
//! [`Lab::kvsrv`](super::Lab::kvsrv) tests the submission's server and clerk.
//! [`Lab::locks`](super::Lab::locks) tests its lock, on a fake store.

mod cluster;
mod fake_store;
mod faults;
mod locks;
mod memory;

pub use cluster::SingleServer;
pub use faults::HeldMessage;
pub use locks::{LockClient, Locks};
