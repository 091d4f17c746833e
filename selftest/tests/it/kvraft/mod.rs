//! Tests of the reference key/value service. They require more than the battery does.

mod common;
mod operations;
mod snapshots;
