//! Chooses the tests, and runs each in a process of its own.

mod plan;
mod probe;
mod subject;
pub(crate) mod worker;

pub(crate) use plan::{
    NO_MESSAGES, cost, is_quick, is_randomized, package_of, reason_to_skip, select,
};
pub(crate) use subject::{RunResult, Subject};
