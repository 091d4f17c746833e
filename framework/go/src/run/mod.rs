//! Chooses the tests, and runs each in a process of its own.

pub(crate) mod interrupt;
mod plan;
mod probe;
mod profile;
mod selection;
mod subject;
pub(crate) mod worker;

pub(crate) use plan::{
    Skip, absence, cost, is_quick, is_randomized, lack_of_snapshots, package_of, reason_to_skip,
    unknown_fields, unwritten_part,
};
pub(crate) use selection::Selection;
pub(crate) use subject::{Subject, WorkerResult};
