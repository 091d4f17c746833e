//! Runs the battery on the working tree or on submissions, each run in its own process. Judges the
//! runs, and reports the points.
//!
//! The modules follow the path of a submission:
//!
//! 1. `students`: who sent what. It reads the download and the roster.
//! 2. `build`: builds the battery (the test binary), unless the user names one.
//! 3. `run`: the plan of the runs, a process for each, and its verdict. `sandbox` isolates it.
//! 4. `results`: logs the runs, computes the points, and keeps the history of a results folder.
//! 5. `reports`: tables, pages, and the files that other programs read.
//!
//! `course` is on top of these steps. It has the logic of a class: whose upload counts, and how
//! results are published, merged and taken back. `commands` parses the flags and calls the rest.
//! Below the steps, `lab` finds the lab and reads its points file, and `support` has small tools.
//! `error` lists all errors, and `exit_code` has one match that gives each error its code.
//!
//! The grader deliberately does not depend on student code, or on the runtime that executes it. It
//! must be able to distrust both, so it shares only four crates with a battery process:
//! `lab-record`, `lab-report`, `lab-bans`, and `lab-picture` for the format of pictures. The grader never accepts
//! an exit code or a line of output as proof that a run passed.

#![cfg(unix)] // a battery can return its record only on Unix
#![warn(clippy::print_stderr, clippy::print_stdout)] // `support::print` explains why

mod build;
mod commands;
mod course;
mod error;
mod exit_code;
mod lab;
mod reports;
mod results;
mod run;
mod sandbox;
mod students;
mod support;

use std::process::ExitCode;

/// Parses the command line, runs the command, and returns one of the documented exit codes.
pub fn main() -> ExitCode {
    // The sandbox starts this binary again as a helper, which must not parse the grader's flags.
    sandbox::stage().unwrap_or_else(|| ExitCode::from(commands::session::run()))
}
