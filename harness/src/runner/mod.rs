//! Runs tests: one in this process, or each in its own process.

mod args;
mod command;
mod failure;
mod one;
mod ordered;
mod picture;
mod process;
mod suite;

pub use command::main;
pub(crate) use failure::{Replay, Report};
pub use one::{TestRun, run_test};
pub use picture::run_with_picture;
