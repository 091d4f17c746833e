//! A submission that is a folder.

use std::fs::{self, FileType};
use std::io::Read;
use std::path::Path;

use super::contents::{Contents, Kind};
use super::names::readable;
use super::refusal::Refusal;

const DEPTH_MAX: usize = 32;

/// Adds everything below `folder` to `contents`, without following links. `names` is the folder's
/// path in the submission, with a slash after each name.
pub(super) fn walk(folder: &Path, names: &str, contents: &mut Contents) -> Result<(), Refusal> {
    if DEPTH_MAX < names.matches('/').count() {
        return Err(Refusal::TooDeep { limit: DEPTH_MAX });
    }
    let mut entries = fs::read_dir(folder)?.collect::<Result<Vec<_>, _>>()?;
    entries.sort_by_key(fs::DirEntry::file_name);
    for entry in entries {
        let name = format!("{names}{}", readable(entry.file_name().as_encoded_bytes()));
        let kind = kind(entry.file_type()?);
        let open = || Ok(Box::new(fs::File::open(entry.path())?) as Box<dyn Read>);
        if contents.add(&name, kind, open)? {
            walk(&entry.path(), &format!("{name}/"), contents)?;
        }
    }
    Ok(())
}

pub(super) fn kind(kind: FileType) -> Kind {
    if kind.is_symlink() {
        Kind::Link
    } else if kind.is_dir() {
        Kind::Folder
    } else if kind.is_file() {
        Kind::File
    } else {
        Kind::Special
    }
}
