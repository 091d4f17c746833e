//! Snapshots (part 4B). Rule M9.

use labapi::Raft as _;

use crate::server::Server;
use crate::store::Store;

impl Store {
    /// The state in a snapshot. Empty bytes mean that there is no snapshot yet.
    pub(crate) fn from_snapshot(snapshot: &[u8]) -> Self {
        if snapshot.is_empty() {
            return Self::default();
        }
        labgob::from_bytes(snapshot).expect("a snapshot holds a store")
    }
}

impl Server {
    /// Takes a snapshot if the log has reached its limit. `index` is the entry just applied.
    pub(crate) fn snapshot_if_due(&self, index: u64) {
        if self.snapshot_above.is_some_and(|limit| self.persister.raft_state_bytes() >= limit) {
            let data = labgob::to_bytes(&self.state.lock().store).expect("a store can be encoded");
            self.raft.snapshot(index, data);
        }
    }
}
