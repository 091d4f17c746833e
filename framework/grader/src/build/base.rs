//! Chooses the build of the framework that submissions are linked with.
//!
//! An optimised framework takes minutes to build, and halves the CPU time of each run. That does
//! not pay off for a student who checks one archive, and who already has the build of `cargo test`.

use std::path::{Path, PathBuf};

use crate::support::files::names_in;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Base {
    /// The grader's own build, in `target/grading`.
    Optimised,
    /// The build that `cargo test` uses.
    WorkingTree,
}

impl Base {
    /// The base that finishes a few runs in `workspace` soonest, including the time to build it.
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

pub(super) fn grading_folder(root: &Path) -> PathBuf {
    root.join("target").join("grading")
}

pub(super) fn optimised_target(workspace: &Path) -> PathBuf {
    grading_folder(workspace).join("shared")
}

/// Whether the battery of the working tree was ever built. A wrong answer only costs time.
pub(super) fn has_battery(workspace: &Path) -> bool {
    let target = std::env::var_os("CARGO_TARGET_DIR").unwrap_or_else(|| "target".into());
    let names = names_in(&workspace.join(target).join("debug/deps"));
    names.iter().any(|name| name.starts_with("battery-"))
}
