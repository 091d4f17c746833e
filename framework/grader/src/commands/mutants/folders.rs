//! Mutants that are whole crates in a folder: other solutions, or several bugs at once.

use std::path::Path;
use std::{fs, io};

use crate::error::GradeError;
use crate::students::intake::{self, Sources};

/// The name and the sources of each folder in `parent`, in the order of the names.
pub(super) fn read_all(parent: &Path) -> Result<Vec<(String, Sources)>, GradeError> {
    let unusable = |path: &Path, why: String| {
        GradeError::usage(format!("`{}`: {why}", path.display()), "./grade.sh mutants --help")
    };
    let entries = fs::read_dir(parent).and_then(Iterator::collect::<io::Result<Vec<_>>>);
    let mut entries = entries.map_err(|error| unusable(parent, error.to_string()))?;
    entries.retain(|entry| entry.path().is_dir());
    entries.sort_by_key(fs::DirEntry::file_name);
    let read = |entry: &fs::DirEntry| {
        let path = entry.path();
        let sources = intake::take(&path).map_err(|why| unusable(&path, why.to_string()))?;
        Ok((entry.file_name().display().to_string(), sources))
    };
    entries.iter().map(read).collect()
}
