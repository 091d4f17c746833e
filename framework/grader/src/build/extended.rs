//! Builds the extended reference, which solves lab 5. In the project, it replaces `raft/` for the
//! commands that run lab 5.

use std::fs;
use std::path::{Path, PathBuf};

use lab_mutants::{BaseSolution, EXTENDED_FOLDER};

use super::arguments::Optimisation;
use super::base::{Base, grading_folder};
use super::submission::BuildTask;
use super::workspace::{Framework, NotBuilt, no_files, sources_in};
use crate::error::{GradeError, Indented};
use crate::lab::optional;
use crate::lab::points::Grading;
use crate::run::runner::Runner;
use crate::sandbox::Sandbox;
use crate::students::intake::Sources;
use crate::support::digest::digest;
use crate::support::print::remark;

/// Whether `tests` run on the extended reference. In a hand-out, they run on the student's Raft.
pub(crate) fn is_needed(workspace: &Path, tests: &[String]) -> bool {
    tests.iter().any(|test| optional::has(test)) && workspace.join(EXTENDED_FOLDER).is_dir()
}

/// The sources of `workspace`, with or without the files of the extended reference.
pub(crate) fn sources(workspace: &Path, is_extended: bool) -> Result<Sources, GradeError> {
    let mut sources = sources_in(workspace).map_err(no_files)?;
    if is_extended {
        sources.files.extend(BaseSolution::Extended.with(&[], workspace)?);
    }
    Ok(sources)
}

/// Builds the extended reference like a submission, and caches the battery. Each such build gives a
/// different binary, and stress runs can be resumed and merged only with the same one.
pub(super) fn build(
    workspace: &Path,
    grading: &Grading,
    tests: &[String],
    is_optimised: bool,
) -> Result<PathBuf, GradeError> {
    let base = if is_optimised { Base::Optimised } else { Base::WorkingTree };
    let framework = Framework::prepare(workspace, grading, base)?;
    let sources = sources(workspace, true)?
        .only(|krate| tests.iter().any(|test| grading.can_run(test, krate)));
    let inputs = [
        ("framework", framework.digest().map_err(no_files)?),
        ("sources", sources.digest()),
        ("toolchain", format!("{} {:?}", framework.toolchain.version, framework.base())),
    ];
    let name = digest(inputs.iter().map(|(what, value)| (*what, value.as_bytes())));
    let kept = grading_folder(&framework.root).join(format!("extended-{}", &name[..16]));
    if !kept.exists() {
        let runner = &Runner::open(grading.file.limits, Sandbox::PLAIN)?;
        let home = &framework.copies.path().join("extended");
        let task = BuildTask { home, runner, optimisation: Optimisation::Full };
        framework.build_whole(&sources, task).map_err(|why: NotBuilt| GradeError::Framework {
            what: "the extended reference cannot be built",
            output: Indented(why.into_text()),
        })?;
        // The rename fails if another command has cached its build first, which is fine.
        if let Err(error) = fs::rename(home, &kept)
            && !kept.exists()
        {
            return Err(GradeError::not_written(&kept)(error));
        }
    }
    let battery = kept.join("battery");
    remark!("battery {}", battery.display());
    Ok(battery)
}
