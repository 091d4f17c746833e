//! The log: the entries after the last snapshot (parts 2B, 2D, 5C).
//!
//! Rules N1 (a snapshot replaces the entries that it covers, later entries stay) and N7 (the
//! snapshot's index and term count as the entry before the log). The log also knows the voters at each
//! index, so they follow each of its changes (J3, J4).

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::configuration::Configuration;

/// One entry of the log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entry {
    /// The term of the leader that made it.
    pub term: u64,
    /// The command that the service passed to `start`.
    pub command: Vec<u8>,
    /// The new voters, if this entry is a configuration change. Its command is then empty (J3).
    pub voters: Option<Configuration>,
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
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Log {
    base: EntryId,
    entries: Vec<Entry>,
    /// The voters at the base and after each later change, by index. This saves a search through the entries.
    configurations: BTreeMap<u64, Configuration>,
}

impl Log {
    /// An empty log after `base`, at which these are the `voters`.
    pub(crate) fn new(base: EntryId, voters: Configuration) -> Self {
        Self { base, entries: Vec::new(), configurations: BTreeMap::from([(base.index, voters)]) }
    }

    /// The current voters. A change takes effect as soon as it is in the log, committed or not (J3).
    pub(crate) fn voters(&self) -> &Configuration {
        self.voters_at(self.last_index())
    }

    /// The voters after the entry at `index`, which must be the base or come after it.
    pub(crate) fn voters_at(&self, index: u64) -> &Configuration {
        let latest = self.configurations.range(..=index).next_back();
        latest.expect("J4: the base has voters").1
    }

    /// The index of the last configuration change, or of the base if none follows it.
    pub(crate) fn last_step_index(&self) -> u64 {
        *self.configurations.keys().next_back().expect("J4: the base has voters")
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
        if let Some(voters) = &entry.voters {
            self.configurations.insert(self.last_index() + 1, voters.clone()); // J3
        }
        self.entries.push(entry);
        self.last_index()
    }

    /// Drops the entry at `index` and all later ones.
    pub(crate) fn truncate_from(&mut self, index: u64) {
        let offset = self.offset(index);
        self.entries.truncate(offset);
        self.configurations.retain(|&step, _| step < index); // J3
    }

    /// Drops all entries up to and including `base`, because a snapshot covers them. If the log has
    /// exactly that entry, later entries stay. Otherwise the whole log belongs to another history
    /// and is dropped. `voters` are those at `base`. Paper §7. Rules N1, N5, J4.
    pub(crate) fn compact_to(&mut self, base: EntryId, voters: Configuration) {
        assert!(self.base.index < base.index, "N9: the log is compacted to {base:?} already");
        if base.index <= self.last_index() && self.term_at(base.index) == base.term {
            self.entries.drain(..=self.offset(base.index));
            self.configurations.retain(|&step, _| base.index < step);
        } else {
            self.entries.clear();
            self.configurations.clear();
        }
        self.base = base;
        self.configurations.insert(base.index, voters);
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
