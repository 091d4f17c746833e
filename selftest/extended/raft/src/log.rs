//! The log: the entries after the last snapshot (parts 2B, 2D).
//!
//! Rules N1 (a snapshot replaces the entries that it covers, later entries stay) and N7 (the
//! snapshot's index and term count as the entry before the log).

use serde::{Deserialize, Serialize};

/// One entry of the log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entry {
    /// The term of the leader that made it.
    pub term: u64,
    /// The command that the service passed to `start`.
    pub command: Vec<u8>,
}

/// Identifies an entry: two entries with the same index and term are the same entry.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct EntryId {
    /// Its place in the log. The first is 1.
    pub index: u64,
    /// The term of the leader that made it.
    pub term: u64,
}

/// The entries after `base`. A snapshot replaces the entries up to and including `base`.
///
/// The log of a new server begins after index 0, which has term 0 on every server. So every entry
/// has a previous one, and the first entry is no special case.
///
/// ```text
///   base.index              last_index
///       |  base.index + 1 ...  |
///   ====+----+----+----+----+--+
///  snapshot    entries
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Log {
    base: EntryId,
    entries: Vec<Entry>,
}

impl Log {
    /// A log of the entries that follow `base`.
    pub(crate) fn new(base: EntryId, entries: Vec<Entry>) -> Self {
        Self { base, entries }
    }

    /// The last entry that the snapshot covers; index 0 if there is no snapshot.
    pub(crate) fn base(&self) -> EntryId {
        self.base
    }

    /// The entries after the base, in order.
    pub(crate) fn entries(&self) -> &[Entry] {
        &self.entries
    }

    /// The last entry, or the base if no entry follows it (N7).
    pub(crate) fn last(&self) -> EntryId {
        let term = self.entries.last().map_or(self.base.term, |entry| entry.term);
        EntryId { index: self.last_index(), term }
    }

    /// The index of the last entry, or of the base if no entry follows it.
    pub(crate) fn last_index(&self) -> u64 {
        self.base.index + self.entries.len() as u64
    }

    /// The term of the entry at `index`, which must be the base (N7) or come after it.
    pub(crate) fn term_at(&self, index: u64) -> u64 {
        if index == self.base.index { self.base.term } else { self.entry(index).term }
    }

    /// The entry at `index`, which must come after the base.
    pub(crate) fn entry(&self, index: u64) -> &Entry {
        &self.entries[self.offset(index)]
    }

    /// At most `count_max` entries, beginning with the one at `index`.
    pub(crate) fn slice(&self, index: u64, count_max: u64) -> Vec<Entry> {
        let begin = self.offset(index);
        let end = self.entries.len().min(begin + count_max as usize);
        self.entries[begin..end].to_vec()
    }

    /// The index of the first entry in the log with the same term as the one at `index` (B2).
    pub(crate) fn first_index_of_term_at(&self, index: u64) -> u64 {
        let term = self.term_at(index);
        let before = &self.entries[..self.offset(index)];
        let others = before.iter().rposition(|entry| entry.term != term).map_or(0, |at| at + 1);
        self.base.index + 1 + others as u64
    }

    /// The index of the last entry of `term`. It can be the base (B3, N7).
    pub(crate) fn last_index_of_term(&self, term: u64) -> Option<u64> {
        // Terms rise along the log.
        let count = self.entries.partition_point(|entry| entry.term <= term);
        let index = self.base.index + count as u64;
        (self.term_at(index) == term).then_some(index)
    }

    /// Adds an entry at the end, and returns its index.
    pub(crate) fn append(&mut self, entry: Entry) -> u64 {
        self.entries.push(entry);
        self.last_index()
    }

    /// Drops the entry at `index` and all later ones.
    pub(crate) fn truncate_from(&mut self, index: u64) {
        let offset = self.offset(index);
        self.entries.truncate(offset);
    }

    /// Drops all entries up to and including `base`, because a snapshot covers them. If the log has
    /// exactly that entry, later entries stay. Otherwise the whole log belongs to another history
    /// and is dropped. Paper §7. Rules N1, N5.
    pub(crate) fn compact_to(&mut self, base: EntryId) {
        assert!(self.base.index < base.index, "N9: the log is compacted to {base:?} already");
        if base.index <= self.last_index() && self.term_at(base.index) == base.term {
            self.entries.drain(..=self.offset(base.index));
        } else {
            self.entries.clear();
        }
        self.base = base;
    }

    /// The position in `entries` of the entry at `index`.
    fn offset(&self, index: u64) -> usize {
        assert!(
            self.base.index < index,
            "N7: no entry {index} in a log that begins after {}: a snapshot covers it",
            self.base.index
        );
        (index - self.base.index - 1) as usize
    }
}
