//! Reconstructs the committed log from the acknowledgements of the servers.

use std::collections::BTreeMap;
use std::time::Duration;

use lab_messages::EntryId;
use smallvec::SmallVec;

use super::calls::OpenCall;
use super::entries::Entries;
use crate::quorum::Quorum;
use crate::{Act, Breach, Check, Moment, Violation, seconds};

/// The committed log, found by counting acknowledgements as a leader does.
#[derive(Default)]
pub(crate) struct CommittedLog {
    servers: usize,
    leaders: BTreeMap<u64, LeaderLog>,
    /// The known part of the committed log, from index 1.
    log: Vec<CommittedEntry>,
    /// The highest index that any server can know to be committed.
    pub(crate) max: u64,
    /// The highest commit index that a leader has sent. Later entries may not be committed yet:
    /// this type always counts the leader as a holder, but a leader may still be saving an entry
    /// that it has sent.
    announced: u64,
    /// The last term whose leader can have committed one of its own entries.
    last_term: u64,
    /// The highest index that a majority has acknowledged to one leader, whatever the term of its
    /// entry is.
    pub(crate) majority_max: u64,
}

/// The known log of the leader of one term.
#[derive(Default)]
struct LeaderLog {
    first_own: Option<u64>,
    /// The index up to which each follower has acknowledged the log.
    acknowledged: BTreeMap<usize, u64>,
    committed: u64,
}

#[derive(Clone, Copy)]
pub(crate) struct CommittedEntry {
    /// The term of the entry; `None` if it is not known.
    pub(crate) term: Option<u64>,
    /// The term of a leader that committed it. All later leaders must have it.
    pub(crate) leader_term: u64,
    pub(crate) at: Duration,
}

impl CommittedLog {
    pub(super) fn new(servers: usize) -> Self {
        Self { servers, ..Self::default() }
    }

    /// The last index that the leader of `term` itself can have committed.
    pub(super) fn by_leader_of(&self, term: u64) -> u64 {
        self.leaders.get(&term).map_or(0, |log| log.committed)
    }

    /// The committed entry at `index`, if its term is known.
    pub(crate) fn entry_at(&self, index: u64) -> Option<EntryId> {
        let place = usize::try_from(index.checked_sub(1)?).ok()?;
        Some(EntryId { index, term: self.log.get(place)?.term? })
    }

    /// Records that the leader of `term` sends an entry of its own term at `index`.
    pub(super) fn add_own_entry(&mut self, term: u64, index: u64) {
        let first = &mut self.leaders.entry(term).or_default().first_own;
        *first = Some(first.map_or(index, |first| first.min(index)));
    }

    /// Records that `server` acknowledges the log of the leader that made this call, up to `index`.
    /// Checks C1: the entries that the leader can commit now must not replace committed ones.
    pub(super) fn acknowledge(
        &mut self,
        call: &OpenCall,
        server: usize,
        index: u64,
        entries: &Entries,
        at: Duration,
    ) -> Check {
        let OpenCall { term, from: leader, .. } = *call;
        let log = self.leaders.entry(term).or_default();
        if server == leader || index <= log.acknowledged.get(&server).copied().unwrap_or_default() {
            return Ok(());
        }
        log.acknowledged.insert(server, index);
        let mut held: SmallVec<u64, 8> = log.acknowledged.values().copied().collect();
        held.sort_unstable();
        let held_by = |count: usize| held.iter().rev().nth(count - 1).copied().unwrap_or_default();
        let majority = Quorum::new(self.servers).size();
        // The highest indexes held by a majority that includes the leader, by a majority of
        // followers alone, and by all followers.
        let [held, without_leader, by_all] =
            [majority - 1, majority, self.servers - 1].map(held_by);
        let first_own = log.first_own.unwrap_or(u64::MAX);
        if first_own <= held && log.committed < held {
            log.committed = held;
            self.extend(term, held, at);
        } else if log.committed < by_all && entries.has_reached_index(by_all, server) {
            // An entry of an older term is also safe if every server has it. Paper §5.4.2.
            log.committed = by_all;
            self.extend(term, by_all, at);
            self.forget_contested(by_all, server, entries);
        }
        self.majority_max = self.majority_max.max(held);
        // A later leader must have all that this term has committed. If its log differs, this
        // leader may have lost its own copy in a crash. So once a later term has committed, only
        // the followers count.
        let index = if term < self.last_term { without_leader } else { held };
        if index == 0 || index < first_own {
            return Ok(());
        }
        self.commit(term, index, entries, at).map_err(|it| it.by(Act::Request(leader)))
    }

    /// Makes the committed log reach `index`. The terms of the new entries are not known yet.
    fn extend(&mut self, leader_term: u64, index: u64, at: Duration) {
        self.max = self.max.max(index);
        self.log.resize(self.max as usize, CommittedEntry { term: None, leader_term, at });
    }

