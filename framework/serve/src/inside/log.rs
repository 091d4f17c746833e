//! Reconstructs the end of a server's log from its messages.
//!
//! A leader has the entries that it sends, whether or not they arrive. A follower has those that it
//! accepts, and has dropped those that conflict with them (Figure 2). Each message has a thread of
//! its own, so messages are recorded in any order.

use std::collections::BTreeMap;

use lab_messages::{AppendArgs, EntryId, Reply, Request};
use serde::{Deserialize, Serialize};

use super::command::describe;

/// How many entries are kept from the end of the log, and as many around the commit index.
const WINDOW: u64 = 16;

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Log {
    entries: BTreeMap<u64, Entry>,
    overwritten: Option<Overwritten>,
    /// The commit index, or `None` until a message reveals it.
    commit_index: Option<u64>,
    snapshot: Option<Snapshot>,
    /// The term for which the server has asked for votes, until it knows that term's leader.
    candidate_term: Option<u64>,
    /// The latest term in which the server has sent or accepted entries.
    leader_term: u64,
    /// The last entry that the server has sent as a leader, and still has. It may have committed up
    /// to there.
    sent_index: Option<u64>,
    /// The highest index that a leader's request to this server has declared committed.
    told_index: Option<u64>,
}

/// The entries that the server most recently dropped because they conflicted with a later leader's:
/// the first one, and how many followed it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Overwritten {
    index: u64,
    entry: Entry,
    later_count: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Entry {
    term: u64,
    /// The command's description. `None` if messages have only given the entry's index and term.
    command: Option<Vec<String>>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Snapshot {
    bytes: usize,
    /// An upper bound on the last index that the snapshot covers. The service tells only its Raft
    /// the exact index.
    index_max: Option<u64>,
}

impl Log {
    /// Records a request that the server sends.
    pub(super) fn sends(&mut self, request: &Request<'_>) {
        match request {
            Request::Vote { term, last } if self.leader_term < *term => {
                self.candidate_term = self.candidate_term.max(Some(*term));
                self.entries.retain(|index, _| *index <= last.index);
                self.has(*last, || None);
            }
            Request::Append(args) if self.leader_term <= args.term => {
                self.append(args, args.leader_commit);
                self.sent_index = self.sent_index.max(Some(last_index(args)));
            }
            _ => {}
        }
    }

    /// Records a request that the server is about to handle.
    pub(super) fn receives(&mut self, request: &Request<'_>) {
        let (term, committed) = match request {
            Request::Append(args) => (args.term, args.leader_commit.min(last_index(args))),
            Request::Snapshot(args) => (args.term, args.last.index),
            _ => return,
        };
        self.candidate_term.take_if(|candidate_term| *candidate_term <= term);
        self.told_index = self.told_index.max(Some(committed));
    }

    pub(super) fn answers(&mut self, request: &Request<'_>, reply: Reply) {
        match request {
            Request::Append(args)
                if reply.success == Some(true) && self.leader_term <= args.term =>
            {
                self.append(args, args.leader_commit.min(last_index(args)));
            }
            Request::Snapshot(args)
                if reply.term == Some(args.term)
                    && args.is_whole != Some(false)
                    && self.commit_index < Some(args.last.index) =>
            {
                // Figure 13: the log stays only if it has the snapshot's last entry.
                if self.entries.get(&args.last.index).is_none_or(|it| it.term != args.last.term) {
                    self.drop_from(args.last.index);
                    self.entries.clear();
                }
                self.has(args.last, || None);
                self.commit_index = Some(args.last.index);
            }
            _ => {}
        }
    }

    /// Records that the server has saved a new snapshot of this size.
    pub(super) fn saves_snapshot(&mut self, bytes: usize) {
        self.snapshot = (bytes > 0).then_some(Snapshot { bytes, index_max: self.applied_max() });
    }

    /// Records a restart of the server, with a snapshot of this size.
    pub(super) fn restarts(&mut self, snapshot_bytes: usize) {
        self.commit_index = None;
        self.candidate_term = None;
        if self.snapshot.map_or(0, |snapshot| snapshot.bytes) != snapshot_bytes {
            self.sent_index = None;
            self.told_index = None;
            self.saves_snapshot(snapshot_bytes);
        }
    }

    /// Drops the uncommitted entries. This view may be a second old, and only committed entries
    /// cannot have changed since.
    pub(crate) fn keep_only_committed(&mut self) {
        self.entries.retain(|index, _| Some(*index) <= self.commit_index);
    }

    /// An upper bound on the last index that the server has applied.
    fn applied_max(&self) -> Option<u64> {
        self.sent_index.max(self.told_index)
    }

    /// Drops the entries from `index` on, which conflict with a leader's. They were never
    /// committed, so they are in no snapshot.
    fn drop_from(&mut self, index: u64) {
        let mut dropped = self.entries.split_off(&index);
        let last = dropped.last_key_value().map_or(index, |(last, _)| *last);
        if let Some((index, entry)) = dropped.pop_first() {
            self.overwritten = Some(Overwritten { index, entry, later_count: last - index });
        }
        self.sent_index = self.sent_index.min(index.checked_sub(1));
        let applied_max = self.applied_max();
        if let Some(snapshot) = &mut self.snapshot {
            snapshot.index_max = snapshot.index_max.min(applied_max);
        }
    }

    fn append(&mut self, args: &AppendArgs<'_>, commit_index: u64) {
        self.leader_term = args.term;
        self.candidate_term.take_if(|term| *term <= args.term);
        self.commit_index = self.commit_index.max(Some(commit_index));
        self.has(args.prev, || None);
        for (index, entry) in
            (args.prev.index.saturating_add(1)..=last_index(args)).zip(&args.entries)
        {
            let Some(entry) = entry else { continue };
            self.has(EntryId { index, term: entry.term }, || Some(describe(entry.command)));
        }
        self.trim();
    }

    fn has(&mut self, id: EntryId, command: impl FnOnce() -> Option<Vec<String>>) {
        if id.index == 0 {
            return;
        }
        if self.entries.get(&id.index).is_some_and(|entry| entry.term != id.term) {
            self.drop_from(id.index);
        }
        let entry = self.entries.entry(id.index).or_insert(Entry { term: id.term, command: None });
        if entry.command.is_none() {
            entry.command = command();
        }
    }

    fn trim(&mut self) {
        let last = self.entries.last_key_value().map_or(0, |(index, _)| *index);
        let commit = self.commit_index.unwrap_or(last);
        let is_near = |index: &u64| index.abs_diff(last).min(index.abs_diff(commit)) < WINDOW;
        self.entries.retain(|index, _| is_near(index));
        self.overwritten.take_if(|it| !is_near(&it.index));
    }
}

fn last_index(args: &AppendArgs<'_>) -> u64 {
    args.prev.index.saturating_add(args.entries.len() as u64)
}

#[cfg(test)]
mod tests;
