//! Support for the installed program, `raftlab`. It embeds the lab's files, and unpacks them into
//! the user's cache folder.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::{env, fs, io};

use crate::error::GradeError;
use crate::lab::version::{self, VERSION};
use crate::lab::{layout, points};
use crate::support::files::set_mode;

/// The files of the lab, as `build.rs` has packed them.
struct Bundle {
    hash: &'static str,
    files: &'static [(&'static str, &'static [u8])],
}

const BUNDLE: Bundle = include!(concat!(env!("OUT_DIR"), "/bundle.rs"));

/// Whether this program runs on its own, and not behind the `grade.sh` of a checkout.
pub(crate) fn is_installed() -> bool {
    !BUNDLE.files.is_empty() && env::var_os("LAB_WORKSPACE").is_none()
}

/// The command that has started this program, for messages.
pub(crate) fn command() -> &'static str {
    if is_installed() { "raftlab" } else { "./grade.sh" }
}

/// The hand-out or checkout that the current folder is in.
pub(crate) fn lab_around_here() -> Option<PathBuf> {
    let here = env::current_dir().ok()?;
    here.ancestors().find(|folder| folder.join(points::FILE).is_file()).map(Path::to_owned)
}

/// Unpacks the embedded lab into the cache, and returns its folder.
pub(crate) fn unpacked() -> Result<PathBuf, GradeError> {
    let folder = cache_folder()?;
    BUNDLE.unpack_in(&folder).map_err(|source| GradeError::NoCache { folder, source })
}

/// The lab's folder in the user's cache.
pub(crate) fn cache_folder() -> Result<PathBuf, GradeError> {
    let named = env::var_os("XDG_CACHE_HOME").map(PathBuf::from).filter(|path| path.is_absolute());
    let Some(cache) = named.or_else(|| Some(env::home_dir()?.join(".cache"))) else {
        let why = "there is no home folder, in which the framework could be built";
        return Err(GradeError::usage(why, "the same command with XDG_CACHE_HOME=FOLDER"));
    };
    Ok(cache.join("raftlab"))
}

/// Whether this program is the one that `grade.sh` would build in `workspace`.
pub(crate) fn has_sources_of(workspace: &Path) -> bool {
    BUNDLE.has_sources_of(workspace)
}

impl Bundle {
    fn has_sources_of(&self, workspace: &Path) -> bool {
        // The hash in `--version` covers only the framework, so compare the grader's sources too.
        let mut folders = layout::framework_folders();
        folders.insert("framework/grader");
        let files = self.files.iter().map(|(name, bytes)| (Path::new(name), *bytes));
        let own: BTreeMap<PathBuf, String> = files
            .filter(|(path, _)| folders.iter().any(|it| path.starts_with(it)))
            .filter(|(path, _)| version::is_compiled(path))
            .map(|(path, bytes)| (path.to_owned(), version::as_handed_out(path, bytes)))
            .collect();
        !own.is_empty()
            && version::read(workspace).is_some_and(|it| it == VERSION)
            && own == version::sources(workspace, folders)
    }

    /// Writes the files that are missing or changed. This repairs whatever a cache cleaner has
    /// removed.
    fn unpack_in(&self, cache: &Path) -> io::Result<PathBuf> {
        let lab = cache.join(format!("{VERSION}-{}", self.hash));
        for (name, bytes) in self.files {
            let path = lab.join(name);
            if fs::read(&path).is_ok_and(|there| there == *bytes) {
                continue;
            }
            fs::create_dir_all(path.parent().unwrap_or(&lab))?;
            // Another job may unpack at the same time, and must never see half a file.
            let new = tempfile::NamedTempFile::new_in(cache)?;
            fs::write(&new, bytes)?;
            set_mode(new.path(), if bytes.starts_with(b"#!/") { 0o755 } else { 0o644 })?;
            new.persist(path)?;
        }
        Ok(lab)
    }
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::MetadataExt;

    use super::*;

    #[test]
    fn it_has_the_sources_of_its_hand_out_until_one_of_them_changes() {
        let files: &[(&str, &[u8])] = &[
            ("framework/grader/src/lib.rs", b"mod a;\n#[cfg(test)]\nmod tests;\n"),
            ("framework/grader/src/tests.rs", b"#[test]"),
            ("framework/harness/src/lib.rs", b"mod b;\n"),
            ("raft/src/lib.rs", b"the reference"),
        ];
        let manifest = format!("workspace.package.version = '{VERSION}'");
        let fits = |files, change: Option<(&str, &str)>| {
            let folder = tempfile::tempdir().expect("a folder");
            let hand_out = [
                ("Cargo.toml", manifest.as_str()),
                ("framework/grader/src/lib.rs", "mod a;\r\n"),
                ("framework/grader/src/.DS_Store", ""),
                ("framework/harness/src/lib.rs", "mod b;\n"),
                ("raft/src/lib.rs", "a student's"),
            ];
            for (name, text) in hand_out.into_iter().chain(change) {
                let path = folder.path().join(name);
                fs::create_dir_all(path.parent().expect("a folder")).expect("a folder");
                fs::write(path, text).expect("a file");
            }
            Bundle { hash: "1", files }.has_sources_of(folder.path())
        };
        assert!(fits(files, None));
        assert!(!fits(&[], None), "a program that carries no lab cannot tell");
        for change in [
            ("Cargo.toml", "workspace.package.version = '9.9.9'"),
            ("framework/grader/src/lib.rs", "mod c;\n"),
            ("framework/harness/src/lib.rs", "mod c;\n"),
            ("tests/src/more.rs", ""),
        ] {
            assert!(!fits(files, Some(change)), "{change:?}");
        }
    }

    #[test]
    fn a_second_call_only_replaces_damaged_files() {
        let files: &[(&str, &[u8])] = &[("grade.sh", b"#!/bin/sh"), ("a/b.rs", b"b"), ("c", b"c")];
        let bundle = Bundle { hash: "1", files };
        let cache = tempfile::tempdir().expect("a folder");
        let lab = bundle.unpack_in(cache.path()).expect("the lab");
        let script = fs::metadata(lab.join("grade.sh")).expect("the script");
        assert_eq!(script.mode() & 0o777, 0o755);

        fs::remove_dir_all(lab.join("a")).expect("a cleaner");
        fs::write(lab.join("c"), "changed").expect("an editor");
        assert_eq!(bundle.unpack_in(cache.path()).expect("the lab"), lab);
        let texts = ["a/b.rs", "c"].map(|name| fs::read_to_string(lab.join(name)).expect(name));
        assert_eq!(texts, ["b", "c"]);
        assert_eq!(fs::metadata(lab.join("grade.sh")).expect("the script").ino(), script.ino());
    }
}
