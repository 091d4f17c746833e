//! Chooses the tests, and runs each in a process of its own.

pub(crate) mod interrupt;
mod plan;
mod probe;
mod profile;
mod subject;
pub(crate) mod worker;

pub(crate) use plan::{
    cost, is_quick, is_randomized, lack_of_snapshots, package_of, reason_to_skip, select,
    unknown_fields,
};
pub(crate) use subject::{RunResult, Subject};
