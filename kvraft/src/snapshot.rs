//! Snapshots of the service (part 3B). Rules K3, K8, L7.

use labapi::Raft as _;

use crate::server::Server;
use crate::store::Store;

/// Spaces out snapshots while messages are queued: between two, the server applies one command per
/// this many bytes of saved state. Each snapshot also saves all entries that are not applied yet,
/// so a server that took one after every command would never catch up.
const BYTES_PER_COMMAND: u64 = 1000;

impl Server {
    /// Takes a snapshot if the saved Raft state has reached its limit (K8).
    ///
    /// `index` is the index of the last applied command. The apply loop calls this between two
    /// commands, and no other thread writes the store. So the store matches `index` exactly.
    pub(crate) fn snapshot_if_due(&self, index: u64, waiting_count: usize) {
        let saved_bytes = self.persister.raft_state_bytes();
        if self.snapshot_above.is_none_or(|above| saved_bytes < above) {
            return;
        }
        let mut state = self.state.lock();
        // Never defer after the last message, or a log of large commands would never shrink.
        let is_early = index < state.snapshot_index + saved_bytes as u64 / BYTES_PER_COMMAND;
        if is_early && waiting_count > 0 {
            return;
        }
        state.snapshot_index = index;
        let data = labgob::to_bytes(&state.store).expect("a store can be encoded");
        drop(state); // L7: Raft takes its own lock next, and ours is no longer needed
        self.raft.snapshot(index, data);
    }

    /// Replaces the store with the contents of a snapshot (K8): the map, and the last write of each
    /// client (K3).
    pub(crate) fn restore(&self, data: &[u8]) {
        self.state.lock().store = decode(data);
    }
}

/// Decodes the store from a snapshot. Without a snapshot, the store is empty (K8).
pub(crate) fn decode(data: &[u8]) -> Store {
    match data {
        [] => Store::default(),
        data => labgob::from_bytes(data).expect("K8: what `snapshot_if_due` has encoded"),
    }
}
