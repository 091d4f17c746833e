//! The log. It begins after the entries that the snapshot covers.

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

/// The entries after the base. All functions use log indexes; only this file uses positions in
/// `entries`.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Log {
    /// Index and term of the last entry that the snapshot covers, and 0 without a snapshot. They
    /// replace that entry (N7).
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

    /// The term at `index`. `None` after the end of the log, and before the base.
    pub(crate) fn term_at(&self, index: u64) -> Option<u64> {
        if index == self.base_index {
            return Some(self.base_term);
        }
        self.after(index.checked_sub(1)?).first().map(|entry| entry.term)
    }

    /// The entries after `index`. Empty if the log does not have the next entry.
    pub(crate) fn after(&self, index: u64) -> &[Entry] {
        let position = index.checked_sub(self.base_index);
        position.and_then(|position| self.entries.get(position as usize..)).unwrap_or_default()
    }

    /// Puts `entries` after `index`, in place of all later entries.
    pub(crate) fn replace_after(&mut self, index: u64, entries: Vec<Entry>) {
        assert!((self.base_index..=self.last_index()).contains(&index), "A3: a gap at {index}");
        self.entries.truncate((index - self.base_index) as usize);
        self.entries.extend(entries);
    }

    /// A snapshot now covers everything up to `index`. The entries after it stay only if the log
    /// has the snapshot's last entry at `index` (Figure 13, steps 6 and 7).
    pub(crate) fn begin_after(&mut self, index: u64, term: u64) {
        self.entries = match self.term_at(index) == Some(term) {
            true => self.after(index).to_vec(),
            false => Vec::new(),
        };
        self.base_index = index;
        self.base_term = term;
    }

    /// The first index that has the same term as `index`, as far as the log goes back.
    pub(crate) fn first_of_its_term(&self, index: u64) -> u64 {
        let term = self.term_at(index);
        let earlier = (self.base_index + 1..index).rev();
        index - earlier.take_while(|&earlier| self.term_at(earlier) == term).count() as u64
    }

    /// The last index that has `term`. Terms never fall along a log.
    fn last_of_term(&self, term: u64) -> Option<u64> {
        let index =
            self.base_index + self.entries.partition_point(|entry| entry.term <= term) as u64;
        (self.term_at(index) == Some(term)).then_some(index)
    }

    /// Where a leader with this log continues after a refusal. It skips a whole term at a time
    /// (B3).
    pub(crate) fn place_after(&self, conflict: &Conflict) -> u64 {
        let last_of_term = conflict.term.and_then(|term| self.last_of_term(term));
        last_of_term.map_or(conflict.index, |index| index + 1)
    }
}
