//! Writes each save of the persister to the disk, before the save returns.

use labapi::SaveObserver;
use parking_lot::Mutex;

use crate::disk::{Disk, DiskStatistics};
use crate::error::Error;

#[derive(Debug)]
pub(super) struct Saves {
    disk: Mutex<Disk>,
    /// A copy, so that `/status` does not wait for a save.
    statistics: Mutex<DiskStatistics>,
}

impl Saves {
    pub(super) fn new(disk: Disk) -> Self {
        Self { disk: Mutex::new(disk), statistics: Mutex::default() }
    }

    pub(super) fn statistics(&self) -> DiskStatistics {
        *self.statistics.lock()
    }
}

impl SaveObserver for Saves {
    /// This waits for the disk. An observer must not wait under the virtual clock, but here it only
    /// makes the save slow.
    fn saved(&self, raft_state: &[u8], snapshot: &[u8]) {
        let mut disk = self.disk.lock();
        if let Err(error) = disk.save(raft_state, Some(snapshot)) {
            // `save` cannot fail. If it returned, Raft would promise something that is not saved.
            std::process::exit(Error::Disk(error).report().into());
        }
        *self.statistics.lock() = disk.statistics;
    }
}
