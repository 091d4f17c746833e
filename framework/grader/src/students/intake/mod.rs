//! Takes the student's own sources out of a submission, and nothing else.
//!
//! The grader never unpacks a submission. It reads the few sources into memory, within limits, and
//! writes them under names that it makes itself. It ignores all other files (manifests, build
//! scripts, cargo settings, tests, the `target` folder), and a remark names them. It refuses a
//! submission if it is not clear which sources count, or if it has something that only an attack or
//! an accident can explain: a name that leads elsewhere, or a link or a device among the sources.
//! A refusal costs the points only if [`Refusal::leaves_grade_open`] is false.

mod allow_list;
mod archive;
mod contents;
mod download;
mod folder;
mod format;
mod item;
mod modules;
mod names;
mod refusal;
mod remarks;
mod search;
mod sources;
#[cfg(test)]
mod tests;

use std::fs::File;
use std::path::Path;

pub(crate) use download::{Sent, Upload, by_sender};
pub(crate) use item::Item;
pub(crate) use names::{FreeNames, folder_name, former_folder_name, shown, stem};
pub(crate) use refusal::Refusal;
pub(crate) use sources::Sources;

use contents::{Contents, Kind};

/// Takes the sources out of the submission at `path`.
pub(crate) fn take(path: &Path) -> Result<Sources, Refusal> {
    let mut contents = Contents::default();
    walk(path, &mut contents)?;
    search::sources(contents)
}

/// Adds everything in the folder or the archive at `path` to `contents`.
fn walk(path: &Path, contents: &mut Contents) -> Result<(), Refusal> {
    // The student reads the refusal, so it has only the file name, and not the instructor's path.
    let name = || path.file_name().unwrap_or_default().to_string_lossy().into_owned();
    match folder::kind(walkdir::symlink_metadata(path)?.file_type()) {
        Kind::Folder => folder::walk(path, "", contents),
        Kind::File => archive::walk(&File::open(path)?, contents),
        Kind::Link => Err(Refusal::LinkedUpload(name())),
        Kind::Special => Err(Refusal::Special(name())),
    }
}
