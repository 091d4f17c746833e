//! A write-ahead journal that makes several renames atomic.
//!
//! The list of moves is written first, and that is the commit point: if the process is killed
//! afterwards, the next command does the missing moves. A rename needs no disk space for content.
//!
//! To survive a power failure, three things are synced in this order: the new files, the list, and
//! the moves.

use std::collections::BTreeSet;
use std::fs;
use std::io;
use std::path::Path;

use serde::{Deserialize, Serialize};

use super::{NEW, history, stored};
use crate::error::GradeError;
use crate::support::files::write_bytes;
use crate::support::print::remark;
use crate::support::sync::{sync, walk};

const FILE: &str = ".journal.json";

#[derive(Debug, Serialize, Deserialize)]
pub(super) struct Journal {
    /// The number of the command.
    pub(super) number: u32,
    /// The source and target of each move, relative to the folder. Each target is free by the time
    /// of its move.
    pub(super) moves: Vec<(String, String)>,
}

pub(super) fn is_open(folder: &Path) -> bool {
    folder.join(FILE).exists()
}

/// Finishes the moves of a killed command, and prints the changes that it could not print.
pub(super) fn complete(folder: &Path) -> Result<(), GradeError> {
    if fs::read(folder.join(FILE)).is_ok_and(|bytes| bytes.iter().all(|byte| *byte == 0)) {
        return give_up(folder);
    }
    let Some(journal) = stored::read::<Journal>(&folder.join(FILE))? else { return Ok(()) };
    journal
        .moves
        .iter()
        .try_for_each(|it| step(folder, it))
        .and_then(|()| journal.sync_folders(folder, &mut sync))
        .map_err(|source| half_done(folder, source))?;
    close(folder)?;
    let record = history::record(folder, journal.number)?;
    remark!(
        "note    command {} was killed while it wrote `{}`; it is complete now",
        record.number,
        folder.display()
    );
    record.changes.iter().for_each(|change| remark!("changed {change}"));
    Ok(())
}

/// Discards an empty journal, with a warning. Release 0.6.0 does not sync its journal, so a power
/// failure can leave it empty.
fn give_up(folder: &Path) -> Result<(), GradeError> {
    close(folder)?;
    remark!(
        "warning the machine lost power while a command wrote `{}`, and that command may be half \
         done\nrun     that command again. `{}/.previous` has each file that it has replaced",
        folder.display(),
        folder.display()
    );
    Ok(())
}

impl Journal {
    /// Does all moves, or none. `check` gets the source of each move just before it, and can still
    /// refuse the commit.
    pub(super) fn commit(
        &self,
        folder: &Path,
        check: impl Fn(&str) -> Result<(), GradeError>,
    ) -> Result<(), GradeError> {
        self.commit_with(folder, check, &mut sync)
    }

    fn commit_with(
        &self,
        folder: &Path,
        check: impl Fn(&str) -> Result<(), GradeError>,
        sync: &mut impl FnMut(&Path) -> io::Result<()>,
    ) -> Result<(), GradeError> {
        let mut staged = self.moves.iter().filter(|(from, _)| Path::new(from).starts_with(NEW));
        staged
            .try_for_each(|(from, _)| walk(&folder.join(from), sync))
            .and_then(|()| self.sync_folders(folder, sync))
            .map_err(GradeError::not_written(folder))?;
        write_bytes(&stored::bytes(self), &folder.join(FILE))?;
        sync(folder).map_err(|source| half_done(folder, source))?;
        for (done_count, next) in self.moves.iter().enumerate() {
            let moved =
                || step(folder, next).map_err(GradeError::not_written(folder.join(&next.1)));
            let Err(error) = check(&next.0).and_then(|()| moved()) else { continue };
            for (from, to) in self.moves[..done_count].iter().rev() {
                fs::rename(folder.join(to), folder.join(from))
                    .map_err(|it| half_done(folder, it))?;
            }
            close(folder)?;
            return Err(error);
        }
        self.sync_folders(folder, sync).map_err(|source| half_done(folder, source))?;
        close(folder)
    }

