//! Finds and copies files and folders.

use std::fs;
use std::io;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};

/// Every file in a folder and its subfolders, except for `target` folders.
pub(crate) fn files_below(folder: &Path) -> io::Result<Vec<PathBuf>> {
    let mut files = Vec::new();
    let mut entries = fs::read_dir(folder)?.collect::<Result<Vec<_>, _>>()?;
    entries.sort_by_key(fs::DirEntry::file_name);
    for entry in entries {
        let kind = entry.file_type()?;
        if kind.is_dir() && entry.file_name() != "target" {
            files.extend(files_below(&entry.path())?);
        } else if kind.is_file() {
            files.push(entry.path());
        }
    }
    Ok(files)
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

/// Copies a single file in the same way.
pub(crate) fn copy_file(from: &Path, to: &Path) -> io::Result<()> {
    fs::create_dir_all(to.parent().unwrap_or(Path::new(".")))?;
    fs::copy(from, to)?;
    let time = fs::metadata(from)?.modified()?;
    fs::File::options().write(true).open(to)?.set_modified(time)
}

pub(crate) fn set_mode(path: &Path, mode: u32) -> io::Result<()> {
    fs::set_permissions(path, fs::Permissions::from_mode(mode))
}
