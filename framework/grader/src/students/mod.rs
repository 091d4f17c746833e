//! Matches the uploads (`intake`) with the list of the students (`roster`). `lms` knows the
//! learning platforms, and `identity` decides every match.

pub(crate) mod identity;
pub(crate) mod intake;
pub(crate) mod lms;
pub(crate) mod roster;
pub(crate) mod student;
