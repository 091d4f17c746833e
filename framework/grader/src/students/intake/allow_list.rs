//! Decides by the name of an entry whether the grader takes it.

use super::refusal::Refusal;
use crate::lab::student_crates;

/// Folders that tools fill. The grader does not look into them.
const FILLED_BY_TOOLS: [&str; 2] = ["target", ".git"];
/// Files that operating systems leave everywhere. macOS also keeps the attributes of `x` in a file
/// called `._x`.
const LITTER: [&str; 4] = ["__MACOSX", ".DS_Store", "Thumbs.db", "desktop.ini"];

/// The kind of a submission's entry, judging by its name.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Place {
    /// A file in the `src` of a student's crate. `root` is the folder around the crate.
    Inside { root: String, path: String },
    /// Another file.
    Other,
    /// An entry in `folder`, which the grader skips entirely.
    Skipped { folder: String },
    /// A file of the operating system. Reports do not mention it.
    Litter,
}

/// The maximum length of a part of a source's name, and of the whole name. Every file system allows
/// these.
const PART_BYTES_MAX: usize = 128;
const NAME_BYTES_MAX: usize = 512;

/// Classifies the entry with this name. A name that leads out of the submission is refused.
pub(super) fn place(name: &str) -> Result<Place, Refusal> {
    let parts = parts(name);
    let has_drive = matches!(name.as_bytes(), [drive, b':', ..] if drive.is_ascii_alphabetic());
    if name.starts_with(['/', '\\'])
        || (has_drive && parts.len() > 1)
        || name.contains('\0')
        || parts.contains(&"..")
    {
        return Err(Refusal::Escapes(name.to_owned()));
    }
    if parts.iter().any(|part| is_litter(part)) {
        return Ok(Place::Litter);
    }
    // On macOS and Windows, `Raft/Src` works too.
    let is_sources = |pair: &[&str]| {
        student_crates::has(&pair[0].to_ascii_lowercase()) && pair[1].eq_ignore_ascii_case("src")
    };
    let sources = parts.windows(2).position(is_sources).filter(|at| at + 2 < parts.len());
    // A student's module can be called `target`.
    let around = &parts[..sources.unwrap_or(parts.len())];
    if let Some(at) = around.iter().position(|part| FILLED_BY_TOOLS.contains(part)) {
        return Ok(Place::Skipped { folder: folder(&parts[..=at]) });
    }
    Ok(match sources {
        // Editors keep copies of sources, and links that lock them, under hidden names.
        Some(at) if !is_hidden(&parts) => {
            let sources = folder(&parts[at..at + 2]).to_ascii_lowercase();
            Place::Inside { root: folder(&parts[..at]), path: sources + &parts[at + 2..].join("/") }
        }
        _ => Place::Other,
    })
}

pub(super) fn is_litter(file_name: &str) -> bool {
    LITTER.contains(&file_name) || file_name.starts_with("._")
}

/// The folders in a name, and its last part. A backslash also separates folders, because Windows
/// PowerShell writes archives in this way.
pub(super) fn parts(name: &str) -> Vec<&str> {
    name.split(['/', '\\']).filter(|part| !part.is_empty() && *part != ".").collect()
}

/// `a/b/`; empty without parts.
pub(super) fn folder(parts: &[&str]) -> String {
    parts.iter().map(|part| format!("{part}/")).collect()
}

pub(super) fn is_hidden(parts: &[&str]) -> bool {
    parts.iter().any(|part| part.starts_with('.') && *part != "..")
}

/// Refuses a source path that is too long for some file systems, or has control characters.
pub(super) fn check_writable(path: &str) -> Result<(), Refusal> {
    let is_long =
        path.len() > NAME_BYTES_MAX || path.split('/').any(|part| part.len() > PART_BYTES_MAX);
    if is_long || path.contains(char::is_control) {
        let path = path.to_owned();
        let part_bytes = PART_BYTES_MAX;
        let bytes = NAME_BYTES_MAX;
        Err(Refusal::Unwritable { path, part_bytes, bytes })
    } else {
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn assert_source(name: &str, root: &str, path: &str) {
        let expected = Place::Inside { root: root.to_owned(), path: path.to_owned() };
        assert_eq!(place(name).expect("a good name"), expected, "{name}");
    }

    #[test]
    fn sources_are_found_below_any_folders() {
        assert_source("raft/src/raft.rs", "", "raft/src/raft.rs");
        assert_source("./kvraft/src/a/b.rs", "", "kvraft/src/a/b.rs");
        assert_source("KVRaft/Src/Log.rs", "", "kvraft/src/Log.rs");
        assert_source("raft/src/_raft.rs", "", "raft/src/_raft.rs");
        assert_source("lab\\raft\\src\\raft.rs", "lab/", "raft/src/raft.rs");
        assert_source("lab-of-ann/raft/src/raft.rs", "lab-of-ann/", "raft/src/raft.rs");
        assert_source("a/b/raft/src/raft.rs", "a/b/", "raft/src/raft.rs");
        assert_source("raft/raft/src/raft.rs", "raft/", "raft/src/raft.rs");
        assert_source("raft/src/target/a.rs", "", "raft/src/target/a.rs");
        assert_source("raft/src/notes.txt", "", "raft/src/notes.txt");
    }

    #[test]
    fn everything_else_is_passed_over() {
        for name in [
            "raft/Cargo.toml",
            "raft/build.rs",
            "raft/tests/mine.rs",
            "labapi/src/lib.rs",
            "tests/src/lib.rs",
            ".cargo/config.toml",
            "rust-toolchain.toml",
            "raft/src",
            "raft/src/.#raft.rs",
            ".history/raft/src/raft_20260301.rs",
            "notes of 10:30.txt",
            "a:b",
            "raft/lib.rs:Zone.Identifier",
        ] {
            assert_eq!(place(name).expect("a good name"), Place::Other, "{name}");
        }
        for name in ["__MACOSX/raft/src/raft.rs", "raft/src/._raft.rs", "raft/.DS_Store"] {
            assert_eq!(place(name).expect("a good name"), Place::Litter, "{name}");
        }
        for (name, folder) in [
            ("target/debug/raft/src/raft.rs", "target/"),
            ("lab/.git/HEAD", "lab/.git/"),
            ("lab/target", "lab/target/"),
        ] {
            let expected = Place::Skipped { folder: folder.to_owned() };
            assert_eq!(place(name).expect("a good name"), expected, "{name}");
        }
    }

    #[test]
    fn names_that_lead_elsewhere_are_refused() {
        for name in [
            "/raft/src/raft.rs",
            "../raft/src/raft.rs",
            "raft/src/../../x.rs",
            "\\raft\\src\\raft.rs",
            "raft\\..\\..\\raft.rs",
            "C:raft/src/raft.rs",
            "target/../../raft/src/raft.rs",
            "raft/src/a\0.rs",
        ] {
            assert!(matches!(place(name), Err(Refusal::Escapes(_))), "{name:?}");
        }
    }

    #[test]
    fn sources_that_no_file_system_can_hold_are_refused() {
        let long = "x".repeat(300);
        let deep = "x/".repeat(2500);
        for name in [format!("{long}.rs"), format!("{deep}x.rs"), "a\nb.rs".to_owned()] {
            let checked = check_writable(&format!("raft/src/{name}"));
            assert!(matches!(checked, Err(Refusal::Unwritable { .. })), "{name:?}");
        }
        assert!(check_writable("raft/src/Übung (1).rs").is_ok(), "odd, and harmless");
    }
}
