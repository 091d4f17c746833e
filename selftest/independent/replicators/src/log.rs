//! The log. A snapshot may have replaced its beginning.

use serde::{Deserialize, Serialize};

use crate::rpc::Conflict;

/// One entry of the log. The first index is 1.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entry {
    /// The term of the leader that created the entry.
    pub term: u64,
    /// The command that the service passed to `start`.
    pub command: Vec<u8>,
}

/// The entries after `base_index`. The base is the last removed entry, and the log keeps its index
/// and term (N7). A new log has base 0 with term 0, as if all servers had an entry before the first
/// one.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct Log {
    base_index: u64,
    base_term: u64,
    entries: Vec<Entry>,
}

impl Log {
    pub(crate) fn base_index(&self) -> u64 {
        self.base_index
    }

    pub(crate) fn base_term(&self) -> u64 {
        self.base_term
    }

    pub(crate) fn last_index(&self) -> u64 {
        self.base_index + self.entries.len() as u64
    }

    pub(crate) fn last_term(&self) -> u64 {
        self.entries.last().map_or(self.base_term, |entry| entry.term)
    }

    /// The entry at `index`, if the log has it.
    pub(crate) fn get(&self, index: u64) -> Option<&Entry> {
        let position = index.checked_sub(self.base_index + 1)?;
        self.entries.get(position as usize)
    }

    /// The term of the entry at `index`, also for the base.
    pub(crate) fn term_at(&self, index: u64) -> Option<u64> {
        if index == self.base_index {
            return Some(self.base_term);
        }
        self.get(index).map(|entry| entry.term)
    }

    /// A copy of all entries after `index`, which must not be before the base.
    pub(crate) fn after(&self, index: u64) -> Vec<Entry> {
        self.entries[self.position_after(index)..].to_vec()
    }

    pub(crate) fn push(&mut self, entry: Entry) {
        self.entries.push(entry);
    }

    /// Removes the entries after `index`, and appends `entries`.
    pub(crate) fn replace_after(&mut self, index: u64, entries: Vec<Entry>) {
        self.entries.truncate(self.position_after(index));
        self.entries.extend(entries);
    }

    /// Compares this log with one that has an entry of `term` at `index`. `None` if this log has
    /// the entry too. Then, by the Log Matching Property, all earlier entries agree as well (A3,
    /// A4).
    ///
    /// A snapshot covers only committed entries, so each leader's log agrees with them.
    pub(crate) fn conflict_with(&self, index: u64, term: u64) -> Option<Conflict> {
        if index < self.base_index {
            return None;
        }
        match self.term_at(index) {
            None => Some(Conflict { term: None, index: self.last_index() + 1 }),
            Some(own) if own == term => None,
            Some(own) => {
                let before = self.entries[..self.position_after(index)]
                    .iter()
                    .rposition(|entry| entry.term != own)
                    .map_or(0, |position| position + 1);
                Some(Conflict { term: Some(own), index: self.base_index + 1 + before as u64 })
            }
        }
    }

    /// The first entry to send to a follower that has `conflict` at `index`. If this log has
    /// entries of the follower's term, the follower may have them too, so it is the entry after the
    /// last of them. Otherwise it is the index in `conflict` (B3).
    pub(crate) fn resume_index(&self, conflict: Conflict, index: u64) -> u64 {
        let Some(term) = conflict.term else {
            return conflict.index;
        };
        (self.base_index..=index)
            .rev()
            .find(|&index| self.term_at(index) == Some(term))
            .map_or(conflict.index, |last| last + 1)
    }

    /// A snapshot now covers everything up to `index`, whose entry has `term`. The entries after it
    /// stay only if the log has that entry (N1, N5).
    pub(crate) fn rebase(&mut self, index: u64, term: u64) {
        if self.term_at(index) == Some(term) {
            self.entries.drain(..self.position_after(index));
        } else {
            self.entries.clear();
        }
        self.base_index = index;
        self.base_term = term;
    }

    /// The position in `entries` of the entry after `index`.
    fn position_after(&self, index: u64) -> usize {
        let position = index.checked_sub(self.base_index);
        position.expect("N7: the index is before the base of the log") as usize
    }
}
