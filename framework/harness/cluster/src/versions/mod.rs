//! The clients of a store whose keys have versions, and the record of their operations.
//!
//! The store is the single server of lab 1, or a replicated service of MIT's present edition.

mod caller;
mod client;
mod client_log;
mod clients;
mod recorded_clerk;

pub use caller::{Caller, Pending};
pub use client::VersionedClient;
pub use clients::Clients;
