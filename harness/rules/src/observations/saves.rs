//! The saves of each server.

use labapi::SaveChange;

/// The saves of a server, and its last snapshot.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct SavedState {
    /// The number of saves that changed something. A save of the same state keeps no promise.
    pub(crate) count: u64,
    /// The number of those that changed the snapshot.
    pub(crate) snapshot_count: u64,
    pub(crate) snapshot_bytes: usize,
    /// The last index of the snapshot, if the service has named it; else 0.
    pub(crate) snapshot_index: u64,
}

impl SavedState {
    pub(crate) fn note(&mut self, change: SaveChange) {
        self.count += 1;
        self.snapshot_count += u64::from(change == SaveChange::Snapshot);
    }
}
