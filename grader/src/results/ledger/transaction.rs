//! The changes of one command to a folder of results.
//!
//! An *entry* is a file or a folder at the top of it. A command prepares each new entry in `.new`. The
//! commit moves the old entries to `.previous/N`, and the new ones to their places.

use std::collections::BTreeSet;
use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use super::history::{self, Revision};
use super::journal::{self, Journal};
use super::{DEADLINES, Lock, NEW, PREVIOUS, stored};
use crate::error::GradeError;
use crate::results::{FILE, PICTURES};
use crate::support::files::{have_same_content, move_to, names_in, remove, write_bytes};

/// Names in `.new` for a copy that is not complete yet, and for the record of the command.
const COPY: &str = ".copy";
const RECORD: &str = ".record";

pub(crate) struct Transaction {
    folder: PathBuf,
    /// The entries that the commit replaces. It removes those that `.new` does not have.
    touched: BTreeSet<String>,
    /// Those of them that have runs which a later command can continue.
    graded: BTreeSet<String>,
    locks: Vec<Lock>,
    is_new_folder: bool,
}

impl Transaction {
    /// Runs `work`, which may commit. It has the locks of `folder` and of the folders `read`.
    pub(crate) fn run<T>(
        folder: &Path,
        read: &[PathBuf],
        work: impl FnOnce(&mut Transaction) -> Result<T, GradeError>,
    ) -> Result<T, GradeError> {
        let is_new_folder = !folder.exists();
        let done = Lock::all(read, Some(folder)).and_then(|locks| {
            let folder = folder.to_owned();
            let touched = BTreeSet::new();
            let graded = BTreeSet::new();
            let mut transaction = Transaction { folder, touched, graded, locks, is_new_folder };
            transaction.tidy();
            work(&mut transaction)
        });
        done.map_err(|error| match error {
            GradeError::NotWritten { path, source } => {
                let means = "no result has changed, and no finished run is lost";
                GradeError::NotCommitted { path, source, means }
            }
            other => other,
        })
    }

    pub(crate) fn folder(&self) -> &Path {
        &self.folder
    }

    /// The place where an entry is prepared.
    pub(crate) fn staged(&self, name: &str) -> PathBuf {
        self.folder.join(NEW).join(name)
    }

    /// The place of the content that an entry will have after the commit.
    pub(crate) fn path(&self, name: &str) -> PathBuf {
        if self.touched.contains(name) { self.staged(name) } else { self.folder.join(name) }
    }

    /// The entries that have a log after the commit.
    pub(crate) fn students(&self) -> BTreeSet<String> {
        let names = names_in(&self.folder).into_iter().chain(self.touched.iter().cloned());
        names.filter(|name| self.path(name).join(FILE).exists()).collect()
    }

    /// Lets the results that were graded in [`Transaction::staged`] count.
    pub(crate) fn include(&mut self, name: &str) {
        self.touched.insert(name.to_owned());
        self.graded.insert(name.to_owned());
    }

    pub(crate) fn remove(&mut self, name: &str) -> Result<(), GradeError> {
        self.touched.insert(name.to_owned());
        remove(&self.staged(name))
    }

    /// Returns the empty place for the new content of an entry.
    pub(crate) fn replace(&mut self, name: &str) -> Result<PathBuf, GradeError> {
        self.remove(name)?;
        let new = self.folder.join(NEW);
        fs::create_dir_all(&new).map_err(GradeError::not_written(new))?;
        Ok(self.staged(name))
    }

    /// Returns the place of an entry that can be changed in part.
    pub(crate) fn edit(&mut self, name: &str) -> Result<PathBuf, GradeError> {
        if !self.touched.contains(name) {
            self.copy_in(&self.folder.join(name), name)?;
        }
        Ok(self.staged(name))
    }

    pub(crate) fn write(&mut self, name: &str, bytes: &[u8]) -> Result<(), GradeError> {
        let path = self.replace(name)?;
        fs::write(path, bytes).map_err(GradeError::not_written(self.folder.join(name)))
    }

    /// Replaces an entry with a copy of `from`, or removes it if `from` does not exist.
    pub(crate) fn copy_in(&mut self, from: &Path, name: &str) -> Result<(), GradeError> {
        let to = self.replace(name)?;
        self.copy(from, &to)
    }

    /// Gives an entry, or a path in one, the content of `from`. Without `from`, it is removed.
    pub(crate) fn restore(&mut self, name: &str, from: Option<&Path>) -> Result<(), GradeError> {
        let to = match name.split_once('/') {
            Some((entry, inner)) => self.edit(entry)?.join(inner),
            None => self.replace(name)?,
        };
        remove(&to)?;
        from.map_or(Ok(()), |from| self.copy(from, &to))
    }

