//! Counts the saves of a server, so that the checks can tell whether it saved before it replied.

use labapi::SaveChange;

/// The saves of a server, and its last snapshot.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct SavedState {
    /// The number of saves that changed something. Saving the same state again persists nothing
    /// new.
    pub(crate) count: u64,
    /// The number of saves that changed the snapshot.
    pub(crate) snapshot_count: u64,
    pub(crate) snapshot_bytes: usize,
    /// The last index of the snapshot, if the service has reported it; else 0.
    pub(crate) snapshot_index: u64,
}

impl SavedState {
    pub(crate) fn record(&mut self, change: SaveChange) {
        self.count += 1;
        self.snapshot_count += u64::from(change == SaveChange::Snapshot);
    }
}
