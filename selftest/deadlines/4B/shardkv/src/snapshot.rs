//! Snapshots (part 4B): all replicated state, with the pending moves. Rule M9.

use crate::store::Store;

impl Store {
    pub(crate) fn to_snapshot(&self) -> Vec<u8> {
        labgob::to_bytes(self).expect("the store can be encoded")
    }

    /// An empty snapshot means that there is none yet.
    pub(crate) fn from_snapshot(data: &[u8]) -> Self {
        if data.is_empty() {
            return Self::default();
        }
        labgob::from_bytes(data).expect("a snapshot holds a store")
    }
}
