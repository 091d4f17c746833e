//! Opens a data folder: one process at a time, and only the server that it belongs to.

use std::fs::{self, File, TryLockError};
use std::io;
use std::path::{Path, PathBuf};

use super::error::DiskError;
use super::format::{self, Contents, Owner};
use super::members_file::MembersFile;
use crate::members::{FolderId, Members};

pub(super) const DATA_FILE: &str = "raftlab.data";
/// The lock has a file of its own, because the data file is sometimes replaced.
const LOCK_FILE: &str = "raftlab.lock";

/// Whether `--peers` may differ from the list with which a folder was written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Addresses {
    Same,
    Moved,
}

/// A locked data folder.
#[derive(Debug)]
pub(crate) struct Folder {
    pub(super) path: PathBuf,
    pub(super) owner: Owner,
    /// The values of the last save.
    pub(crate) contents: Contents,
    /// Whether the folder had no data file.
    pub(crate) is_empty: bool,
    pub(crate) members: Members,
    /// Holds the lock. The system releases it when the process ends, even by a kill.
    _lock: File,
}

impl Folder {
    /// Locks and reads the folder of `owner`. Creates the folder if it does not exist.
    pub(crate) fn open(path: &Path, owner: Owner, addresses: Addresses) -> Result<Self, DiskError> {
        let lock = lock(path)?;
        let file = path.join(DATA_FILE);
        let contents = match fs::read(&file) {
            Ok(bytes) => Some(contents_for(owner, addresses, &bytes, file)?),
            // A dangling symlink does not mean a new folder: its disk may not be mounted.
            Err(error) if error.kind() == io::ErrorKind::NotFound && !file.is_symlink() => None,
            Err(source) => return Err(DiskError::Open { path: file, source }),
        };
        let is_empty = contents.is_none();
        // A folder without a data file gets a new ID, even if an old members file is left in it.
        let members = if is_empty { None } else { MembersFile::new(path).read(owner)? };
        let new_members = || Members::new(owner.me as usize, owner.server_count as usize);
        let contents = contents.unwrap_or_default();
        let members = members.unwrap_or_else(new_members);
        Ok(Self { path: path.to_owned(), owner, contents, is_empty, members, _lock: lock })
    }

    /// Records that this folder replaces the one with the ID `lost`.
    pub(crate) fn declare_lost(&mut self, lost: FolderId) -> Result<(), DiskError> {
        if lost == self.members.own {
            return Err(DiskError::NotLost { path: self.path.clone(), id: lost });
        }
        self.members.declare_lost(self.owner.me as usize, lost);
        Ok(())
    }
}

/// The members in the folder of server `me`, without locking it. `None` if it will get a new ID.
pub(crate) fn members_in(
    path: &Path,
    me: u8,
    server_count: u8,
) -> Result<Option<Members>, DiskError> {
    if !path.join(DATA_FILE).exists() {
        return Ok(None);
    }
    let owner = Owner { me: me.into(), server_count: server_count.into(), peers_checksum: 0 };
    MembersFile::new(path).read(owner)
}

fn lock(folder: &Path) -> Result<File, DiskError> {
    let failed = |source| DiskError::Open { path: folder.to_owned(), source };
    if folder.is_file() {
        return Err(failed(io::ErrorKind::NotADirectory.into()));
    }
    fs::create_dir_all(folder).map_err(failed)?;
    let file = File::options().create(true).append(true).read(true).open(folder.join(LOCK_FILE));
    let file = file.map_err(failed)?;
    match file.try_lock() {
        Ok(()) => Ok(file),
        Err(TryLockError::WouldBlock) => Err(DiskError::InUse { path: folder.to_owned() }),
        Err(TryLockError::Error(source)) => Err(failed(source)),
    }
}

fn contents_for(
    expected: Owner,
    addresses: Addresses,
    bytes: &[u8],
    path: PathBuf,
) -> Result<Contents, DiskError> {
    let (found, contents) = match format::read(bytes) {
        Ok(read) => read,
        Err(flaw) => return Err(DiskError::Unreadable { path, flaw }),
    };
    if (found.me, found.server_count) != (expected.me, expected.server_count) {
        return Err(DiskError::OtherServer { path, found, expected });
    }
    if found.peers_checksum != expected.peers_checksum && addresses == Addresses::Same {
        return Err(DiskError::OtherCluster { path });
    }
    Ok(contents)
}