    /// Copies a file or a folder, if it exists, to a free place in `.new`. A kill leaves no half copy.
    pub(crate) fn copy(&self, from: &Path, to: &Path) -> Result<(), GradeError> {
        if !from.exists() {
            return Ok(());
        }
        let copy = self.staged(COPY);
        let copied =
            fs::create_dir_all(self.folder.join(NEW)).and_then(|()| copy_tree(from, &copy));
        copied.map_err(GradeError::not_written(to))?;
        move_to(&copy, to)
    }

    /// Puts all entries in their places, and records the command with its `changes`. Returns its
    /// number, or `None` if no file is different.
    pub(crate) fn commit(&mut self, changes: Vec<String>) -> Result<Option<u32>, GradeError> {
        // The page of a class has a random number in it, and otherwise only repeats the results.
        let is_same = |name: &String| {
            have_same_content(&self.folder.join(name), &self.staged(name), &["class.html"])
        };
        if self.touched.iter().all(is_same) {
            self.graded.clear();
            return Ok(None);
        }
        let number = history::numbers(&self.folder).last().map_or(1, |last| last + 1);
        let mut record = Revision::of_this_command(number, changes);
        let mut leaving = Vec::new();
        let mut arriving = Vec::new();
        // The tables leave first and arrive last, so none is ever next to results that it contradicts.
        let mut names = Vec::new();
        for name in &self.touched {
            self.list(name.clone(), if name == DEADLINES { 2 } else { 0 }, &mut names);
        }
        names.sort_by_key(|name| self.folder.join(name).is_dir() || self.staged(name).is_dir());
        for name in &names {
            let old = self.folder.join(name);
            let new = self.staged(name);
            if have_same_content(&old, &new, &[]) {
                continue;
            }
            if old.symlink_metadata().is_ok() {
                leaving.push((name.clone(), format!("{PREVIOUS}/{number}/{name}")));
                record.replaced.push(name.clone());
            } else {
                record.added.push(name.clone());
            }
            if new.exists() {
                arriving.push((format!("{NEW}/{name}"), name.clone()));
            }
        }
        write_bytes(&stored::bytes(&record), &self.replace(RECORD)?)?;
        let mut moves = leaving;
        moves.extend(arriving.into_iter().rev());
        moves.push((format!("{NEW}/{RECORD}"), history::file(number)));
        Journal { number, moves }.commit(&self.folder)?;
        self.graded.clear();
        Ok(Some(number))
    }

    /// Adds an entry to `names`, or the paths in it that are `depth` levels below. So a corrected term
    /// keeps the old results of the changed students only.
    fn list(&self, name: String, depth: u32, names: &mut Vec<String>) {
        let old = self.folder.join(&name);
        let new = self.staged(&name);
        if depth == 0 || !old.is_dir() || !new.is_dir() {
            names.push(name);
        } else if !have_same_content(&old, &new, &["class.html"]) {
            for inner in BTreeSet::from_iter(names_in(&old).into_iter().chain(names_in(&new))) {
                self.list(format!("{name}/{inner}"), depth - 1, names);
            }
        }
    }

    /// Removes everything in `.new` but the runs that a later command can continue.
    fn tidy(&self) {
        let new = self.folder.join(NEW);
        for name in names_in(&new) {
            let is_done = self.touched.contains(&name) && !self.graded.contains(&name);
            if is_done || name == COPY || !new.join(&name).join(FILE).exists() {
                let _ = remove(&new.join(name)); // the next command tries it again
            }
        }
        let _ = fs::remove_dir(new); // only if it is empty
    }
}

impl Drop for Transaction {
    fn drop(&mut self) {
        if !journal::is_open(&self.folder) {
            self.tidy();
        }
        self.locks.clear();
        if self.is_new_folder {
            let _ = fs::remove_dir(&self.folder); // only if it is empty
        }
    }
}

/// Pictures are large, and are only ever replaced as a whole. So their copies are links.
fn copy_tree(from: &Path, to: &Path) -> io::Result<()> {
    if from.is_file() {
        let is_picture = from.parent().is_some_and(|folder| folder.ends_with(PICTURES));
        if is_picture && fs::hard_link(from, to).is_ok() {
            return Ok(());
        }
        // The original may be write-protected, and the copy must not be.
        return io::copy(&mut fs::File::open(from)?, &mut fs::File::create(to)?).map(drop);
    }
    fs::create_dir(to)?;
    for entry in fs::read_dir(from)? {
        let entry = entry?;
        if entry.file_type()?.is_dir() || entry.file_type()?.is_file() {
            copy_tree(&entry.path(), &to.join(entry.file_name()))?;
        }
    }
    Ok(())
}
