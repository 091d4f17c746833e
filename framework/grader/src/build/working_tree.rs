//! Shares the framework that `cargo test` has built.

use std::path::{Path, PathBuf};

use super::base::has_battery;
use super::compile::CargoProfile;
use super::shared::SharedBuild;
use super::toolchain::Toolchain;
use super::{compile, manifests};
use crate::error::GradeError;
use crate::lab::optional::Features;

/// Updates the build of the working tree, and returns its battery and its shareable artifacts.
/// `None` if the user's settings or manifests would make that build differ from the lab's.
pub(super) fn build(
    workspace: &Path,
    toolchain: &Toolchain,
    features: Features,
) -> Result<Option<(PathBuf, SharedBuild)>, GradeError> {
    if toolchain.settings.change_builds || manifests::has_changes(workspace) {
        return Ok(None);
    }
    let (battery, built) = compile::build_and_report(workspace, features, CargoProfile::Dev, None)?;
    let shared = SharedBuild::in_working_tree(&battery, &built.framework_files);
    Ok(shared.map(|shared| (battery, shared)))
}

/// Fills a new `target` folder with the working tree's build of the framework, if there is one. A
/// hand-out of `workspace` then reuses all dependencies, and the crates whose paths are the same in
/// both.
pub(crate) fn share_with_hand_out(workspace: &Path, target: &Path) -> Result<(), GradeError> {
    if !target.exists()
        && has_battery(workspace)
        && let Some((_, shared)) = build(workspace, &Toolchain::find(workspace)?, &[])?
    {
        shared.copy_to(target).map_err(GradeError::not_written(target))?;
    }
    Ok(())
}
