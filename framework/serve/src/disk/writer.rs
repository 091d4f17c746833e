//! Makes saves durable. Most saves write a few blocks, and wait for the disk once.

use std::fs::{self, File};
use std::io::{self, Seek, SeekFrom, Write};
use std::time::{Duration, Instant};

use serde::{Deserialize, Serialize};

use super::error::DiskError;
use super::folder::{DATA_FILE, Folder};
use super::format::{self, BLOCK_BYTES, Save, SealedBlock};
use super::members_file::MembersFile;
use super::sync::{sync_file, sync_folder};
use super::tail::Tail;

/// The next data file has this name until it is complete.
pub(super) const NEW_FILE: &str = "raftlab.data.new";
/// One MiB of spare blocks. Their zeros are really written, so a later save changes no file system
/// metadata.
pub(super) const SPARE_BLOCKS: usize = 2048;
/// The most blocks in one system call.
const BATCH_BLOCKS: usize = 512;

/// The work of a disk since its server started.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub(crate) struct DiskStatistics {
    /// The number of writes, each followed by a sync.
    syncs: u64,
    /// The total time of these writes.
    save_micros: u64,
    /// The part of that time spent in the operating system's write and sync calls.
    write_micros: u64,
    written_bytes: u64,
}

/// A data folder that is open for saves.
#[derive(Debug)]
pub(crate) struct Disk {
    folder: Folder,
    file: DataFile,
    pub(crate) statistics: DiskStatistics,
}

/// The data file. Its position is at the first spare block.
#[derive(Debug)]
struct DataFile {
    file: File,
    block_count: usize,
    used_blocks: usize,
    last_save: u32,
}

impl Disk {
    /// Rewrites the data file with the folder's contents, which removes the remains of an
    /// interrupted save. It also makes the last save durable: a killed process may have left it
    /// only in the page cache.
    pub(crate) fn new(folder: Folder) -> Result<Self, DiskError> {
        // Write the ID of a new folder first. Otherwise a crash could leave an old ID next to a
        // new, empty data file.
        MembersFile::new(&folder.path).write(&folder.members)?;
        let create = || {
            let (file, _) = DataFile::create(&folder)?;
            // The folder itself may be new, so sync its parent. That may fail, because the parent
            // need not be readable.
            let _ = sync_folder(&folder.path.join(".."));
            Ok(file)
        };
        let file = create().map_err(|source| not_written(&folder, source))?;
        Ok(Self { folder, file, statistics: DiskStatistics::default() })
    }

    /// Replaces both values at once, and returns when they are on the disk. `None` keeps the
    /// snapshot. After an error the file has the old values or the new ones, and the caller must not
    /// save again.
    pub(crate) fn save(
        &mut self,
        raft_state: &Tail,
        snapshot: Option<&[u8]>,
    ) -> Result<(), DiskError> {
        let began = Instant::now();
        let save = Save::from_tail(&self.folder.contents, raft_state, snapshot);
        if !save.changes(&self.folder.contents) {
            return Ok(());
        }
        save.apply(&mut self.folder.contents);
        let writing = self.write(&save).map_err(|source| not_written(&self.folder, source))?;
        self.statistics.syncs += 1;
        self.statistics.save_micros += began.elapsed().as_micros() as u64;
        self.statistics.write_micros += writing.as_micros() as u64;
        Ok(())
    }

    /// Appends the save to the file, or replaces the file if it is full. Returns the time spent in
    /// system calls.
    fn write(&mut self, save: &Save<'_>) -> io::Result<Duration> {
        let blocks = save.encode(self.file.last_save + 1, self.file.used_blocks);
        let block_count = blocks.len();
        let used_blocks = self.file.used_blocks + block_count;
        if self.file.block_count < used_blocks {
            let (file, writing) = DataFile::create(&self.folder)?;
            self.statistics.written_bytes += (file.block_count * BLOCK_BYTES) as u64;
            self.file = file;
            return Ok(writing);
        }
        let writing = write_durably(&self.file.file, blocks)?;
        self.file.used_blocks = used_blocks;
        self.file.last_save += 1;
        self.statistics.written_bytes += (block_count * BLOCK_BYTES) as u64;
        Ok(writing)
    }
}

impl DataFile {
    /// Replaces the folder's file atomically. Also returns the time spent in system calls.
    fn create(folder: &Folder) -> io::Result<(Self, Duration)> {
        let (blocks, used_blocks) = format::new_file(folder.owner, &folder.contents, SPARE_BLOCKS);
        // The name is fixed, so killed processes leave at most one such file.
        let _ = fs::remove_file(folder.path.join(NEW_FILE));
        let mut builder = tempfile::Builder::new();
        let new = builder.prefix(NEW_FILE).rand_bytes(0).tempfile_in(&folder.path)?;
        let writing = write_durably(new.as_file(), blocks)?;
        let began = Instant::now();
        let mut file = new.persist(folder.path.join(DATA_FILE))?;
        sync_folder(&folder.path)?;
        let block_count = file.stream_position()? as usize / BLOCK_BYTES;
        file.seek(SeekFrom::Start((used_blocks * BLOCK_BYTES) as u64))?;
        Ok((Self { file, block_count, used_blocks, last_save: 1 }, writing + began.elapsed()))
    }
}

/// Writes `blocks` at the position of `file`, and waits for the disk. Returns the time spent in system
/// calls.
fn write_durably(
    mut file: &File,
    mut blocks: impl Iterator<Item = SealedBlock>,
) -> io::Result<Duration> {
    let mut writing = Duration::ZERO;
    loop {
        let batch: Vec<SealedBlock> = blocks.by_ref().take(BATCH_BLOCKS).collect();
        let began = Instant::now();
        if batch.is_empty() {
            sync_file(file)?;
            return Ok(writing + began.elapsed());
        }
        file.write_all(batch.as_flattened())?;
        writing += began.elapsed();
    }
}

fn not_written(folder: &Folder, source: io::Error) -> DiskError {
    DiskError::Write { path: folder.path.join(DATA_FILE), source }
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use super::*;
    use crate::disk::{Addresses, Owner};

    /// A killed process leaves its writes in the page cache, so no other test would notice a
    /// missing sync.
    #[test]
    fn a_save_fails_if_the_disk_does_not_confirm_it() {
        let folder = tempfile::tempdir().expect("a folder");
        let owner = Owner { me: 0, server_count: 1, peers_checksum: 0 };
        let opened = Folder::open(folder.path(), owner, Addresses::Same).expect("a new folder");
        let mut disk = Disk::new(opened).expect("a disk");
        disk.save(&Tail::whole(b"first"), None).expect("a real disk confirms it");
        // Linux accepts each write to this file, and refuses `fdatasync`.
        disk.file.file = File::options().write(true).open("/dev/null").expect("the null device");
        let saved = disk.save(&Tail::whole(b"second"), None);
        assert!(matches!(saved, Err(DiskError::Write { .. })), "{saved:?}");
    }
}
