//! The state that survives a crash: Figure 2, "Persistent state on all servers", and the snapshot.
//!
//! There are two copies. The copy in `State` has the server's decisions, and the writer's copy has
//! what is on disk. Both get the same changes in the same order.

use labapi::Persister;
use labrt::sync::Arc;
use serde::{Deserialize, Serialize};

use crate::log::{Entry, Log};

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Stable {
    pub(crate) term: u64,
    /// The candidate that has this server's vote in `term`.
    pub(crate) voted_for: Option<usize>,
    pub(crate) log: Log,
    /// The service's snapshot of the entries up to the log's base. The persister saves it
    /// separately.
    #[serde(skip)]
    pub(crate) snapshot: Arc<Vec<u8>>,
}

/// One change to the state that survives a crash.
#[derive(Clone, Debug)]
pub(crate) enum Change {
    /// Another term, or a vote in this one.
    Vote { term: u64, voted_for: Option<usize> },
    /// These entries follow that index, in place of any others.
    Entries { after: u64, entries: Vec<Entry> },
    /// A snapshot replaces the log up to that index.
    Snapshot { index: u64, term: u64, data: Arc<Vec<u8>> },
}

impl Stable {
    pub(crate) fn apply(&mut self, change: Change) {
        match change {
            Change::Vote { term, voted_for } => {
                assert!(term >= self.term, "E3: the term fell from {} to {term}", self.term);
                self.term = term;
                self.voted_for = voted_for;
            }
            Change::Entries { after, entries } => self.log.replace_after(after, entries),
            Change::Snapshot { index, term, data } => {
                self.log.begin_after(index, term);
                self.snapshot = data;
            }
        }
    }

    /// Log and snapshot belong together, so one call saves both (N2). The persister writes
    /// everything each time, so it is cheaper to save several changes at once.
    pub(crate) fn save(&self, persister: &Persister) {
        let mut encoder = labgob::Encoder::new();
        encoder.encode(self).expect("P3: the state can be encoded");
        persister.save(&encoder.finish(), &self.snapshot);
    }

    /// Restores the saved state. Without one, the server begins with an empty state (P2).
    pub(crate) fn restore(persister: &Persister) -> Self {
        let bytes = persister.raft_state();
        if bytes.is_empty() {
            return Self::default();
        }
        let mut decoder = labgob::Decoder::new(&bytes);
        let stable: Self = decoder.decode().expect("P3: the saved state can be read");
        decoder.finish().expect("P3: there is nothing after the state");
        Self { snapshot: Arc::new(persister.snapshot()), ..stable }
    }
}