    /// Forgets the terms of entries that may have been replaced, now that all servers have the log
    /// of `server` up to `index`. That log may replace entries whose commit no leader has
    /// announced, so their terms are unknown until the next commit.
    fn forget_contested(&mut self, index: u64, server: usize, entries: &Entries) {
        let is_contested = |index: &u64| {
            self.entry_at(*index).is_some_and(|known| entries.other_than(known, server).is_some())
        };
        if let Some(first) = (self.announced + 1..=index).find(is_contested) {
            for entry in &mut self.log[first as usize - 1..index as usize] {
                entry.term = None;
            }
        }
    }

    /// Records the log of the leader of `term` up to `index` as committed. `self.log` must already
    /// reach that index.
    fn commit(&mut self, term: u64, index: u64, entries: &Entries, at: Duration) -> Check {
        self.last_term = self.last_term.max(term);
        // Walk back through the new entries to the known ones, which must be the same.
        let mut next = Some(EntryId { index, term });
        while let Some(entry) = next {
            let committed = &mut self.log[entry.index as usize - 1];
            let is_announced = entry.index <= self.announced;
            let own = CommittedEntry { term: Some(entry.term), leader_term: term, at };
            match committed.term {
                None => *committed = own,
                // An earlier leader that has not announced this entry as committed may never have
                // committed it.
                Some(_) if !is_announced && committed.leader_term < term => *committed = own,
                Some(first) if !is_announced || first == entry.term => break,
                Some(first) => {
                    let first = EntryId { term: first, ..entry };
                    let by = committed.leader_term;
                    let at = seconds(committed.at);
                    let other = entry.term;
                    return Err(Violation::new(
                        Breach::COMMITTED_OVERWRITTEN,
                        format!("{first} to stay: it was committed in term {by} at {at}"),
                        format!(
                            "a majority holds an entry of term {other} there, and the leader of \
                             term {term} can commit index {index}"
                        ),
                    )
                    .recalling([Moment::At(committed.at)]));
                }
            }
            let prev = entry.index - 1;
            let prev_term = if prev > 0 { entries.prev_term(entry) } else { None };
            next = prev_term.map(|term| EntryId { index: prev, term });
        }
        Ok(())
    }

    /// Records that a leader has sent this commit index.
    pub(crate) fn announce(&mut self, index: u64) {
        self.announced = self.announced.max(index.min(self.max));
    }

    /// The servers that hold the log of `leader` in `term` up to `index`. A follower counts as soon
    /// as it has sent its acknowledgement.
    pub(crate) fn holders(&self, leader: usize, term: u64, index: u64) -> Vec<usize> {
        let holds = |server: &usize| self.followers(term, index).any(|it| it == *server);
        (0..self.servers).filter(|server| *server == leader || holds(server)).collect()
    }

    fn followers(&self, term: u64, index: u64) -> impl Iterator<Item = usize> {
        let acknowledged = self.leaders.get(&term).into_iter().flat_map(|log| &log.acknowledged);
        acknowledged.filter(move |(_, up_to)| index <= **up_to).map(|(server, _)| *server)
    }

    /// The latest earlier term in which `leader` led and got acknowledgements of `index`, and the
    /// servers that sent them. `led` returns the leader of a term.
    pub(crate) fn holders_before(
        &self,
        leader: usize,
        term: u64,
        index: u64,
        led: impl Fn(u64) -> Option<usize>,
    ) -> Option<(u64, Vec<usize>)> {
        let mut earlier =
            self.leaders.iter().rev().filter(|(of, _)| **of < term && led(**of) == Some(leader));
        earlier.find_map(|(term, _)| {
            let servers: Vec<usize> = self.followers(*term, index).collect();
            (!servers.is_empty()).then_some((*term, servers))
        })
    }

    /// Whether the leader of `term` must have counted its own copy to send commit index `index`.
    /// That is so if the entry is of its own term, and its followers alone are no majority.
    pub(super) fn counts_itself(&self, term: u64, index: u64) -> bool {
        self.entry_at(index) == Some(EntryId { index, term })
            && !Quorum::new(self.servers).is_reached_by(self.followers(term, index).count())
    }

    /// The committed entry that the leader of `leader_term` lacks, given that its log has `entry`:
    /// a different entry that an earlier term has committed at the same index.
    #[inline]
    pub(crate) fn missing(&self, leader_term: u64, entry: EntryId) -> Option<CommittedEntry> {
        if self.announced < entry.index {
            return None;
        }
        let committed = *self.log.get(entry.index.wrapping_sub(1) as usize)?;
        let is_other = committed.term.is_some_and(|known| known != entry.term);
        (is_other && committed.leader_term < leader_term).then_some(committed)
    }
}
