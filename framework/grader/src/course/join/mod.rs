//! Combines results folders in memory: the shares or copies of one deadline, and the deadlines of a
//! term. It writes nothing.

pub(super) mod copies;
pub(crate) mod deadlines;
pub(super) mod places;
pub(super) mod shares;
pub(super) mod source;
