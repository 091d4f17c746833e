//! Runs tests: one in this process, or each in its own process.
//!
//! A *run* is one test with one seed and clock, and a *trial* is one execution of its scenario.
//! `command` has the main function. `series` turns a seed into trials, `trial` runs one, `replay`
//! and `failure` explain a failure, and `shrink` and `picture` make it readable.
//!
//! Scenarios do not use this crate: `lab-harness` has their API.

#![forbid(unsafe_code)]

mod args;
mod closing_line;
mod command;
mod failure;
mod folders;
mod logging;
mod minor;
mod notes;
mod ordered;
mod own_panics;
mod penalty;
mod picture;
mod process;
mod progress;
mod repetition;
mod replay;
mod series;
mod shrink;
mod suite;
mod summary;
mod test;
mod test_run;
mod threshold;
mod trial;

pub use command::main;
pub use folders::own_workspace;
pub use test::{Approach, Battery, Test};
pub use test_run::{RunResult, TestRun};
pub use trial::{Runner, Settings};
