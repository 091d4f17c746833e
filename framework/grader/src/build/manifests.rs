//! Builds submissions with the lab's own manifests, even if a student has edited those of the working
//! tree. Otherwise a self-check would accept a crate that the instructor does not have.

use std::path::{Path, PathBuf};
use std::{fs, io};

use lab_bans::{Manifest, original_manifests};

use crate::lab::student_crates;

/// The manifests of `workspace` that differ from the lab's copies.
fn edited(workspace: &Path) -> Vec<Manifest> {
    let read =
        |path: &Path| fs::read_to_string(workspace.join(path)).map(|it| it.replace('\r', ""));
    let mut manifests = original_manifests(workspace);
    manifests.retain(|it| read(&it.original).is_ok_and(|lab| read(&it.path).ok() != Some(lab)));
    manifests
}

/// The build scripts of the students' crates. Cargo runs them even if no manifest mentions them.
fn build_scripts(workspace: &Path) -> impl Iterator<Item = PathBuf> {
    let scripts = student_crates::names().map(|krate| workspace.join(krate).join("build.rs"));
    scripts.filter(|script| script.exists())
}

/// Whether `workspace` may build a submission in another way than the lab does.
pub(super) fn has_changes(workspace: &Path) -> bool {
    !edited(workspace).is_empty() || build_scripts(workspace).next().is_some()
}

/// Restores the lab's manifests and removes the build scripts in `copy`, a copy of a workspace.
pub(super) fn restore(copy: &Path) -> io::Result<()> {
    for Manifest { path, original } in edited(copy) {
        fs::copy(copy.join(original), copy.join(path))?;
    }
    build_scripts(copy).try_for_each(fs::remove_file)
}
