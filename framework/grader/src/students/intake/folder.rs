//! A submission that is a folder.

use std::fs;
use std::io::{self, Read};
use std::path::{Path, PathBuf};

use walkdir::{FileType, WalkDir};

use super::contents::{Contents, Kind};
use super::format::without_ending;
use super::names::readable;
use super::refusal::Refusal;

const DEPTH_MAX: usize = 32;

/// Adds everything below `folder` to `contents`, without following links. `names` is the folder's
/// path in the submission, with a slash after each name.
pub(super) fn walk(folder: &Path, names: &str, contents: &mut Contents) -> Result<(), Refusal> {
    let walk = WalkDir::new(folder).min_depth(1).follow_links(false).sort_by_file_name();
    let mut entries = walk.into_iter().filter_entry(|entry| conversion_of(entry.path()).is_none());
    while let Some(entry) = entries.next() {
        // Only the system's own error shows whether the machine is at fault.
        let entry = entry.map_err(|error| error.into_io_error().expect("only links can loop"))?;
        let below = entry.path().strip_prefix(folder).map_err(io::Error::other)?;
        let parts: Vec<_> = below.iter().map(|part| readable(part.as_encoded_bytes())).collect();
        let name = format!("{names}{}", parts.join("/"));
        let open = || Ok(Box::new(fs::File::open(entry.path())?) as Box<dyn Read>);
        let is_wanted = contents.add(&name, kind(entry.file_type()), open)?;
        if !entry.file_type().is_dir() {
            continue;
        }
        if !is_wanted {
            entries.skip_current_dir();
        } else if name.split('/').count() > DEPTH_MAX {
            return Err(Refusal::TooDeep { limit: DEPTH_MAX });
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_folder_may_be_deep_only_up_to_the_limit() {
        let walk_with = |inner: &str| {
            let folder = tempfile::tempdir().expect("a folder");
            fs::create_dir_all(folder.path().join(inner)).expect("folders");
            walk(folder.path(), "", &mut Contents::default())
        };
        let deepest = "a/".repeat(DEPTH_MAX);
        assert!(walk_with(&deepest).is_ok());
        assert!(matches!(walk_with(&format!("{deepest}a")), Err(Refusal::TooDeep { .. })));
        assert!(walk_with(&format!("target/{deepest}")).is_ok(), "the walk skips `target`");
    }
}
