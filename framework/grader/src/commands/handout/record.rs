//! The record of the files that a hand-out was given. It tells an edited file from an outdated one.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Component, Path, PathBuf};

use super::lock_file;
use crate::error::GradeError;
use crate::lab::{STAGE_FILE, version};
use crate::support::digest::digest;
use crate::support::files::{paths_below, write_bytes};

/// Each line has a hash, a blank and a path.
pub(super) const FILE: &str = "framework/handed-out.txt";

/// Hand-outs of release 0.9.0 have no record, so this one serves for all of them.
const RECORD_0_9_0: &str = include_str!("release-0.9.0.txt");
/// The files that depend on the parts of a hand-out. For these, `RECORD_0_9_0` has a hash of each
/// paragraph that any stage can have.
const GENERATED: [&str; 6] = [
    "Cargo.toml",
    "README.md",
    "framework/harness/bans/manifests/workspace.toml",
    "tests/Cargo.toml",
    "tests/grading.toml",
    "tests/tests/battery.rs",
];
/// The beginning of the README's table of parts.
const TABLE: &str = "| part |";

#[derive(Default)]
pub(super) struct Record {
    hashes: BTreeMap<PathBuf, BTreeSet<String>>,
    /// Whether this is `RECORD_0_9_0`.
    is_assumed: bool,
}

impl Record {
    /// A record of the files that are in `folder` now.
    pub(super) fn from_files(folder: &Path) -> Result<Self, GradeError> {
        let mut record = Record::default();
        for path in paths_below(folder, folder).into_iter().filter(|it| !is_bookkeeping(it)) {
            let bytes = fs::read(folder.join(&path)).map_err(GradeError::not_written(folder))?;
            record.hashes.insert(path, [hash(&bytes)].into());
        }
        Ok(record)
    }

    /// The record of the hand-out in `folder`. It is empty for one that is older than release 0.9.0.
    pub(super) fn read(folder: &Path) -> Self {
        let own = fs::read_to_string(folder.join(FILE)).ok();
        if own.is_none() && version::read(folder).as_deref() != Some("0.9.0") {
            return Record::default();
        }
        let mut record = Record { is_assumed: own.is_none(), ..Record::default() };
        let lines = own.as_deref().unwrap_or(RECORD_0_9_0).lines();
        for (hash, path) in lines.filter_map(|line| line.split_once(' ')) {
            // An update removes files by these paths, so none may lead out of the hand-out.
            if Path::new(path).components().all(|it| matches!(it, Component::Normal(_))) {
                record.hashes.entry(path.into()).or_default().insert(hash.to_owned());
            }
        }
        record
    }

    pub(super) fn write(&self, folder: &Path) -> Result<(), GradeError> {
        let mut text = String::new();
        for (path, hashes) in &self.hashes {
            text.extend(hashes.iter().map(|hash| format!("{hash} {}\n", path.display())));
        }
        write_bytes(text.as_bytes(), &folder.join(FILE))
    }

    pub(super) fn paths(&self) -> impl Iterator<Item = &PathBuf> {
        self.hashes.keys()
    }

    pub(super) fn is_empty(&self) -> bool {
        self.hashes.is_empty()
    }

    pub(super) fn lists(&self, path: &Path) -> bool {
        self.hashes.contains_key(path)
    }

    /// Takes the entry for `path` from `other`. If that has none, this record loses its own.
    pub(super) fn take_from(&mut self, other: &Record, path: &Path) {
        match other.hashes.get(path) {
            Some(hashes) => self.hashes.insert(path.to_owned(), hashes.clone()),
            None => self.hashes.remove(path),
        };
    }

    /// Whether the file `path` in `root` is the one that was handed out.
    pub(super) fn matches(&self, root: &Path, path: &Path) -> bool {
        fs::read(root.join(path)).is_ok_and(|bytes| self.has(path, &bytes))
    }

    /// Whether the file `path` in `folder` has content that is neither recorded nor in `new`.
    pub(super) fn is_edited(&self, folder: &Path, new: &Path, path: &Path) -> bool {
        let Ok(bytes) = fs::read(folder.join(path)) else { return folder.join(path).exists() };
        let newer = fs::read(new.join(path)).unwrap_or_default();
        if self.is_assumed && GENERATED.iter().any(|it| path == Path::new(it)) {
            let newer = paragraphs(&newer);
            let is_known = |it: &String| {
                it.starts_with(TABLE) || newer.contains(it) || self.has(path, it.as_bytes())
            };
            return !paragraphs(&bytes).iter().all(is_known);
        }
        !self.has(path, &bytes) && hash(&bytes) != hash(&newer)
    }

    fn has(&self, path: &Path, bytes: &[u8]) -> bool {
        self.hashes.get(path).is_some_and(|hashes| hashes.contains(&hash(bytes)))
    }
}

/// Whether only cargo and the grader write this file.
pub(super) fn is_bookkeeping(path: &Path) -> bool {
    [FILE, STAGE_FILE, lock_file::NAME].iter().any(|it| path == Path::new(it))
}

/// The hash ignores the kind of line ends, because Git on Windows changes them.
fn hash(bytes: &[u8]) -> String {
    let text = str::from_utf8(bytes).map(|text| text.replace("\r\n", "\n"));
    digest([("", text.as_ref().map_or(bytes, String::as_bytes))])[..16].to_owned()
}

fn paragraphs(bytes: &[u8]) -> Vec<String> {
    let text = String::from_utf8_lossy(bytes).replace("\r\n", "\n");
    text.split("\n\n").map(|paragraph| paragraph.trim().to_owned()).collect()
}
