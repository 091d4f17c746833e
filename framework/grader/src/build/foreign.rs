//! Finds files that a submission's crates were compiled from, but that are not its own.
//!
//! `include_str!`, `include!` and `#[path]` read any file that the compiler can read. The compiler
//! lists each file that it has read in a dep-info file (`*.d`) for cargo, so no macro can hide one.
//! This module reads those lists.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use crate::support::files::files_below;

/// The files outside its own sources from which `krate` was compiled, in the workspace at `root`.
/// Searches `target` for dep-info files. `None` if the compiler stopped before it wrote one.
pub(crate) fn find(krate: &str, target: &Path, root: &Path) -> io::Result<Option<Vec<PathBuf>>> {
    let crate_root = Path::new(krate).join("src/lib.rs");
    let mut noted = None;
    for file in files_below(target)?.iter().filter(|file| is_dep_info(file)) {
        let notes = String::from_utf8_lossy(&fs::read(file)?).into_owned();
        if files(&notes).any(|file| file.ends_with(&crate_root)) {
            noted.get_or_insert_with(Vec::new).extend(foreign(&notes, krate, root)?);
        }
    }
    Ok(noted)
}

/// Whether `file` is a dep-info file, as `rustc --emit=dep-info` writes them.
pub(super) fn is_dep_info(file: &Path) -> bool {
    file.extension().is_some_and(|extension| extension == "d")
}

/// Whether `source` may read other files. This is the fallback if there is no dep-info file. Text
/// in a string literal counts too.
pub(crate) fn may_read_files(source: &str) -> bool {
    /// The macros that read files. Any mention counts, because `use` can rename them.
    const MACROS: [&str; 3] = ["include", "include_str", "include_bytes"];
    /// The beginnings of a `#[path]` attribute. They do not match most uses of a variable `path`.
    const PATHS: [&str; 3] = ["path=\"", "path=r", "path=$"];
    let code = source.lines().map(|line| match line.split_once("//") {
        Some((code, _)) if !code.contains('"') => code,
        _ => line, // not a comment, or the slashes may be in a string
    });
    let code = code.collect::<Vec<_>>().join("\n");
    let dense: String = code.split_whitespace().collect();
    let mut words = code.split(|symbol: char| !symbol.is_alphanumeric() && symbol != '_');
    words.any(|word| MACROS.contains(&word)) || PATHS.iter().any(|way| dense.contains(way))
}

fn foreign(notes: &str, krate: &str, root: &Path) -> io::Result<Vec<PathBuf>> {
    let own = fs::canonicalize(root.join(krate).join("src"))?;
    let is_own =
        |file: &PathBuf| fs::canonicalize(root.join(file)).is_ok_and(|file| file.starts_with(&own));
    let mut foreign: Vec<PathBuf> = files(notes).filter(|file| !is_own(file)).collect();
    foreign.sort();
    foreign.dedup();
    Ok(foreign)
}

/// The files that a dep-info file lists. For each, the compiler writes a rule `FILE:` without
/// dependencies.
fn files(notes: &str) -> impl Iterator<Item = PathBuf> {
    let rules = notes.lines().filter(|line| !line.starts_with('#'));
    let files = rules.filter_map(|rule| rule.strip_suffix(':'));
    files.map(|file| PathBuf::from(file.replace("\\ ", " ")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn code_that_reads_files_is_distinguished_from_text_about_it() {
        for source in [
            "const X: &str = include_str !(\"x\");",
            "include\n!(\"x\");",
            "run!(include, \"x\")",
            "use std::include as text; text!(\"x\");",
            "const X: &str = \"//\"; include!(\"x\");",
            "#[path = \"../x.rs\"] mod x;",
            "#[cfg_attr(all(), path = r\"x\")] mod x;",
            "#[path = $file] mod x;",
        ] {
            assert!(may_read_files(source), "{source}");
        }
        for source in ["// entries to include, and", "let path = 1; path == other", "includes()"] {
            assert!(!may_read_files(source), "{source}");
        }
    }

    #[test]
    fn own_files_are_recognised_in_every_form() {
        let folder = tempfile::tempdir().expect("a folder");
        let root = folder.path();
        let notes = format!(
            "target/libraft.rlib: raft/src/lib.rs raft/src/./a\\ b.rs {0}/raft/src/c.rs \
             raft/src/../../secret raft/src2/x.rs /etc/passwd\n\nraft/src/lib.rs:\n\
             raft/src/./a\\ b.rs:\n{0}/raft/src/c.rs:\nraft/src/../../secret:\nraft/src2/x.rs:\n\
             /etc/passwd:\n# env-dep:HOME\n",
            root.display()
        );
        fs::write(root.join("raft-01.d"), notes).expect("notes");
        fs::create_dir_all(root.join("raft/src")).expect("a folder");
        for file in ["lib.rs", "a b.rs", "c.rs"] {
            fs::write(root.join("raft/src").join(file), "").expect("a file");
        }
        let foreign = find("raft", root, root).expect("a folder").expect("notes");
        let expected = ["/etc/passwd", "raft/src/../../secret", "raft/src2/x.rs"];
        assert_eq!(foreign, expected.map(PathBuf::from));
    }
}
