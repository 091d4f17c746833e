//! The battery: the tests of a submission.
//!
//! This library has the table of the tests and their scenarios; `lab_harness` runs them. It uses a
//! submission only through `labapi`, and does not know its types. Only `tests/tests/battery.rs`
//! names them, so only that file is compiled again for another submission.
//!
//! Start here:
//! * [`TESTS`] is the table of all tests
//! * [`main`] is the main function of the battery binary: it runs tests and prints their verdicts
//! * [`Lineup`] does the same with a choice of tests
//!
//! ```text
//! cargo test                            everything, under the virtual clock
//! cargo test 2B                         one part
//! cargo test initial_election           one test
//! cargo test --test battery -- --help   all options
//! LAB_CLOCK=real cargo test 2A          under the real clock
//! ```
//!
//! The tests of the X parts target critical cases that the classic tests only meet by chance. In
//! the R parts, the seed chooses the cluster, the workload and the faults. Part 2X and two tests of
//! 2R read and write messages by the field names of Figure 2 and Figure 13, so a submission that
//! renames these fields fails them. `docs/your-own-raft.md` explains this.
//!
//! # Not in this crate
//! The tests of the optional lab 5: the feature `extensions` adds them to each battery binary.
//!
//! Points: they are in `grading.toml`. This crate reads no state of a submission, except through
//! [`labapi::Raft`].

// This library has no unit tests. Without this line, `cargo test NAME` would still compile it as a
// test, after each change in a student's crate.
#![cfg(not(test))]
#![forbid(unsafe_code)]

#[macro_use]
mod kinds;

mod battery;
mod lineup;
mod points;
mod scenarios;

use std::process::ExitCode;

pub use battery::TESTS;
pub use lab_harness::{Submission, Test};
pub use labrt_host::heap::CountingAllocator;
pub use lineup::Lineup;
#[doc(hidden)]
pub use scenarios::part_1x_clerks::check_every_version;

/// The main function of a battery binary. Tests `submission` with the arguments of the process.
pub fn main(submission: Submission) -> ExitCode {
    Lineup::new(submission).main()
}

/// Like [`main`], with tests of your own after those of the battery.
pub fn main_with(submission: Submission, own: &[Test]) -> ExitCode {
    Lineup::new(submission).with(own).main()
}
