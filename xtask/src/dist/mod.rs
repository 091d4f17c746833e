//! Builds the files that a release distributes.

pub(crate) mod archive;
