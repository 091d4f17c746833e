//! The vote and the log in memory, and their bytes for the disk.

use std::mem;
use std::ops::{Bound, RangeBounds};

use labgob::{DecodeError, Decoder, Encoder};
use serde::{Deserialize, Serialize};

use crate::types::{Entry, LogId, Membership, Record, Vote, entry_of, record_of};

/// The values that come before the records on the disk.
#[derive(Default, Serialize, Deserialize)]
struct Head {
    vote: Option<Vote>,
    /// The last entry that was removed in favour of a snapshot.
    purged: Option<LogId>,
}

#[derive(Default)]
pub(crate) struct Log {
    head: Head,
    /// The entries after `head.purged`.
    records: Vec<Record>,
    /// The same entries as bytes, so that a save need not encode them all again.
    encoded: Encoder,
}

impl Log {
    /// The log at the first start, with the initial voters at index 0. openraft's `initialize` would
    /// write that entry too, but it would also begin an election.
    pub(crate) fn initial(founders: Membership) -> Self {
        let mut log = Self::default();
        log.push((0, Vec::new(), Some(founders)));
        log
    }

    /// Reads the bytes of `to_bytes`, which must be the rest of `decoder`.
    pub(crate) fn decode(decoder: &mut Decoder<'_>) -> Result<Self, DecodeError> {
        let mut log = Self { head: decoder.decode()?, ..Self::default() };
        while !decoder.is_at_end() {
            log.push(decoder.decode()?);
        }
        Ok(log)
    }

    pub(crate) fn to_bytes(&self) -> Vec<u8> {
        let mut head = Encoder::new();
        head.encode(&self.head).expect("a vote can be encoded");
        [head.as_bytes(), self.encoded.as_bytes()].concat()
    }

    pub(crate) fn vote(&self) -> Option<Vote> {
        self.head.vote
    }

    pub(crate) fn set_vote(&mut self, vote: Vote) {
        self.head.vote = Some(vote);
    }

    pub(crate) fn purged(&self) -> Option<LogId> {
        self.head.purged
    }

    /// The last entry, even if it was purged.
    pub(crate) fn last(&self) -> Option<LogId> {
        self.id_at(self.next_index().saturating_sub(1)).or(self.head.purged)
    }

    /// The ID of the entry at `index`, if the log has that entry.
    pub(crate) fn id_at(&self, index: u64) -> Option<LogId> {
        let position = index.checked_sub(self.first_index())?;
        let (term, ..) = self.records.get(position as usize)?;
        Some(LogId::new_term_index(*term, index))
    }

    /// Those entries in `range` that the log has.
    pub(crate) fn entries(&self, range: impl RangeBounds<u64>) -> Vec<Entry> {
        let start = match range.start_bound() {
            Bound::Included(index) => *index,
            Bound::Excluded(index) => index + 1,
            Bound::Unbounded => 0,
        };
        let indices = start.max(self.first_index())..self.next_index();
        let entries = indices
            .take_while(|index| range.contains(index))
            .map(|index| entry_of(index, self.records[self.count_before(index)].clone()));
        entries.collect()
    }

    pub(crate) fn append(&mut self, entry: Entry) {
        let id = entry.log_id;
        let next_index = self.next_index();
        assert_eq!(id.index, next_index, "openraft appends {id}, but index {next_index} is next");
        self.push(record_of(entry));
    }

    /// Removes the entries after `last`, or all entries if it is `None`.
    pub(crate) fn truncate_after(&mut self, last: Option<LogId>) {
        let kept_count = last.map_or(0, |last| self.count_before(last.index + 1));
        self.records.truncate(kept_count);
        self.encoded.truncate(kept_count);
    }

    /// Removes the entries up to and including `last`, which may be beyond the end of the log.
    pub(crate) fn purge(&mut self, last: LogId) {
        let purged_count = self.count_before(last.index + 1);
        self.head.purged = Some(last);
        self.encoded = Encoder::new();
        for record in mem::take(&mut self.records).into_iter().skip(purged_count) {
            self.push(record);
        }
    }

    fn push(&mut self, record: Record) {
        self.encoded.encode(&record).expect("an entry can be encoded");
        self.records.push(record);
    }

    fn first_index(&self) -> u64 {
        self.head.purged.map_or(0, |purged| purged.index + 1)
    }

    fn next_index(&self) -> u64 {
        self.first_index() + self.records.len() as u64
    }

    /// How many records come before `index`, if the log reaches that far.
    fn count_before(&self, index: u64) -> usize {
        index.saturating_sub(self.first_index()) as usize
    }
}
