//! The membership after each applied entry.
//!
//! openraft knows only its latest memberships. The service lags behind, and needs earlier ones for
//! `voters_at` and for its snapshots (rule J4).

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard};

use labapi::extensions::Voters;

use crate::types::StoredMembership;

#[derive(Clone, Default)]
pub(crate) struct Members {
    /// Each membership, by the index from which it holds.
    history: Arc<Mutex<BTreeMap<u64, StoredMembership>>>,
}

impl Members {
    /// The entry or the snapshot at `index` has brought `membership`.
    pub(crate) fn record(&self, index: u64, membership: StoredMembership) {
        self.history().insert(index, membership);
    }

    /// The membership after the applied entry or snapshot at `index`.
    pub(crate) fn at(&self, index: u64) -> Option<StoredMembership> {
        self.history().range(..=index).next_back().map(|(_, membership)| membership.clone())
    }

    pub(crate) fn voters_at(&self, index: u64) -> Option<Voters> {
        let stored = self.at(index)?;
        let sets = stored.membership().get_joint_config().iter();
        Some(Voters { sets: sets.map(|ids| ids.iter().map(|&id| id as usize).collect()).collect() })
    }

    /// Forgets the memberships that have ended at `index` or earlier.
    pub(crate) fn forget_before(&self, index: u64) {
        let mut history = self.history();
        if let Some((&first_kept, _)) = history.range(..=index).next_back() {
            *history = history.split_off(&first_kept);
        }
    }

    fn history(&self) -> MutexGuard<'_, BTreeMap<u64, StoredMembership>> {
        self.history.lock().expect("nothing panics under this lock")
    }
}

/// The library's IDs of these servers.
pub(crate) fn ids_of(servers: &BTreeSet<usize>) -> BTreeSet<u64> {
    servers.iter().map(|&server| server as u64).collect()
}
