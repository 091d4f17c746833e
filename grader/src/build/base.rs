//! The build of the framework that submissions are linked with.
//!
//! An optimised framework takes minutes to build, and halves the CPU time of each run. A student who
//! checks one archive does not earn that back, and already has the framework of `cargo test`.

use std::path::{Path, PathBuf};

use super::shared::SharedBuild;
use super::toolchain::Toolchain;
use super::workspace::grading_folder;
use super::{compile, manifests};
use crate::error::GradeError;
use crate::support::files::{names_in, remove_folder};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Base {
    /// The grader's own build, in `target/grading`.
    Optimised,
    /// The build that `cargo test` uses.
    WorkingTree,
}

impl Base {
    /// The one with which a few runs in `workspace` are done first.
    pub(crate) fn for_few_runs(workspace: &Path) -> Self {
        if has_battery(workspace) && !optimised_target(workspace).exists() {
            Base::WorkingTree
        } else {
            Base::Optimised
        }
    }

    pub(super) fn profile(self) -> &'static str {
        match self {
            Base::Optimised => "grade",
            Base::WorkingTree => "dev",
        }
    }
}

pub(super) fn optimised_target(workspace: &Path) -> PathBuf {
    grading_folder(workspace).join("shared")
}

/// Whether the battery of the working tree was ever built. A wrong answer only costs time.
fn has_battery(workspace: &Path) -> bool {
    let target = std::env::var_os("CARGO_TARGET_DIR").unwrap_or_else(|| "target".into());
    let names = names_in(&workspace.join(target).join("debug/deps"));
    names.iter().any(|name| name.starts_with("battery-"))
}

/// Brings the build of the working tree up to date, and returns its battery and its framework. `None` if
/// the user's settings or manifests make it another framework than the lab's.
pub(super) fn of_working_tree(
    workspace: &Path,
    toolchain: &Toolchain,
) -> Result<Option<(PathBuf, SharedBuild)>, GradeError> {
    if toolchain.settings.change_builds || manifests::has_changes(workspace) {
        return Ok(None);
    }
    let (battery, built) = compile::build_and_report(workspace, false, None)?;
    let shared = SharedBuild::of_working_tree(&battery, &built.of_framework);
    Ok(shared.map(|shared| (battery, shared)))
}

/// Makes `target` a target folder with the framework of the working tree, if that is built. A hand-out
/// of `workspace` then compiles only the students' crates.
pub(crate) fn share_with_hand_out(workspace: &Path, target: &Path) -> Result<(), GradeError> {
    if has_battery(workspace)
        && let Some((_, shared)) = of_working_tree(workspace, &Toolchain::find(workspace)?)?
    {
        remove_folder(target)?;
        shared.copy_to(target).map_err(GradeError::not_written(target))?;
    }
    Ok(())
}
