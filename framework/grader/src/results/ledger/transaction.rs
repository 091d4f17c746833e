//! Stages the changes of one command to a results folder, and commits them atomically.
//!
//! An *entry* is a file or folder directly in the results folder. A command prepares each new entry
//! in `.new`. The commit moves the old entries to `.previous/N`, and the new ones into place.

use std::collections::BTreeSet;
use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use walkdir::WalkDir;

use super::history::{self, Revision};
use super::journal::{self, Journal};
use super::{Cache, DEADLINES, DECISIONS, Lock, NEW, PREVIOUS, stored};
use crate::error::GradeError;
use crate::results::{FILE, PICTURES};
use crate::support::files::{
    GITIGNORE, have_same_content, ignore_in_git, move_to, names_in, remove, write_bytes,
};

/// Names in `.new` for a copy that is not complete yet, and for the record of the command.
const COPY: &str = ".copy";
const RECORD: &str = ".record";

pub(crate) struct Transaction {
    folder: PathBuf,
    /// The entries that the commit replaces. If `.new` does not have one, the commit removes it.
    touched: BTreeSet<String>,
    /// The touched entries that have runs. Without a commit they stay in `.new`, so that a later
    /// command can continue them.
    graded: BTreeSet<String>,
    /// `decisions.csv` as the command has read it. No lock keeps an editor from saving that file.
    decisions: Option<Vec<u8>>,
    cache: Cache,
    locks: Vec<Lock>,
    is_new_folder: bool,
}

