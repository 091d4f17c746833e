//! The clients of a store whose keys have versions, and the record of their operations.

pub(crate) mod caller;
pub(crate) mod client;
pub(crate) mod client_log;
pub(crate) mod recorded_clerk;

pub use caller::Pending;
pub use client::VersionedClient;
