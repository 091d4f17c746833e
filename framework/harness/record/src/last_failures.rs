//! The folder `target/failures`, which `cargo test` and the grader share. It has the seed of each
//! test that failed when it last ran, and the pictures of those failures.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::SystemTime;

use lab_report::Verdict;
use serde::{Deserialize, Serialize};

use crate::ClockKind;

/// The run in which a test last failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LastFailure {
    /// Its clock.
    pub clock: ClockKind,
    /// Its seed.
    pub seed: u64,
}

/// The last failures of one battery. Each test has its own files, because nextest runs many
/// batteries at once. The folder is only a cache, so its errors are ignored.
#[derive(Clone, Debug)]
pub struct LastFailures {
    folder: PathBuf,
    built_at: Option<SystemTime>,
}

impl LastFailures {
    /// Opens the folder in the build folder that contains `battery`, which is marked as a cache
    /// (<https://bford.info/cachedir>). For a battery that was copied elsewhere, it is in `otherwise`.
    pub fn new(battery: &Path, otherwise: &Path) -> Self {
        let target = battery.ancestors().find(|folder| folder.join("CACHEDIR.TAG").is_file());
        Self { folder: target.unwrap_or(otherwise).join("failures"), built_at: modified(battery) }
    }

    /// The path for the picture of `test`.
    pub fn picture(&self, test: &str) -> PathBuf {
        self.file(test, "html")
    }

    /// The run in which `test` failed, unless it has passed since.
    pub fn get(&self, test: &str) -> Option<LastFailure> {
        serde_json::from_slice(&fs::read(self.file(test, "seed")).ok()?).ok()
    }

    /// Records the verdict of a run. A pass with another seed clears a failure only if the code has
    /// changed since. A picture of older code is removed in any case.
    pub fn add(&self, test: &str, clock: ClockKind, seed: u64, verdict: Verdict) {
        let run = LastFailure { clock, seed };
        let file = self.file(test, "seed");
        if verdict.is_failure() {
            let json = serde_json::to_string(&run).expect("a word and a number are always JSON");
            let _ = fs::create_dir_all(&self.folder).and_then(|()| fs::write(file, json));
        } else if verdict == Verdict::Pass
            && (self.is_outdated(&file) || self.get(test) == Some(run))
        {
            let _ = fs::remove_file(file);
        }
        if self.is_outdated(&self.picture(test)) {
            let _ = fs::remove_file(self.picture(test));
        }
    }

    fn is_outdated(&self, file: &Path) -> bool {
        modified(file).is_some_and(|written_at| Some(written_at) < self.built_at)
    }

    fn file(&self, test: &str, extension: &str) -> PathBuf {
        self.folder.join(format!("{}.{extension}", test.replace("::", "-")))
    }
}

fn modified(file: &Path) -> Option<SystemTime> {
    fs::metadata(file).and_then(|about| about.modified()).ok()
}