impl Transaction {
    /// Locks `folder` and the folders in `read`, and runs `work`, which may commit.
    pub(crate) fn run<T>(
        folder: &Path,
        read: &[PathBuf],
        work: impl FnOnce(&mut Transaction) -> Result<T, GradeError>,
    ) -> Result<T, GradeError> {
        let is_new_folder = !folder.exists();
        let cache = Cache::new(Some(folder), read);
        let done = Lock::all(read, Some(folder)).and_then(|locks| {
            let folder = folder.to_owned();
            let touched = BTreeSet::new();
            let graded = BTreeSet::new();
            let mut transaction = Transaction {
                folder,
                touched,
                graded,
                decisions: None,
                cache,
                locks,
                is_new_folder,
            };
            transaction.watch_decisions();
            transaction.tidy();
            ignore_in_git(transaction.folder())?;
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

    /// The cache of all locked folders. A commit saves it.
    pub(crate) fn cache(&self) -> &Cache {
        &self.cache
    }

    /// Makes the commit fail, rather than replace what is saved in `decisions.csv` from now on.
    pub(crate) fn watch_decisions(&mut self) {
        self.decisions = fs::read(self.folder.join(DECISIONS)).ok();
    }

    fn check_unchanged(&self, name: &str) -> Result<(), GradeError> {
        let path = self.folder.join(name);
        if name != DECISIONS || fs::read(&path).ok() == self.decisions {
            return Ok(());
        }
        GradeError::if_conflicts(
            "a file was saved while the command ran",
            &[format!("`{}` stays as you saved it", path.display())],
            "the same command again",
        )
    }

    /// The path in `.new` at which an entry is prepared.
    pub(crate) fn staged(&self, name: &str) -> PathBuf {
        self.folder.join(NEW).join(name)
    }

    /// The path at which an entry's content can be read as it will be after the commit.
    pub(crate) fn path(&self, name: &str) -> PathBuf {
        if self.touched.contains(name) { self.staged(name) } else { self.folder.join(name) }
    }

    /// Whether the commit changes this file in an entry.
    pub(crate) fn changes(&self, file: &str) -> bool {
        let entry = file.split('/').next().unwrap_or(file);
        self.touched.contains(entry)
            && !have_same_content(&self.folder.join(file), &self.staged(file), &[])
    }

    /// The names of the entries that will contain a log of runs after the commit.
    pub(crate) fn students(&self) -> BTreeSet<String> {
        let names = names_in(&self.folder).into_iter().chain(self.touched.iter().cloned());
        names.filter(|name| self.path(name).join(FILE).exists()).collect()
    }

    /// Includes in the commit the results that were graded in [`Transaction::staged`].
    pub(crate) fn include(&mut self, name: &str) {
        self.touched.insert(name.to_owned());
        self.graded.insert(name.to_owned());
    }

    pub(crate) fn remove(&mut self, name: &str) -> Result<(), GradeError> {
        self.touched.insert(name.to_owned());
        remove(&self.staged(name))
    }

    /// Marks an entry as replaced, and returns the free path at which to write its new content.
    pub(crate) fn replace(&mut self, name: &str) -> Result<PathBuf, GradeError> {
        self.remove(name)?;
        let new = self.folder.join(NEW);
        fs::create_dir_all(&new).map_err(GradeError::not_written(new))?;
        Ok(self.staged(name))
    }

    /// Stages a copy of an entry, unless it is staged already, and returns the path at which to
    /// edit it.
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

    /// Copies a file or folder, if it exists, to a free path in `.new`. The copy is renamed into
    /// place, so a killed command leaves no partial copy there.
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
        // `class.html` contains a random number and otherwise only repeats the results, so the
        // comparison ignores it.
        let is_same = |name: &String| {
            have_same_content(&self.folder.join(name), &self.staged(name), &["class.html"])
        };
        if self.touched.iter().all(is_same) {
            self.graded.clear();
            self.cache.save();
            return Ok(None);
        }
        let number = history::numbers(&self.folder).last().map_or(1, |last| last + 1);
        let mut record = Revision::for_this_command(number, changes);
        let mut leaving = Vec::new();
        let mut arriving = Vec::new();
        // The tables are plain files, so they sort first. They are moved out first and moved in
        // last, so that no table is ever next to results that it contradicts.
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
        Journal { number, moves }.commit(&self.folder, |name| self.check_unchanged(name))?;
        self.graded.clear();
        self.cache.save();
        Ok(Some(number))
    }

    /// Adds an entry to `names`, or else the paths `depth` levels below it. So when a term is
    /// corrected, `.previous` gets only the old results of the students who changed.
    fn list(&self, name: String, depth: u32, names: &mut Vec<String>) {
        let old = self.folder.join(&name);
        let new = self.staged(&name);
        if depth == 0 || !old.is_dir() || !new.is_dir() {
            names.push(name);
        } else if !have_same_content(&old, &new, &["class.html"]) {
            for inner in names_in(&old).into_iter().chain(names_in(&new)).collect::<BTreeSet<_>>() {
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
            if names_in(&self.folder) == [GITIGNORE] {
                let _ = remove(&self.folder.join(GITIGNORE));
            }
            let _ = fs::remove_dir(&self.folder); // only if it is empty
        }
    }
}

/// Copies a file or a folder with its files, but without links and special files.
fn copy_tree(from: &Path, to: &Path) -> io::Result<()> {
    if from.is_file() {
        return copy_or_link(from, to);
    }
    fs::create_dir(to)?;
    for entry in WalkDir::new(from).min_depth(1) {
        let entry = entry?;
        let copy = to.join(entry.path().strip_prefix(from).map_err(io::Error::other)?);
        if entry.file_type().is_dir() {
            fs::create_dir(copy)?;
        } else if entry.file_type().is_file() {
            copy_or_link(entry.path(), &copy)?;
        }
    }
    Ok(())
}

/// Pictures are hard-linked, because they are large and are never edited in place.
fn copy_or_link(from: &Path, to: &Path) -> io::Result<()> {
    let is_picture = from.parent().is_some_and(|folder| folder.ends_with(PICTURES));
    if is_picture && fs::hard_link(from, to).is_ok() {
        return Ok(());
    }
    // The original may be write-protected, and the copy must not be.
    io::copy(&mut fs::File::open(from)?, &mut fs::File::create(to)?).map(drop)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_commit_replaces_only_the_decisions_that_it_has_read() {
        for (saved, expected) in [("old", ["new", "new"]), ("edited", ["edited", "old"])] {
            let folder = tempfile::tempdir().expect("a folder");
            let files = [DECISIONS, "a.csv"].map(|name| folder.path().join(name));
            files.iter().for_each(|path| fs::write(path, "old").expect("a file"));
            let done = Transaction::run(folder.path(), &[], |ledger| {
                ledger.write(DECISIONS, b"new")?;
                ledger.write("a.csv", b"new")?;
                fs::write(&files[0], saved).expect("a file");
                ledger.commit(Vec::new())
            });
            assert_eq!(done.is_ok(), saved == "old");
            assert_eq!(files.map(|path| fs::read_to_string(path).expect("a file")), expected);
        }
    }
}
