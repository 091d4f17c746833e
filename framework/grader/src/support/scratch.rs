//! Temporary folders.
//!
//! A killed command cannot remove its folder, so the next command does. Each folder has a file that
//! its command keeps locked, and the system releases the lock when the process ends.
//!
//! On some shared file systems, a lock is only visible on the machine that holds it. So a folder's
//! name identifies its machine, and other machines leave the folder alone until it is old.

use std::fs::{self, File};
use std::io;
use std::path::Path;
use std::time::Duration;

use tempfile::{Builder, TempDir};

/// The names of all temporary folders begin with this.
pub(crate) const PREFIX: &str = "lab-grader-";
const LOCK: &str = ".in-use";
/// The character that follows the hash of the host name in a folder's name.
const AFTER_MACHINE: char = '@';
/// The age at which another machine's folder counts as abandoned. No command runs this long. A
/// container gets a new host name each time, so its folders would otherwise stay forever.
const FOREIGN_AGE_MAX: Duration = Duration::from_secs(30 * 24 * 3600);

/// A folder that is removed on drop.
#[derive(Debug)]
pub(crate) struct Scratch {
    folder: TempDir,
    _lock: File,
}

impl Scratch {
    /// Makes a folder in `parent`, and removes those that killed commands left there.
    pub(crate) fn new_in(parent: &Path) -> io::Result<Self> {
        let prefix = own_prefix();
        remove_abandoned(parent, &prefix)?;
        loop {
            let folder = Builder::new().prefix(&prefix).tempdir_in(parent)?;
            let lock = File::create(folder.path().join(LOCK));
            // Some systems have no locks. Then abandoned folders stay.
            let _ = lock.as_ref().map(File::lock);
            // Before we held the lock, another command may have removed the folder as abandoned.
            if folder.path().exists() {
                return Ok(Scratch { folder, _lock: lock? });
            }
        }
    }

    pub(crate) fn path(&self) -> &Path {
        self.folder.path()
    }
}

/// The prefix of the names of this machine's folders.
fn own_prefix() -> String {
    let mut name = [0_u8; 256];
    // SAFETY: the buffer has this length. After an error it stays empty, which also works as a
    // name.
    unsafe { libc::gethostname(name.as_mut_ptr().cast(), name.len()) };
    format!("{PREFIX}{:08x}{AFTER_MACHINE}", crc32fast::hash(&name))
}

fn may_be_used_elsewhere(entry: &fs::DirEntry, own_prefix: &str) -> bool {
    let name = entry.file_name().to_string_lossy().into_owned();
    let age = entry.metadata().and_then(|about| about.modified()).map(|time| time.elapsed());
    let is_old = matches!(age, Ok(Ok(age)) if age > FOREIGN_AGE_MAX);
    name.contains(AFTER_MACHINE) && !name.starts_with(own_prefix) && !is_old
}

fn remove_abandoned(parent: &Path, own_prefix: &str) -> io::Result<()> {
    for entry in fs::read_dir(parent)?.flatten() {
        if entry.path().is_symlink()
            || !entry.file_name().as_encoded_bytes().starts_with(PREFIX.as_bytes())
            || may_be_used_elsewhere(&entry, own_prefix)
        {
            continue;
        }
        // The file is missing if a command was killed while it made or removed the folder.
        let path = entry.path().join(LOCK);
        let lock = File::create_new(&path).or_else(|_| File::open(&path));
        let is_free = |lock: &File| lock.try_lock().is_ok();
        if lock.as_ref().is_ok_and(is_free) {
            let _ = fs::remove_dir_all(entry.path()); // another command may be doing it too
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_folder_of_another_machine_stays_until_it_is_old() {
        let parent = tempfile::tempdir().expect("a folder");
        let folder = parent.path().join(format!("{PREFIX}other{AFTER_MACHINE}1"));
        fs::create_dir(&folder).expect("a folder");
        fs::write(folder.join(LOCK), "").expect("a lock that seems free");
        Scratch::new_in(parent.path()).expect("a folder");
        assert!(folder.exists());
        let long_ago = std::time::SystemTime::now() - 2 * FOREIGN_AGE_MAX;
        File::open(&folder).and_then(|it| it.set_modified(long_ago)).expect("a new time");
        Scratch::new_in(parent.path()).expect("a folder");
        assert!(!folder.exists());
    }

    #[test]
    fn only_abandoned_folders_are_removed() {
        let parent = tempfile::tempdir().expect("a folder");
        let used = Scratch::new_in(parent.path()).expect("a folder");
        let abandoned = parent.path().join(own_prefix() + "of-a-killed-command");
        let foreign = parent.path().join("foreign");
        for folder in [&abandoned, &foreign] {
            fs::create_dir(folder).expect("a folder");
            fs::write(folder.join("battery"), "").expect("a file");
        }
        let next = Scratch::new_in(parent.path()).expect("a folder");
        assert!(used.path().exists() && next.path().exists() && foreign.exists());
        assert!(!abandoned.exists());
        drop((used, next));
        assert_eq!(
            fs::read_dir(parent.path()).expect("a folder").count(),
            1,
            "only the foreign one"
        );
    }
}
