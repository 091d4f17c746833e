//! Writes the files of a hand-out.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use lab_bans::{Manifest, original_manifests};
use lab_record::LETTERS;

use super::stage::{self, Stage};
use crate::build::workspace::sources_in;
use crate::error::GradeError;
use crate::lab::points::Grading;
use crate::lab::{STAGE_FILE, layout, optional, student_crates};
use crate::support::files::{copy, files_below};

pub(super) const SKELETONS: &str = "handout";

/// The files that [`layout`] lists, the settings of each student crate, and the page of each lab.
fn copied() -> BTreeSet<String> {
    let settings = student_crates::names()
        .flat_map(|name| [format!("{name}/.cargo/config.toml"), format!("{name}/Cargo.toml")]);
    let pages = LETTERS.iter().map(|letter| format!("docs/lab{}.md", letter.lab));
    layout::handed_out().map(str::to_owned).chain(settings).chain(pages).collect()
}

/// The files and folders of a hand-out that are not made by the grader.
pub(super) fn framework() -> impl Iterator<Item = String> {
    copied().into_iter().map(|path| path.trim_start_matches("handout/").to_owned())
}

/// Copies the hand-out in `from`, without the files that its user has added.
pub(super) fn copy_hand_out(from: &Path, folder: &Path) -> Result<(), GradeError> {
    replace_sources(from, folder)?;
    let made = ["Cargo.toml", STAGE_FILE].map(str::to_owned);
    for path in framework().chain(made).filter(|it| from.join(it).exists()) {
        copy(&from.join(&path), &folder.join(&path)).map_err(GradeError::not_written(folder))?;
    }
    Ok(())
}

/// Writes the hand-out of `project` to `folder`, which must be empty. Returns the number of files.
pub(super) fn write(project: &Path, folder: &Path, stage: &Stage) -> Result<usize, GradeError> {
    if !lab_record::places::is_project(project) {
        let why = format!("`{}` is not in this project", project.join(SKELETONS).display());
        let instead = "the same command in the project itself; a hand-out has no hand-outs";
        return Err(GradeError::usage(why, instead));
    }
    let public = stage::public_parts(project)?;
    let offered = &public | &optional::parts(|_| true);
    if let Some(unknown) = stage.parts.difference(&offered).next() {
        let public = Vec::from_iter(offered.iter().cloned()).join(", ");
        let why = format!("there is no public part `{unknown}`\n  there are the parts {public}");
        return Err(GradeError::usage(why, "./grade.sh handout --help"));
    }
    check_hidden_tests(project)?;
    fs::create_dir_all(folder).map_err(GradeError::not_written(folder))?;
    let mut entries = fs::read_dir(folder).map_err(GradeError::not_written(folder))?;
    if entries.next().is_some() {
        let why = format!("`{}` is not empty", folder.display());
        let instead = "the same command with another DIR, or with --update if it is a hand-out";
        return Err(GradeError::usage(why, instead));
    }
    replace_sources(&project.join(SKELETONS), folder)?;
    for path in &copied() {
        let to = folder.join(path.trim_start_matches("handout/"));
        copy(&project.join(path), &to).map_err(GradeError::not_written(to))?;
    }
    // Only the members of the workspace differ from the project's.
    let write_manifest = || {
        let head = fs::read_to_string(project.join(SKELETONS).join("workspace.toml"))?;
        let text = fs::read_to_string(project.join("Cargo.toml"))?;
        let shared = text.find("[workspace.package]").map_or("", |at| &text[at..]);
        fs::write(folder.join("Cargo.toml"), head + shared)
    };
    write_manifest().map_err(GradeError::not_written(folder.join("Cargo.toml")))?;
    keep_originals(folder)?;
    stage::write_points(folder, stage, &public)?;
    stage::limit_optional_parts(folder, stage)?;
    if !stage.is_whole {
        stage::limit_crates(folder)?;
        stage::write_parts(folder, &stage.parts)?;
    }
    stage::limit_tests(folder)?;
    Ok(files_below(folder).map_err(GradeError::not_written(folder))?.len())
}

/// A self-check builds with these copies, whatever its student does to the manifests.
fn keep_originals(folder: &Path) -> Result<(), GradeError> {
    for Manifest { path, original } in original_manifests(folder) {
        let to = folder.join(original);
        copy(&folder.join(path), &to).map_err(GradeError::not_written(to))?;
    }
    Ok(())
}

fn check_hidden_tests(project: &Path) -> Result<(), GradeError> {
    let hidden = Grading::of_project(project)?.hidden.and_then(|it| it.canonicalize().ok());
    let Some(hidden) = hidden else { return Ok(()) };
    let mut copied = copied().into_iter().filter_map(|path| project.join(path).canonicalize().ok());
    if copied.any(|folder| hidden.starts_with(folder)) {
        let why = format!("the hidden tests in `{}` would be in the hand-out", hidden.display());
        return Err(GradeError::usage(why, "the same command after you have moved them"));
    }
    Ok(())
}

/// Gives the students' crates in `folder` the sources of those in `from`. It writes new files:
/// with the times of the originals, cargo would keep its last build.
fn replace_sources(from: &Path, folder: &Path) -> Result<(), GradeError> {
    let written = sources_in(from).and_then(|it| it.write(folder));
    written.map_err(GradeError::not_written(folder))
}
