//! Finds the files that an instructor has added to `handout/`, such as a syllabus.
//!
//! That folder exists only for students. A new file anywhere else may be a solution, so it stays out.

use std::path::{Path, PathBuf};

use lab_mutants::GUIDE_FILE;
use walkdir::WalkDir;

use super::{manifests, record};
use crate::error::GradeError;
use crate::lab::{layout, student_crates};
use crate::support::files::is_litter;

pub(super) const SKELETONS: &str = "handout";
/// The file in that folder with the members of a hand-out's workspace.
pub(super) const MEMBERS: &str = "workspace.toml";

/// The added files, by their paths in a hand-out. None may take the place of a file of the lab, such
/// as those of the `framework`.
pub(super) fn find(
    project: &Path,
    framework: impl Iterator<Item = String>,
) -> Result<Vec<PathBuf>, GradeError> {
    let root = project.join(SKELETONS);
    let mut paths = files_in(&root)
        .map_err(|error| GradeError::NotRead { path: root, why: error.to_string() })?;
    paths.retain(|path| !is_of_lab(path));
    let made = [manifests::NAME, GUIDE_FILE].map(str::to_owned);
    let places: Vec<_> = framework.chain(made).collect();
    let is_taken = |path: &&PathBuf| {
        record::is_bookkeeping(path) || places.iter().any(|place| path.starts_with(place))
    };
    if let Some(path) = paths.iter().find(is_taken) {
        let why =
            format!("`{SKELETONS}/{}` is in the place of the lab's own files", path.display());
        let instead = "the same command after you have moved it; to change a file of the lab, edit it \
                       where the project has it";
        return Err(GradeError::usage(why, instead));
    }
    Ok(paths)
}

/// Whether a hand-out gets this file of `handout/` in another way.
fn is_of_lab(path: &Path) -> bool {
    let is_source = student_crates::is_source(path)
        && student_crates::names().any(|krate| student_crates::is_compiled(krate, path));
    let in_project = Path::new(SKELETONS).join(path);
    is_source
        || path == Path::new(MEMBERS)
        || layout::handed_out().any(|place| in_project.starts_with(place))
}

/// Follows links, because an instructor may keep the syllabus elsewhere.
fn files_in(root: &Path) -> Result<Vec<PathBuf>, walkdir::Error> {
    let is_left_out =
        |path: &Path| is_litter(path) || path.ends_with("target") || path.ends_with(".git");
    let walk = WalkDir::new(root).follow_links(true).into_iter();
    let mut paths = Vec::new();
    for entry in walk.filter_entry(|entry| !is_left_out(entry.path())) {
        match entry {
            Ok(entry) if entry.file_type().is_dir() => {}
            Ok(entry) => paths.extend(entry.path().strip_prefix(root).map(Path::to_owned)),
            // The lock of an editor is a link that leads nowhere.
            Err(error) if error.path().is_some_and(is_left_out) => {}
            Err(error) => return Err(error),
        }
    }
    Ok(paths)
}
