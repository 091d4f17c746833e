//! Reads the Rust sources of a student's crate.

use std::path::Path;
use std::{fs, io};

use walkdir::{DirEntry, WalkDir};

pub(crate) struct Source {
    /// Its path, with `/` on every system.
    pub(crate) name: String,
    pub(crate) text: String,
}

/// The sources below `folder`, sorted, with names relative to `root`.
pub(crate) fn read(folder: &Path, root: &Path) -> io::Result<Vec<Source>> {
    // macOS writes `._log.rs` on some disks, and Emacs the link `.#log.rs`.
    let is_hidden = |entry: &DirEntry| entry.file_name().as_encoded_bytes().starts_with(b".");
    let mut sources = Vec::new();
    for entry in WalkDir::new(folder).min_depth(1).into_iter().filter_entry(|it| !is_hidden(it)) {
        let path = entry?.into_path();
        if path.is_file() && path.extension().is_some_and(|ending| ending == "rs") {
            let name = path.strip_prefix(root).unwrap_or(&path).to_string_lossy();
            let text = String::from_utf8_lossy(&fs::read(&path)?).into_owned();
            sources.push(Source { name: name.replace('\\', "/"), text });
        }
    }
    sources.sort_by(|one, other| one.name.cmp(&other.name));
    Ok(sources)
}
