//! Keeps values that are slow to compute from a student's results, so that a correction for one
//! student does not compute them again for the whole class.
//!
//! Each value is a file, named by a hash of the grader's own program and of the content that the
//! value is computed from. So no command has to invalidate a value: after any change, it has another
//! name. The files are no part of a transaction, and a missing or damaged one only costs time.

use std::collections::BTreeMap;
use std::fmt::Debug;
use std::fs::{self, File};
use std::io::{self, Read};
use std::path::{Path, PathBuf};
use std::sync::OnceLock;

use parking_lot::Mutex;
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::CACHE;
use crate::support::digest::{checksums, digest};
use crate::support::files::names_in;

pub(crate) struct Cache {
    /// The results folder that keeps the values of this command.
    own: Option<PathBuf>,
    /// Further folders in which to look for values.
    others: Vec<PathBuf>,
    /// A hash of the grader's program. If that cannot be read, nothing is cached.
    grader: Option<String>,
    /// The values that this command has used, by name. Those that `own` lacks have their content.
    used: Mutex<BTreeMap<String, Option<Vec<u8>>>>,
}

/// Says what a value is, and everything that it depends on.
pub(crate) struct Key<'a> {
    pub(crate) kind: &'static str,
    pub(crate) inputs: &'a [u8],
}

impl Cache {
    pub(crate) fn new(own: Option<&Path>, others: &[PathBuf]) -> Self {
        static GRADER: OnceLock<Option<String>> = OnceLock::new();
        Cache {
            own: own.map(|folder| folder.join(CACHE)),
            others: others.iter().map(|folder| folder.join(CACHE)).collect(),
            grader: GRADER.get_or_init(|| hash_of_program().ok()).clone(),
            used: Mutex::default(),
        }
    }

    pub(crate) fn find<T: DeserializeOwned>(&self, key: &Key<'_>) -> Option<T> {
        rmp_serde::from_slice(&self.find_bytes(key)?).ok()
    }

    /// Adds `value`, unless [`Cache::find`] would return another one, as it would after a field that
    /// serde skips. The encoding is not JSON, whose parser changes the last digit of some points.
    pub(crate) fn add<T: Serialize + DeserializeOwned + Debug>(&self, key: &Key<'_>, value: &T) {
        if let Ok(bytes) = rmp_serde::to_vec_named(value)
            && let Ok(decoded) = rmp_serde::from_slice::<T>(&bytes)
            && format!("{decoded:?}") == format!("{value:?}")
        {
            self.add_bytes(key, bytes);
        }
    }

    pub(crate) fn find_bytes(&self, key: &Key<'_>) -> Option<Vec<u8>> {
        let name = self.name(key)?;
        let mut used = self.used.lock();
        if let Some(Some(bytes)) = used.get(&name) {
            return Some(bytes.clone());
        }
        if let Some(bytes) = self.own.as_ref().and_then(|own| read(own, &name)) {
            used.insert(name, None);
            return Some(bytes);
        }
        let bytes = self.others.iter().find_map(|folder| read(folder, &name))?;
        used.insert(name, Some(bytes.clone()));
        Some(bytes)
    }

    pub(crate) fn add_bytes(&self, key: &Key<'_>, bytes: Vec<u8>) {
        self.used.lock().extend(self.name(key).map(|name| (name, Some(bytes))));
    }

    /// Leaves the values that this command has used in its folder, and removes all others. It ignores
    /// errors, because the next command computes whatever is missing.
    pub(super) fn save(&self) {
        let Some(own) = &self.own else { return };
        let _ = fs::create_dir(own);
        // A link may lead to files that are not ours to remove.
        if !own.symlink_metadata().is_ok_and(|about| about.is_dir()) {
            return;
        }
        let used = self.used.lock();
        for name in names_in(own).iter().filter(|name| used.get(*name) != Some(&None)) {
            let _ = fs::remove_file(own.join(name));
        }
        for (name, bytes) in used.iter().filter_map(|(name, it)| Some((name, it.as_ref()?))) {
            let _ = fs::write(own.join(name), [bytes, &seal(name, bytes)[..]].concat());
        }
    }

    fn name(&self, key: &Key<'_>) -> Option<String> {
        Some(digest([("grader", self.grader.as_ref()?.as_bytes()), (key.kind, key.inputs)]))
    }
}

/// The value in a file, if it is whole and belongs to that name.
fn read(folder: &Path, name: &str) -> Option<Vec<u8>> {
    let mut bytes = fs::read(folder.join(name)).ok()?;
    let (value, found) = bytes.split_last_chunk()?;
    if *found != seal(name, value) {
        return None;
    }
    bytes.truncate(value.len());
    Some(bytes)
}

/// The checksum at the end of a file.
fn seal(name: &str, value: &[u8]) -> [u8; 4] {
    let mut sum = crc32fast::Hasher::new();
    sum.update(name.as_bytes());
    sum.update(value);
    sum.finalize().to_be_bytes()
}

/// The version number would not do: an edit of the grader's sources leaves it the same.
fn hash_of_program() -> io::Result<String> {
    const PIECE_BYTES: u64 = 1 << 20;
    let program = File::open(std::env::current_exe()?)?;
    let mut sums = Vec::new();
    let mut piece = Vec::new();
    while (&program).take(PIECE_BYTES).read_to_end(&mut piece)? > 0 {
        sums.extend(checksums(&piece));
        piece.clear();
    }
    Ok(digest([("program", &sums[..])]))
}
