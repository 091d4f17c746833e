//! Runs the battery on the working tree or on submissions, each run in its own process. Judges the
//! runs, and reports the points.
//!
//! All commands use the same steps. They differ in the step where they begin, and in how they show
//! the results:
//!
//! * `source`: which tests run, with which seeds, and which share of them; `intake`: what the
//!   grader copies out of a submission.
//! * `course`: who the students are. It joins their uploads, the `roster` and earlier results.
//! * `battery`: the binary that the grader runs; it is built, or the user names it.
//! * `run`: a process for each run, its limits, and its verdict. `sandbox`: what isolates the
//!   process.
//! * `log`: the results of the runs, written to a file and scored.
//! * `view`: tables, and the files that other programs read.
//!
//! `session` calls the command: `grade` if the command line names none, `stress`, `merge`,
//! `mutants`, `replay`, `handout`, `undo`. `installed` finds the lab outside a checkout.
//! `cli` has their flags, `grading` the file of points. `error` lists
//! all errors, and `exit_code` has one match that gives each error its code.
//!
//! The grader deliberately does not depend on student code, or on the runtime that executes it. It
//! must be able to distrust both, so it shares only three crates with a battery process:
//! `lab-record`, `lab-bans`, and `lab-picture` for the format of pictures. And the grader never accepts an exit
//! code or a line of output as proof that a run passed.

#![cfg(unix)] // a battery can hand back its record only there
#![warn(clippy::print_stderr, clippy::print_stdout)] // `print` says why

mod battery;
mod cli;
mod course;
mod error;
mod exit_code;
mod files;
mod grade;
mod grading;
mod handout;
mod installed;
mod intake;
mod interrupt;
mod log;
mod merge;
mod mutants;
mod print;
mod replay;
mod roster;
mod run;
mod sandbox;
mod scratch;
mod session;
mod source;
mod stress;
mod student;
mod student_crates;
mod text;
mod undo;
mod version;
mod view;

use std::process::ExitCode;

/// Parses the command line, grades, and answers with one of the documented exit codes.
pub fn main() -> ExitCode {
    // A stage of the sandbox is this binary too, and must not read the grader's flags.
    sandbox::stage().unwrap_or_else(|| ExitCode::from(session::run()))
}
