//! Reads the Rust sources of a student's crate.

use std::path::Path;
use std::{fs, io};

pub(crate) struct Source {
    /// Its path, with `/` on every system.
    pub(crate) name: String,
    pub(crate) text: String,
}

/// The sources below `folder`, sorted, with names relative to `root`.
pub(crate) fn read(folder: &Path, root: &Path) -> io::Result<Vec<Source>> {
    let mut sources = Vec::new();
    for entry in fs::read_dir(folder)? {
        let entry = entry?;
        let path = entry.path();
        // macOS writes `._log.rs` on some disks, and Emacs the link `.#log.rs`.
        if entry.file_name().as_encoded_bytes().starts_with(b".") {
            continue;
        }
        if path.is_dir() {
            sources.extend(read(&path, root)?);
        } else if path.extension().is_some_and(|ending| ending == "rs") {
            let name = path.strip_prefix(root).unwrap_or(&path).to_string_lossy();
            let text = String::from_utf8_lossy(&fs::read(&path)?).into_owned();
            sources.push(Source { name: name.replace('\\', "/"), text });
        }
    }
    sources.sort_by(|one, other| one.name.cmp(&other.name));
    Ok(sources)
}
