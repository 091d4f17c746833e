//! Finds, copies, moves and writes files and folders.

use std::fs;
use std::io;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};

use tempfile::TempPath;
use walkdir::{DirEntry, WalkDir};

use super::sync::sync;
use crate::error::GradeError;

/// Every file in a folder and its subfolders, sorted, except for links and `target` folders.
pub(crate) fn files_below(folder: &Path) -> io::Result<Vec<PathBuf>> {
    let is_target = |entry: &DirEntry| entry.file_type().is_dir() && entry.file_name() == "target";
    let walk = WalkDir::new(folder).min_depth(1).sort_by_file_name();
    let mut files = Vec::new();
    for entry in walk.into_iter().filter_entry(|entry| !is_target(entry)) {
        let entry = entry?;
        if entry.file_type().is_file() {
            files.push(entry.into_path());
        }
    }
    Ok(files)
}

/// The file `place`, or the files below it, by their paths in `root`. Empty if it cannot be read.
pub(crate) fn paths_below(root: &Path, place: &Path) -> Vec<PathBuf> {
    let files = if place.is_file() {
        vec![place.to_owned()]
    } else {
        files_below(place).unwrap_or_default()
    };
    files.iter().filter_map(|file| Some(file.strip_prefix(root).ok()?.to_owned())).collect()
}

/// Whether an editor or the operating system has left this file.
pub(crate) fn is_litter(path: &Path) -> bool {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    [".DS_Store", "Thumbs.db", "desktop.ini", "__pycache__"].contains(&&*name)
        || ["._", ".#"].iter().any(|start| name.starts_with(start))
        || ["~", ".swp"].iter().any(|end| name.ends_with(end))
}

/// Copies a file, or a folder with all files in it, and returns the number of files. The copies
/// keep the times of the originals, so that cargo knows that nothing has changed.
pub(crate) fn copy(from: &Path, to: &Path) -> io::Result<usize> {
    if !from.is_dir() {
        return copy_file(from, to).map(|()| 1);
    }
    let files = files_below(from)?;
    for file in &files {
        copy_file(file, &to.join(file.strip_prefix(from).unwrap_or(file)))?;
    }
    Ok(files.len())
}

/// Copies a single file and keeps its modification time. Creates missing parent folders.
pub(crate) fn copy_file(from: &Path, to: &Path) -> io::Result<()> {
    fs::create_dir_all(to.parent().unwrap_or(Path::new(".")))?;
    fs::copy(from, to)?;
    let time = fs::metadata(from)?.modified()?;
    fs::File::options().write(true).open(to)?.set_modified(time)
}

/// The absolute path as text, without links if the file exists.
pub(crate) fn absolute(path: &Path) -> String {
    let path =
        path.canonicalize().or_else(|_| std::path::absolute(path)).unwrap_or(path.to_owned());
    path.to_string_lossy().into_owned()
}

pub(crate) fn set_mode(path: &Path, mode: u32) -> io::Result<()> {
    fs::set_permissions(path, fs::Permissions::from_mode(mode))
}

/// Writes a file atomically. A reader sees the old or the new content, never a part, even after a
/// power failure.
pub(crate) fn write_bytes(bytes: &[u8], path: &Path) -> Result<(), GradeError> {
    // A pipe or a terminal cannot be replaced.
    if fs::metadata(path).is_ok_and(|about| !about.is_file()) {
        return fs::write(path, bytes).map_err(GradeError::not_written(path));
    }
    replace(bytes, path).map_err(GradeError::not_written(path))
}

fn replace(bytes: &[u8], path: &Path) -> io::Result<()> {
    // The temporary file has a fixed name, so the next write reuses one that a killed process left.
    let name = format!(".{}.new", path.file_name().unwrap_or_default().display());
    let new = TempPath::try_from_path(path.with_file_name(name))?;
    fs::write(&new, bytes)?;
    sync(&new)?;
    Ok(new.persist(path)?)
}

pub(crate) const GITIGNORE: &str = ".gitignore";

/// Keeps `folder` out of any repository around it, unless it has its own rules.
pub(crate) fn ignore_in_git(folder: &Path) -> Result<(), GradeError> {
    let path = folder.join(GITIGNORE);
    if path.exists() { Ok(()) } else { write_bytes(b"*\n", &path) }
}

/// Moves a file or a folder, and creates missing parent folders.
pub(crate) fn move_to(from: &Path, to: &Path) -> Result<(), GradeError> {
    let made = to.parent().map_or(Ok(()), fs::create_dir_all);
    made.and_then(|()| fs::rename(from, to)).map_err(GradeError::not_written(to))
}

/// Removes a folder, if it exists.
pub(crate) fn remove_folder(folder: &Path) -> Result<(), GradeError> {
    match fs::remove_dir_all(folder) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => {
            Err(GradeError::not_written(folder)(error))
        }
        _ => Ok(()),
    }
}

/// The largest number among the names in a folder. 0 if there is none.
pub(crate) fn last_number_in(folder: &Path) -> u32 {
    let entries = fs::read_dir(folder).into_iter().flatten().flatten();
    entries.filter_map(|entry| entry.file_name().to_str()?.parse().ok()).max().unwrap_or(0)
}

/// Removes a file or a folder, if it exists.
pub(crate) fn remove(path: &Path) -> Result<(), GradeError> {
    match path.symlink_metadata() {
        Ok(about) if about.is_dir() => remove_folder(path),
        Ok(_) => fs::remove_file(path).map_err(GradeError::not_written(path)),
        Err(_) => Ok(()),
    }
}

/// The sorted names in a folder. Empty if it cannot be read.
pub(crate) fn names_in(folder: &Path) -> Vec<String> {
    let entries = fs::read_dir(folder).into_iter().flatten().flatten();
    let mut names: Vec<String> =
        entries.filter_map(|it| it.file_name().into_string().ok()).collect();
    names.sort();
    names
}

/// Whether two files or two folders have the same content, or neither exists. Files whose names are
/// in `by_length` are compared only by their length.
pub(crate) fn have_same_content(one: &Path, other: &Path, by_length: &[&str]) -> bool {
    match (one.symlink_metadata(), other.symlink_metadata()) {
        (Ok(first), Ok(second)) if first.is_dir() && second.is_dir() => {
            let names = names_in(one);
            let is_same =
                |name: &String| have_same_content(&one.join(name), &other.join(name), by_length);
            names == names_in(other) && names.iter().all(is_same)
        }
        (Ok(first), Ok(second)) if first.is_file() && first.len() == second.len() => {
            by_length.iter().any(|name| one.ends_with(name))
                || fs::read(one)
                    .is_ok_and(|bytes| fs::read(other).is_ok_and(|other| other == bytes))
        }
        (first, second) => first.is_err() && second.is_err(),
    }
}
