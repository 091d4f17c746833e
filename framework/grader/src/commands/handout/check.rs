//! Checks that a hand-out is ready for students. It must build, and each test must fail for the
//! right reason under both clocks, and pass with the reference in place of the skeletons.
//! `deadlines` checks it with unfinished solutions.

use std::path::Path;

use super::deadlines;
use super::runs::{Runs, report_wrong_runs, run_tests};
use crate::build::extended;
use crate::error::GradeError;
use crate::exit_code;
use crate::lab::points::Grading;
use crate::run::plan::ClockChoice;
use crate::run::report::RunReport;
use crate::run::verdict::Verdict;
use crate::support::interrupt;
use crate::support::print::say;

/// The message with which an unwritten function panics. Every test of the skeletons must fail with
/// it.
const UNWRITTEN: &str = "not implemented yet";

/// Builds the hand-out in `folder`, with `target` as target folder, and checks it. Prints the
/// wrong results to stdout.
pub(super) fn check(project: &Path, folder: &Path, target: &Path) -> Result<u8, GradeError> {
    say!("check   it builds, and every test fails with \"{UNWRITTEN}\"");
    let unwritten = run_tests("skeleton", folder, target, Runs::all(ClockChoice::Both))?;
    let wrong =
        |result: &&RunReport| result.verdict != Verdict::Fail || !result.failure().is_unwritten();
    let mut mistakes = report_wrong_runs(&unwritten, wrong);

    if !interrupt::interrupted() {
        say!("check   with the reference in its place, every test passes");
        let tests: Vec<_> = Grading::read_in_project(folder)?.test_names().collect();
        let reference = extended::sources(project, extended::is_needed(project, &tests))?;
        reference.write(folder).map_err(GradeError::not_written(folder))?;
        let written = run_tests("reference", folder, target, Runs::all(ClockChoice::Virtual))?;
        mistakes += report_wrong_runs(&written, |result| result.verdict != Verdict::Pass);
    }
    mistakes += deadlines::check(project, folder, target)?;
    if interrupt::interrupted() {
        return Ok(exit_code::INTERRUPTED);
    }
    if mistakes > 0 {
        say!("total   {mistakes} runs had a wrong result; do not give the hand-out to students");
        return Ok(exit_code::FAILED);
    }
    say!("total   the hand-out passed its check");
    Ok(exit_code::ALL_PASSED)
}
