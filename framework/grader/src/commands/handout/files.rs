//! Writes the files of a hand-out.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};

use lab_bans::{Manifest, original_manifests, without_unit_tests};
use lab_mutants::{Catalogue, GUIDE_FILE, guide};
use lab_report::LETTERS;

use super::additions::{MEMBERS, SKELETONS};
use super::record::Record;
use super::stage::{self, Stage};
use super::{additions, manifests, readme, unused};
use crate::build::workspace::sources_in;
use crate::error::GradeError;
use crate::lab::points::Grading;
use crate::lab::{STAGE_FILE, layout, optional, student_crates};
use crate::support::files::{copy, copy_file, files_below, write_bytes};

/// The files that [`layout`] lists, the settings of each student crate, and the page of each lab.
fn copied() -> BTreeSet<String> {
    let settings = student_crates::names()
        .flat_map(|name| [format!("{name}/.cargo/config.toml"), format!("{name}/Cargo.toml")]);
    let pages = LETTERS.iter().map(|letter| format!("docs/lab{}.md", letter.lab));
    layout::handed_out().map(str::to_owned).chain(settings).chain(pages).collect()
}

/// The files and folders that a hand-out copies from the project, by their paths in the hand-out.
pub(super) fn framework() -> impl Iterator<Item = String> {
    copied().into_iter().map(|path| place_of(&path))
}

/// The place in a hand-out of the project's `path`.
fn place_of(path: &str) -> String {
    path.trim_start_matches("handout/").to_owned()
}

/// Copies the hand-out in `from`, without the files that its user has added.
pub(super) fn copy_hand_out(from: &Path, folder: &Path) -> Result<(), GradeError> {
    replace_sources(from, folder)?;
    let made = [manifests::NAME, STAGE_FILE, GUIDE_FILE].map(str::to_owned);
    let record = Record::read(from);
    let paths = framework().chain(made).map(PathBuf::from).chain(record.paths().cloned());
    for path in paths.filter(|it| from.join(it).exists()) {
        copy(&from.join(&path), &folder.join(&path)).map_err(GradeError::not_written(folder))?;
    }
    Ok(())
}

/// Writes the hand-out of `project` to `folder`, which must be empty. Returns the number of files.
pub(super) fn write(project: &Path, folder: &Path, stage: &Stage) -> Result<usize, GradeError> {
    if !lab_report::places::is_project(project) {
        let why = format!("`{}` is not in this project", project.join(SKELETONS).display());
        let instead = "the same command in the project itself; a hand-out has no hand-outs";
        return Err(GradeError::usage(why, instead));
    }
    let public = stage::public_parts(project)?;
    let offered = &public | &optional::parts(|_| true);
    if let Some(unknown) = stage.parts.difference(&offered).next() {
        let public = offered.iter().cloned().collect::<Vec<_>>().join(", ");
        let why = format!("there is no public part `{unknown}`\n  there are the parts {public}");
        return Err(GradeError::usage(why, "./grade.sh handout --help"));
    }
    check_hidden_tests(project)?;
    let added = additions::find(project, framework())?;
    let unused = unused::crates(project, &public)?;
    let common_bugs = guide(&Catalogue::read(project)?);
    fs::create_dir_all(folder).map_err(GradeError::not_written(folder))?;
    let mut entries = fs::read_dir(folder).map_err(GradeError::not_written(folder))?;
    if entries.next().is_some() {
        let why = format!("`{}` is not empty", folder.display());
        let instead = "the same command with another DIR, or with --update if it is a hand-out";
        return Err(GradeError::usage(why, instead));
    }
    replace_sources(&project.join(SKELETONS), folder)?;
    for path in &copied() {
        copy_without_tests(project, path, folder).map_err(GradeError::not_written(folder))?;
    }
    for file in files_below(folder).map_err(GradeError::not_written(folder))? {
        let path = file.strip_prefix(folder).unwrap_or(&file);
        let is_of_student = student_crates::names().any(|krate| path.starts_with(krate));
        if path.ends_with(manifests::NAME)
            && !is_of_student
            && path != Path::new(manifests::BATTERY)
        {
            manifests::remove_tests(&file)?;
        }
    }
    stage::write_points(folder, stage, &public)?;
    let grading = Grading::read_in_project(folder)?;
    let crates = stage::limit_battery(folder, stage, &grading, &unused)?;
    let members = project.join(SKELETONS).join(MEMBERS);
    manifests::write_root(project, &members, folder, &crates)?;
    manifests::remove_members(folder, &unused)?;
    readme::fill_in(folder, &grading, stage.is_whole)?;
    write_bytes(common_bugs.as_bytes(), &folder.join(GUIDE_FILE))?;
    unused::remove_from(folder, &unused)?;
    manifests::remove_unused_dependencies(folder)?;
    keep_originals(folder)?;
    for path in added {
        let to = folder.join(&path);
        let from = project.join(SKELETONS).join(path);
        let made = fs::create_dir_all(to.parent().unwrap_or(folder));
        made.and_then(|()| fs::copy(from, &to)).map_err(GradeError::not_written(to))?;
    }
    if !stage.is_whole {
        stage::write_parts(folder, &stage.parts)?;
    }
    Record::from_files(folder)?.write(folder)?;
    Ok(files_below(folder).map_err(GradeError::not_written(folder))?.len())
}

/// Copies the file or folder `path` of `project` to its place in `folder`. The copies keep their times,
/// so that hand-outs of one project can share a build.
fn copy_without_tests(project: &Path, path: &str, folder: &Path) -> io::Result<()> {
    let from = project.join(path);
    let to = folder.join(place_of(path));
    if !from.is_dir() {
        return copy_file(&from, &to);
    }
    for file in files_below(&from)? {
        let below = file.strip_prefix(&from).unwrap_or(&file);
        if layout::is_test(&Path::new(path).join(below)) {
            continue;
        }
        let copy = to.join(below);
        copy_file(&file, &copy)?;
        if student_crates::is_source(&file) {
            fs::write(&copy, without_unit_tests(&fs::read_to_string(&file)?))?;
            File::options().write(true).open(copy)?.set_modified(file.metadata()?.modified()?)?;
        }
    }
    Ok(())
}

/// Saves a copy of each manifest. A self-check builds with these copies, so a student's edits of
/// the manifests do not affect it.
fn keep_originals(folder: &Path) -> Result<(), GradeError> {
    let mut manifests = original_manifests(folder);
    manifests.retain(|manifest| folder.join(&manifest.path).exists());
    for Manifest { path, original } in manifests {
        let to = folder.join(original);
        copy(&folder.join(path), &to).map_err(GradeError::not_written(to))?;
    }
    Ok(())
}

fn check_hidden_tests(project: &Path) -> Result<(), GradeError> {
    let hidden = Grading::read_in_project(project)?.hidden.and_then(|it| it.canonicalize().ok());
    let Some(hidden) = hidden else { return Ok(()) };
    let copied = copied().into_iter().chain([SKELETONS.to_owned()]);
    let mut copied = copied.filter_map(|path| project.join(path).canonicalize().ok());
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
