//! The crates that students write. `test_crates` says which tests run each of them.

use std::path::Path;

/// The crate that the services of labs 3 and 4 are built on. They need no other student crate.
pub(crate) const BASE: &str = "raft";
/// The crate of lab 1. It needs no other crate, and no other needs it.
pub(crate) const STANDALONE: &str = "kvsrv";

/// The names of all crates, in the order of the labs.
pub(crate) fn names() -> impl Iterator<Item = &'static str> {
    lab_report::places::STUDENT_CRATES.into_iter()
}

/// All crates but [`BASE`]. A submission can do without any of them.
pub(crate) fn services() -> impl Iterator<Item = &'static str> {
    names().filter(|name| *name != BASE)
}

/// Whether the tests of the crate `tested` cannot run without the crate `name`.
pub(crate) fn needs(tested: &str, name: &str) -> bool {
    tested == name || (name == BASE && tested != STANDALONE)
}

pub(crate) fn has(name: &str) -> bool {
    names().any(|known| known == name)
}

/// Whether `file` is a Rust source file. Hidden files do not count: macOS writes `.DS_Store` and
/// `._log.rs` next to the sources, and editors write swap files.
pub(crate) fn is_source(file: &Path) -> bool {
    let is_hidden = file.file_name().is_some_and(|name| name.as_encoded_bytes().starts_with(b"."));
    !is_hidden && file.extension().is_some_and(|ending| ending == "rs")
}

/// The folders that a submission has, for a message: `raft/src and kvraft/src`.
pub(crate) fn folders() -> String {
    let folders: Vec<String> = names().map(|name| format!("{name}/src")).collect();
    match folders.split_last() {
        Some((last, others)) if !others.is_empty() => format!("{} and {last}", others.join(", ")),
        _ => folders.concat(),
    }
}

/// Whether `path` is the manifest or a source of `krate`.
pub(crate) fn is_compiled(krate: &str, path: &Path) -> bool {
    let krate = Path::new(krate);
    path == krate.join("Cargo.toml") || (path.starts_with(krate.join("src")) && is_source(path))
}
