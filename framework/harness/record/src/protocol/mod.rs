//! The wire protocol: the order, the record, and the battery's side of the two pipes.

pub(crate) mod accept;
pub(crate) mod order;
pub(crate) mod record;
#[cfg(unix)]
mod series;
pub(crate) mod variables;
