//! The log. A snapshot may have replaced its beginning, so an index is not a position in a `Vec`.

use serde::{Deserialize, Serialize};

/// One entry of the log. The first index is 1.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entry {
    /// The term of the leader that created the entry.
    pub term: u64,
    /// The command that the service passed to `start`.
    pub command: Vec<u8>,
}

/// The entries after the snapshot. Before the first snapshot, the log begins after index 0 with
/// term 0.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct Log {
    /// Index of the last entry that the snapshot covers.
    snapshot_index: u64,
    /// Term of that entry. Messages still refer to it when the entry is gone.
    snapshot_term: u64,
    /// `entries[0]` has the index `snapshot_index + 1`.
    entries: Vec<Entry>,
}

impl Log {
    pub(crate) fn snapshot_index(&self) -> u64 {
        self.snapshot_index
    }

    pub(crate) fn snapshot_term(&self) -> u64 {
        self.snapshot_term
    }

    pub(crate) fn last_index(&self) -> u64 {
        self.snapshot_index + self.entries.len() as u64
    }

    pub(crate) fn last_term(&self) -> u64 {
        self.entries.last().map_or(self.snapshot_term, |entry| entry.term)
    }

    /// The position of `index` in `entries`. The entry must not be covered by the snapshot.
    fn position(&self, index: u64) -> usize {
        assert!(index > self.snapshot_index, "N7: entry {index} is gone");
        (index - self.snapshot_index - 1) as usize
    }

    /// The term at `index`. `None` before the snapshot's last entry, and after the end of the log.
    pub(crate) fn term_at(&self, index: u64) -> Option<u64> {
        if index == self.snapshot_index {
            return Some(self.snapshot_term);
        }
        if index < self.snapshot_index {
            return None;
        }
        self.entries.get(self.position(index)).map(|entry| entry.term)
    }

    pub(crate) fn entry(&self, index: u64) -> &Entry {
        &self.entries[self.position(index)]
    }

    /// Copies of all entries from `index` on.
    pub(crate) fn entries_from(&self, index: u64) -> Vec<Entry> {
        self.entries[self.position(index)..].to_vec()
    }

    pub(crate) fn append(&mut self, entry: Entry) {
        self.entries.push(entry);
    }

    /// Whether this log agrees with a leader's log up to `index`, where the leader has `term`.
    ///
    /// A snapshot covers only committed entries, and every later leader has those. So there is
    /// nothing to compare before its end.
    pub(crate) fn agrees_at(&self, index: u64, term: u64) -> bool {
        index < self.snapshot_index || self.term_at(index) == Some(term)
    }

    /// Steps 3 and 4 of AppendEntries: takes over the entries that follow `prev_index`. Returns
    /// whether the log has changed.
    pub(crate) fn merge(&mut self, prev_index: u64, entries: Vec<Entry>) -> bool {
        let mut changed = false;
        for (index, entry) in (prev_index + 1..).zip(entries) {
            // The request may be old, and shorter than this log by now. So nothing is deleted
            // before an entry really conflicts.
            if self.agrees_at(index, entry.term) {
                continue;
            }
            let position = self.position(index);
            self.entries.truncate(position);
            self.entries.push(entry);
            changed = true;
        }
        changed
    }

    /// The first index of the term that the entry at `index` has, as far as the log goes back.
    pub(crate) fn first_index_of_term_at(&self, index: u64) -> u64 {
        let term = self.term_at(index);
        let mut first = index;
        while first > self.snapshot_index + 1 && self.term_at(first - 1) == term {
            first -= 1;
        }
        first
    }

    /// The last index before `end` that has `term`.
    pub(crate) fn last_index_of_term(&self, term: u64, end: u64) -> Option<u64> {
        (self.snapshot_index..end).rev().find(|&index| self.term_at(index) == Some(term))
    }

    /// A snapshot now covers everything up to `index`, where the entry has `term`.
    ///
    /// The entries after it stay, if they continue the snapshot: this server may have acknowledged
    /// them. Otherwise the whole log is wrong.
    pub(crate) fn begin_after(&mut self, index: u64, term: u64) {
        if self.term_at(index) == Some(term) {
            self.entries.drain(..(index - self.snapshot_index) as usize);
        } else {
            self.entries.clear();
        }
        self.snapshot_index = index;
        self.snapshot_term = term;
    }
}