    /// Syncs every folder above a source or a target, so that the directory entries are durable.
    fn sync_folders(
        &self,
        folder: &Path,
        sync: &mut impl FnMut(&Path) -> io::Result<()>,
    ) -> io::Result<()> {
        let ends = self.moves.iter().flat_map(|(from, to)| [from, to]);
        let above: BTreeSet<_> = ends.flat_map(|end| Path::new(end).ancestors().skip(1)).collect();
        let paths = above.into_iter().map(|name| folder.join(name));
        paths.filter(|path| path.is_dir()).try_for_each(|path| sync(&path))
    }
}

/// Does a move, unless it is done already, which shows in an existing target or a missing source.
fn step(folder: &Path, (from, to): &(String, String)) -> io::Result<()> {
    let from = folder.join(from);
    let to = folder.join(to);
    if to.symlink_metadata().is_ok() || from.symlink_metadata().is_err() {
        return Ok(());
    }
    fs::create_dir_all(to.parent().unwrap_or(folder))?;
    fs::rename(from, to)
}

fn close(folder: &Path) -> Result<(), GradeError> {
    fs::remove_file(folder.join(FILE)).map_err(|source| half_done(folder, source))
}

fn half_done(folder: &Path, source: io::Error) -> GradeError {
    let means = "the folder is half written, and the next command completes it first";
    GradeError::NotCommitted { path: folder.to_owned(), source, means }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A folder in which `a` is replaced, `b` leaves, and `c` is new.
    fn prepared() -> (tempfile::TempDir, Journal) {
        let folder = tempfile::tempdir().expect("a folder");
        fs::create_dir(folder.path().join(NEW)).expect("a folder");
        for (name, text) in [("a", "old"), ("b", "old"), (".new/a", "new"), (".new/c", "new")] {
            fs::write(folder.path().join(name), text).expect("a file");
        }
        let moves = [("a", "old/a"), ("b", "old/b"), (".new/a", "a"), (".new/c", "c")];
        let moves = moves.map(|(from, to)| (from.to_owned(), to.to_owned())).into();
        (folder, Journal { number: 1, moves })
    }

    fn texts(folder: &Path) -> [String; 4] {
        ["a", "b", "c", "old/a"]
            .map(|name| fs::read_to_string(folder.join(name)).unwrap_or_default())
    }

    #[test]
    fn a_commit_that_is_killed_after_any_move_is_completed() {
        for done_count in 0..=4 {
            let (folder, journal) = prepared();
            let folder = folder.path();
            fs::write(folder.join(FILE), stored::bytes(&journal)).expect("a journal");
            journal.moves[..done_count].iter().for_each(|it| step(folder, it).expect("a move"));
            complete(folder).expect("the rest");
            assert_eq!(texts(folder), ["new", "", "new", "old"], "after {done_count} moves");
            assert!(!is_open(folder));
        }
    }

    #[test]
    fn the_new_files_reach_the_disk_before_the_list_and_the_list_before_the_moves() {
        let (folder, journal) = prepared();
        let folder = folder.path();
        // Each path that is synced, whether the list exists then, and whether the moves are done.
        let mut synced = Vec::new();
        let mut note = |path: &Path| {
            synced.push((path.to_owned(), is_open(folder), folder.join("c").exists()));
            Ok(())
        };
        journal.commit_with(folder, |_| Ok(()), &mut note).expect("a commit");
        let before_list = [".new/a", ".new/c", ".new"].map(|name| (name, false, false));
        let after_moves = ["", "old", ".new"].map(|name| (name, true, true));
        for (name, is_listed, is_moved) in
            [&before_list[..], &[("", true, false)], &after_moves].concat()
        {
            assert!(
                synced.contains(&(folder.join(name), is_listed, is_moved)),
                "{name}: {synced:?}"
            );
        }
    }

    #[test]
    fn a_move_that_fails_takes_back_the_earlier_ones() {
        let (folder, mut journal) = prepared();
        journal.moves[3].1 = "a/below a file".to_owned();
        assert!(matches!(
            journal.commit(folder.path(), |_| Ok(())),
            Err(GradeError::NotWritten { .. })
        ));
        assert_eq!(texts(folder.path()), ["old", "old", "", ""]);
        assert!(!is_open(folder.path()));
    }
}
