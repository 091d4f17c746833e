//! A submission that is a folder.

use std::fs::{self, FileType};
use std::io::Read;
use std::path::{Path, PathBuf};

use super::contents::{Contents, Kind};
use super::format::without_ending;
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
    entries.retain(|entry| conversion_of(&entry.path()).is_none());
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

/// The file `PATH.tar`, if the instructor has converted the archive at `path` to it. It is then read
/// in place of the archive. An older `PATH.tar` comes from an earlier upload.
pub(super) fn conversion_of(path: &Path) -> Option<PathBuf> {
    without_ending(&path.to_string_lossy())?;
    let mut converted = path.as_os_str().to_owned();
    converted.push(".tar");
    let time =
        |file: &Path| fs::symlink_metadata(file).ok().filter(|it| it.is_file())?.modified().ok();
    (time(path)? <= time(converted.as_ref())?).then(|| converted.into())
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
