//! All entries that servers have sent. An index and a term identify one command, and the entries
//! before it.

use std::collections::BTreeMap;
use std::time::Duration;

use lab_messages::{Command, Entry, EntryId, INDEX_LIMIT};
use smallvec::SmallVec;

#[derive(Default)]
pub(crate) struct Entries {
    /// The entries of different terms at each index from 1. Usually there is only one.
    by_index: Vec<SmallVec<SentEntry, 1>>,
    /// The highest known entry of each leader's log, by its term.
    tips: BTreeMap<u64, EntryId>,
    /// A cache for `ancestor`: the terms of the log that ends with [`Self::path_end`], from that
    /// entry backwards, as far as they were needed. It pays off because a leader sends many entries
    /// again.
    path: Vec<u64>,
    path_end: Option<EntryId>,
}

/// An entry as it was first sent.
pub(crate) struct SentEntry {
    term: u64,
    pub(crate) prev_term: u64,
    pub(crate) command: Box<[u8]>,
    is_plain: bool,
    /// A bit for each server that sent or received it.
    holders: u64,
    pub(crate) sender: usize,
    pub(crate) at: Duration,
}

impl SentEntry {
    /// The bytes that were given to `start`, if the entry shows them.
    pub(crate) fn plain(&self) -> Option<&[u8]> {
        self.is_plain.then_some(&self.command)
    }

    pub(super) fn contains(&self, bytes: &[u8]) -> bool {
        self.command.windows(bytes.len()).any(|part| part == bytes)
    }

    fn is_held_by(&self, server: usize) -> bool {
        self.holders & (1 << server) != 0
    }

    /// Whether this can be the same entry. Commands in different forms cannot be compared.
    #[inline]
    fn is_same(&self, entry: &Entry<'_>, prev_term: u64) -> bool {
        let is_plain = matches!(entry.command, Command::Plain(_));
        self.prev_term == prev_term
            && (is_plain != self.is_plain || *self.command == *entry.command.bytes())
    }
}

impl Entries {
    /// The highest index that a leader has sent.
    pub(super) fn last_index(&self) -> u64 {
        self.by_index.len() as u64
    }

    fn at(&self, index: u64) -> &[SentEntry] {
        let place = index.checked_sub(1).and_then(|place| usize::try_from(place).ok());
        place.and_then(|place| self.by_index.get(place)).map_or(&[], SmallVec::as_slice)
    }

    pub(crate) fn get(&self, id: EntryId) -> Option<&SentEntry> {
        self.at(id.index).iter().find(|entry| entry.term == id.term)
    }

    /// Whether servers have sent only entries of other terms for this index.
    pub(crate) fn is_unsent(&self, id: EntryId) -> bool {
        !self.at(id.index).is_empty() && self.get(id).is_none()
    }

    fn get_mut(&mut self, id: EntryId) -> Option<&mut SentEntry> {
        let place = usize::try_from(id.index.checked_sub(1)?).ok()?;
        self.by_index.get_mut(place)?.iter_mut().find(|entry| entry.term == id.term)
    }

    /// Records that `sender` sends an entry at `index`, after one of `prev_term`. If a different
    /// entry with this index and term was sent before, returns that one.
    pub(crate) fn send(
        &mut self,
        index: u64,
        entry: &Entry<'_>,
        prev_term: u64,
        sender: usize,
        at: Duration,
    ) -> Option<&SentEntry> {
        if !(1..INDEX_LIMIT).contains(&index) {
            return None;
        }
        let place = index as usize - 1;
        if self.by_index.len() <= place {
            self.by_index.resize_with(place + 1, SmallVec::new);
        }
        let here = &mut self.by_index[place];
        if let Some(known) = here.iter().position(|known| known.term == entry.term) {
            here[known].holders |= 1 << sender;
            return Some(&here[known]).filter(|known| !known.is_same(entry, prev_term));
        }
        here.push(SentEntry {
            term: entry.term,
            prev_term,
            command: entry.command.bytes().into(),
            is_plain: matches!(entry.command, Command::Plain(_)),
            holders: 1 << sender,
            sender,
            at,
        });
        None
    }

