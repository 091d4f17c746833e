//! Checks whether a single copy of the service could have given the answers that the clients got.
//!
//! A history is **linearizable** if each operation can be assigned a moment between its call and
//! its return, such that a single copy of the service gives the same answers when it executes the
//! operations in that order. An operation that never returned may take effect at any moment after
//! its call, or never.
//!
//! Start here: a [`History`] records the operations of the clients, and [`check`] judges them.
//!
//! `docs/design/linearizability.md` explains the algorithm, the papers and the budget.

#![forbid(unsafe_code)]

mod events;
mod evidence;
mod history;
mod kv;
mod rounds;
mod search;
pub mod versions;
mod visited;

pub use evidence::Evidence;
pub use history::{Action, History, KvInput, Operation};
pub use rounds::{Budget, Conclusion, check};
