//! Checks that correct code gets all points at each deadline, although later parts are not written.

use std::path::Path;

use lab_mutants::{Unfinished, apply};
use lab_report::Note;

use super::additions::SKELETONS;
use super::runs::{Runs, report_wrong_runs, run_tests};
use crate::build::workspace::sources_in;
use crate::error::GradeError;
use crate::lab::points::{Grading, part_of};
use crate::run::plan::ClockChoice;
use crate::run::verdict::Verdict;
use crate::students::intake::Sources;
use crate::support::interrupt::interrupted;
use crate::support::print::say;

/// Puts each unfinished solution into the hand-out in `folder`, and runs the tests of its deadline that
/// the hand-out has. Returns the number of runs that did not pass, or that have a note.
pub(super) fn check(project: &Path, folder: &Path, target: &Path) -> Result<usize, GradeError> {
    let grading = Grading::read_in_project(folder)?;
    let mut mistakes = 0;
    for solution in Unfinished::read_all(project)? {
        let names = |word: &str, test: &str| word == test || word == part_of(test);
        let is_due = |test: &String| solution.due.iter().any(|word| names(word, test));
        let tests: Vec<String> = grading.test_names().filter(is_due).collect();
        if tests.is_empty() || interrupted() {
            continue;
        }
        let mut checked = solution.due.clone();
        checked.retain(|word| tests.iter().any(|test| names(word, test)));
        say!("check   `{}` passes {} without a warning", solution.name, checked.join(" "));
        write_changed(&sources(project, &solution)?, folder)
            .map_err(GradeError::not_written(folder))?;
        let runs = Runs { tests: Some(tests), clocks: ClockChoice::Virtual };
        let report = run_tests(&solution.name, folder, target, runs)?;
        mistakes += report_wrong_runs(&report, |run| {
            run.verdict != Verdict::Pass || run.notes().iter().any(|note| *note != Note::OtherSeed)
        });
    }
    Ok(mistakes)
}

/// Writes only the crates that differ from those in `folder`, so that cargo keeps the others.
fn write_changed(sources: &Sources, folder: &Path) -> std::io::Result<()> {
    let old = sources_in(folder)?;
    let crate_files = |sources: &Sources, name: &str| sources.only(|krate| krate == name).files;
    sources.only(|krate| crate_files(sources, krate) != crate_files(&old, krate)).write(folder)
}

fn sources(project: &Path, solution: &Unfinished) -> Result<Sources, GradeError> {
    let read = |folder: &Path| sources_in(folder).map_err(GradeError::not_written(folder));
    let does_not_fit = |source| GradeError::DoesNotFit { name: solution.name.clone(), source };
    if solution.overlays.is_empty() {
        let mut reference = read(project)?;
        reference.files.extend(apply(&solution.changes, project).map_err(does_not_fit)?);
        return Ok(reference);
    }
    let mut sources = read(&project.join(SKELETONS))?;
    sources.files.extend(solution.files().map_err(does_not_fit)?);
    Ok(sources)
}