    /// Records that `server` receives the entry. Returns whether the entry is new to this server.
    pub(super) fn receive(&mut self, id: EntryId, server: usize) -> bool {
        let Some(entry) = self.get_mut(id) else { return false };
        let is_new = !entry.is_held_by(server);
        entry.holders |= 1 << server;
        is_new
    }

    /// Whether `server` has ever sent or received the entry.
    pub(crate) fn has_reached(&self, id: EntryId, server: usize) -> bool {
        self.get(id).is_some_and(|entry| entry.is_held_by(server))
    }

    /// Whether `server` has ever sent or received an entry for `index`.
    pub(crate) fn has_reached_index(&self, index: u64, server: usize) -> bool {
        self.at(index).iter().any(|entry| entry.is_held_by(server))
    }

    /// Whether `server` has ever sent or received this command for this index. `None` if some entry
    /// there cannot be read.
    pub(crate) fn command_reached(&self, index: u64, bytes: &[u8], server: usize) -> Option<bool> {
        let mut has_reached = false;
        for entry in self.at(index) {
            has_reached |= entry.plain()? == bytes && entry.is_held_by(server);
        }
        Some(has_reached)
    }

    /// The last index for which `server` has sent or received this command.
    pub(crate) fn index_of(&self, bytes: &[u8], server: usize) -> Option<u64> {
        let has_it = |entries: &SmallVec<SentEntry, 1>| {
            entries.iter().any(|entry| entry.plain() == Some(bytes) && entry.is_held_by(server))
        };
        Some(self.by_index.iter().rposition(has_it)? as u64 + 1)
    }

    /// An entry of another term at the same index that `server` has ever sent or received.
    pub(crate) fn other_than(&self, id: EntryId, server: usize) -> Option<EntryId> {
        let mut held = self.at(id.index).iter().filter(|entry| entry.is_held_by(server));
        let other = held.find(|entry| entry.term != id.term)?;
        Some(EntryId { term: other.term, ..id })
    }

    /// The last entry after `index` that `server` has sent or received without a gap.
    pub(crate) fn tail(&self, index: u64, server: usize) -> Option<EntryId> {
        let held = |index: u64| {
            let term = self
                .at(index)
                .iter()
                .filter(|entry| entry.is_held_by(server))
                .map(|entry| entry.term)
                .max();
            Some(EntryId { index, term: term? })
        };
        (index + 1..).map_while(held).last()
    }

    /// Records that the leader of `leader_term` has this entry in its log. If the leader had
    /// another entry at that index before, returns that entry's term.
    pub(crate) fn extend_log(&mut self, leader_term: u64, id: EntryId) -> Option<u64> {
        let tip = self.tips.get(&leader_term).copied();
        if let Some(tip) = tip.filter(|tip| id.index <= tip.index) {
            let has_several = self.at(id.index).len() > 1;
            let earlier = has_several.then(|| self.ancestor(tip, id.index)).flatten();
            return earlier.filter(|earlier| *earlier != id.term);
        }
        if id.index < INDEX_LIMIT {
            self.tips.insert(leader_term, id);
        }
        None
    }

    /// Whether the leader of `term` has sent an entry of that term.
    pub(crate) fn has_entry_of(&self, term: u64) -> bool {
        self.tips.get(&term).is_some_and(|tip| tip.term == term)
    }

    pub(super) fn prev_term(&self, id: EntryId) -> Option<u64> {
        self.get(id).map(|entry| entry.prev_term)
    }

    /// The term at `index` in the log that has `entry`, if all entries in between are known.
    fn ancestor(&mut self, entry: EntryId, index: u64) -> Option<u64> {
        if self.path_end != Some(entry) {
            self.path_end = Some(entry);
            self.path.clear();
            self.path.push(entry.term);
        }
        let steps = usize::try_from(entry.index.checked_sub(index)?).ok()?;
        while self.path.len() <= steps {
            let lowest = entry.index + 1 - self.path.len() as u64;
            let term = *self.path.last()?;
            self.path.push(self.prev_term(EntryId { index: lowest, term })?);
        }
        self.path.get(steps).copied()
    }
}
