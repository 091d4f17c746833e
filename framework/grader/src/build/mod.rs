//! Provides the battery, the test binary that the grader runs. The user names one, or it is built
//! in the working tree, or in a copy of the framework with a submission's sources.

pub(crate) mod arguments;
mod bans;
pub(crate) mod base;
pub(crate) mod binding;
pub(crate) mod compile;
pub(crate) mod extended;
mod foreign;
mod hidden;
mod manifests;
mod members;
mod reach;
pub(crate) mod reused;
mod settings;
mod shared;
mod statics;
pub(crate) mod submission;
mod toolchain;
pub(crate) mod working_tree;
pub(crate) mod workspace;

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use lab_mutants::EXTENDED_FOLDER;

use crate::error::GradeError;
use crate::lab::points::Grading;
use crate::lab::student_crates;
use crate::run::runner::Runner;
use crate::sandbox::{Sandbox, how_it_ended};
use crate::support::files::remove_folder;
use crate::support::print::remark;
use arguments::Optimisation;
use base::{Base, grading_folder};
use compile::CargoProfile;
use submission::BuildTask;
use workspace::Framework;

/// The code that a command tests, if it has no submissions.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Subject<'a> {
    /// A battery that is already built.
    Named(&'a Path),
    WorkingTree,
    ExtendedReference,
}

/// The battery of `subject`, which is built first if necessary.
pub(crate) fn open(
    workspace: &Path,
    subject: Subject<'_>,
    grading: &Grading,
    tests: &[String],
    profile: CargoProfile,
) -> Result<PathBuf, GradeError> {
    let is_extended = subject == Subject::ExtendedReference;
    if is_extended {
        if !workspace.join(EXTENDED_FOLDER).is_dir() {
            let why = "only the project has the reference of lab 5";
            return Err(GradeError::usage(why, "the same command without --extended"));
        }
        remark!(
            "note    this tests the extended reference: `raft/` with the files of `{EXTENDED_FOLDER}/raft/`"
        );
    }
    let path = match (subject, &grading.hidden) {
        (Subject::Named(path), _) => path.to_owned(),
        (_, Some(hidden)) => with_hidden_tests(workspace, hidden, grading, is_extended)?,
        (Subject::ExtendedReference, None) => {
            extended::build(workspace, grading, tests, profile != CargoProfile::Dev)?
        }
        (Subject::WorkingTree, None) => {
            let path = compile::build(workspace, grading.features(), profile, None)?;
            warn(&lab_bans::warnings(workspace));
            path
        }
    };
    check_points(&path, grading)?;
    // The path must be absolute, because processes start in another folder.
    std::path::absolute(&path).map_err(GradeError::NoProcess)
}

fn warn(warnings: &[String]) {
    warnings.iter().for_each(|warning| remark!("warning {warning}"));
}

/// Builds a battery with the hidden tests. No file of the lab may name them, so the working tree is
/// built like a submission, in a copy.
fn with_hidden_tests(
    workspace: &Path,
    hidden: &Path,
    grading: &Grading,
    is_extended: bool,
) -> Result<PathBuf, GradeError> {
    let mut framework = Framework::prepare(workspace, grading, Base::Optimised)?;
    let runner = Runner::open(grading.file.limits, Sandbox::PLAIN)?;
    let home = grading_folder(&framework.root).join("hidden");
    remove_folder(&home)?; // a binary that another command is running cannot be overwritten
    let task = BuildTask { home: &home, runner: &runner, optimisation: Optimisation::Full };
    framework.add_hidden_tests(hidden, &extended::sources(workspace, is_extended)?, task)?;
    Ok(framework.battery)
}

/// Prepares the framework for submissions, with the hidden tests, and checks the points file. It
/// builds only the crates that `tests` can run.
pub(crate) fn for_submissions(
    workspace: &Path,
    grading: &Grading,
    tests: &[String],
    base: Base,
    runner: &Runner,
) -> Result<Framework, GradeError> {
    let mut framework = Framework::prepare(workspace, grading, base)?;
    framework.needed.retain(|krate| tests.iter().any(|test| grading.can_run(test, krate)));
    warn(&lab_bans::manifest_warnings(workspace));
    framework.check_reach(runner)?;
    framework.prepare_originals()?;
    if let Some(hidden) = &grading.hidden {
        // This battery only lists the tests, and it builds faster without the services.
        let sources = framework.reference()?.only(|krate| krate == student_crates::BASE);
        let home = &runner.scratch().join("hidden");
        let task = BuildTask { home, runner, optimisation: Optimisation::None };
        let public = self::tests(&framework.battery)?;
        framework.add_hidden_tests(hidden, &sources, task)?;
        framework.hidden_tests = self::tests(&framework.battery)?;
        framework.hidden_tests.retain(|test| !public.contains(test));
    }
    check_points(&framework.battery, grading)?;
    Ok(framework)
}

/// Checks that `battery` has every test of the points file. Further tests only get a note, because
/// an instructor's points file must still work after an update adds tests.
pub(crate) fn check_points(battery: &Path, grading: &Grading) -> Result<(), GradeError> {
    let listed = tests(battery)?;
    grading.check_against(&listed)?;
    if let Some(sentence) = grading.unnamed(&listed) {
        remark!("note    {sentence}");
    }
    Ok(())
}

pub(crate) fn tests(battery: &Path) -> Result<Vec<String>, GradeError> {
    list(battery, &[])
}

/// The targeted tests of `rule` in `battery`.
pub(crate) fn tests_of_rule(battery: &Path, rule: &str) -> Result<Vec<String>, GradeError> {
    list(battery, &["--rule", rule])
}

fn list(battery: &Path, flags: &[&str]) -> Result<Vec<String>, GradeError> {
    let no_listing = |why: String| GradeError::NoListing { path: battery.to_owned(), why };
    let absolute = std::path::absolute(battery).map_err(GradeError::NoProcess)?;
    let output = Command::new(absolute)
        .args(["--list", "--format", "terse"])
        .args(flags)
        .stdin(Stdio::null())
        .output()
        .map_err(|error| no_listing(error.to_string()))?;
    if !output.status.success() {
        return Err(no_listing(how_it_ended(output.status)));
    }
    let text = String::from_utf8_lossy(&output.stdout);
    let names = text.lines().filter_map(|line| line.strip_suffix(": test"));
    Ok(names.map(str::to_owned).collect())
}
