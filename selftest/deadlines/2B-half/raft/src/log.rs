//! The log (part 2B; in part 2D it no longer begins at index 1).

use serde::{Deserialize, Serialize};

/// One entry of the log. The first index is 1.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entry {
    /// The term of the leader that made it.
    pub term: u64,
    /// The command that the service passed to `start`.
    pub command: Vec<u8>,
}

/// The entries, by their index. Index 0 comes before the first entry, and has term 0.
#[derive(Debug, Default)]
pub(crate) struct Log {
    entries: Vec<Entry>,
}

impl Log {
    pub(crate) fn last_index(&self) -> u64 {
        self.entries.len() as u64
    }

    pub(crate) fn last_term(&self) -> u64 {
        self.entries.last().map_or(0, |entry| entry.term)
    }

    /// `None` if the log does not have this index.
    pub(crate) fn term_at(&self, index: u64) -> Option<u64> {
        if index == 0 {
            return Some(0);
        }
        self.entries.get(self.position(index)).map(|entry| entry.term)
    }

    pub(crate) fn entries_from(&self, index: u64) -> &[Entry] {
        &self.entries[self.position(index)..]
    }

    pub(crate) fn push(&mut self, entry: Entry) {
        self.entries.push(entry);
    }

    /// Stores `entries` after `prev_index`. Deletes only from a conflict on (A2).
    pub(crate) fn merge(&mut self, prev_index: u64, entries: Vec<Entry>) {
        for (index, entry) in (prev_index + 1..).zip(entries) {
            if self.term_at(index) != Some(entry.term) {
                let position = self.position(index);
                self.entries.truncate(position);
                self.entries.push(entry);
            }
        }
    }

    fn position(&self, index: u64) -> usize {
        (index - 1) as usize
    }
}
