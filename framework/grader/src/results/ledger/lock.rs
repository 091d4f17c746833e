//! Lets one command at a time use a folder of results. The system releases the lock of a process that
//! is killed.

use std::fs::{self, File, TryLockError};
use std::io;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::time::Duration;

use super::journal;
use crate::error::GradeError;
use crate::support::interrupt::interrupted;
use crate::support::print::remark;

const FILE: &str = ".lock";

pub(crate) struct Lock {
    path: PathBuf,
    _file: File,
}

impl Lock {
    /// Locks the folders that a command reads and the one that it writes, and waits if necessary.
    /// Also completes any commit that was killed in them.
    pub(crate) fn all(read: &[PathBuf], written: Option<&Path>) -> Result<Vec<Self>, GradeError> {
        let place = |folder: &Path| folder.canonicalize().unwrap_or_else(|_| folder.to_owned());
        let is_apart =
            |folder: &&Path| written.is_none_or(|it| !place(folder).starts_with(place(it)));
        let mut folders: Vec<&Path> =
            read.iter().map(PathBuf::as_path).filter(is_apart).chain(written).collect();
        // All commands lock in the same order, so they cannot deadlock.
        folders.sort_by_key(|folder| place(folder));
        folders.dedup_by_key(|folder| place(folder));
        let mut locks = Vec::new();
        for folder in folders {
            let is_written = Some(folder) == written;
            match Lock::wait_for(folder, is_written) {
                Ok(lock) => locks.push(lock),
                Err(error) if is_written || interrupted() => {
                    return Err(GradeError::not_written(folder)(error));
                }
                Err(_) => {} // results can be read in a folder that nobody can write to
            }
            journal::complete(folder)?;
        }
        Ok(locks)
    }

    /// Completes a commit that was killed. If there is none, this takes no lock, so it does not
    /// wait for a command that is still grading.
    pub(crate) fn settle(folder: &Path) -> Result<(), GradeError> {
        if journal::is_open(folder) {
            Lock::all(&[folder.to_owned()], None)?;
        }
        Ok(())
    }

    fn wait_for(folder: &Path, is_written: bool) -> io::Result<Self> {
        let path = folder.join(FILE);
        let mut has_waited = false;
        while !interrupted() {
            if is_written {
                fs::create_dir_all(folder)?;
            }
            let file = match File::options().create(true).append(true).open(&path) {
                // Another command has just removed the empty folder.
                Err(error) if is_written && error.kind() == io::ErrorKind::NotFound => continue,
                other => other?,
            };
            match file.try_lock() {
                // The previous holder has unlinked the file that was just locked. Other commands
                // would lock a new file, so try again.
                Ok(())
                    if fs::metadata(&path).ok().map(|it| it.ino())
                        != Some(file.metadata()?.ino()) => {}
                Ok(()) => return Ok(Lock { path, _file: file }),
                Err(TryLockError::WouldBlock) => {
                    if !std::mem::replace(&mut has_waited, true) {
                        remark!("wait    for another command that uses `{}`", folder.display());
                    }
                    std::thread::sleep(Duration::from_millis(50));
                }
                Err(TryLockError::Error(error)) => {
                    let folder = folder.display();
                    remark!(
                        "warning `{folder}` cannot be locked: {error}; run one command at a time"
                    );
                    return Ok(Lock { path, _file: file });
                }
            }
        }
        Err(io::ErrorKind::Interrupted.into())
    }
}

impl Drop for Lock {
    fn drop(&mut self) {
        let _ = fs::remove_file(&self.path); // the file alone locks nothing
    }
}
