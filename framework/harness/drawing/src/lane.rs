//! The state of one server, as its messages show it.

use std::collections::BTreeMap;
use std::time::Duration;

use lab_messages::EntryId;
use lab_picture::{Change, Standing};
use lab_rules::voters::ServerSet;
use lab_rules::{Role, ShownState};
use labapi::extensions::{Declined, Voters};

/// The same request to several servers, perhaps several times.
#[derive(Clone, Debug)]
pub(crate) struct Round {
    pub(crate) place: usize,
    /// The first server to which the request was sent, and how often it was sent there.
    pub(crate) to: usize,
    pub(crate) count: u32,
    /// When it was sent last.
    pub(crate) until: u64,
}

/// The state of a server, and its last events.
#[derive(Clone, Debug, Default)]
pub(crate) struct Lane {
    pub(crate) shown: ShownState,
    pub(crate) standing: Standing,
    pub(crate) applied: u64,
    /// The index and the term of the last entry that the snapshot covers.
    base: (u64, u64),
    /// The terms of the entries after `base`. 0 stands for an unknown term.
    terms: Vec<u64>,
    /// The last value of each variable that the submission watches.
    pub(crate) watched: BTreeMap<String, String>,
    /// The last term in which it has sent an AppendEntries.
    pub(crate) led: u64,
    /// The term and the candidate of its last vote.
    pub(crate) vote: Option<(u64, usize)>,
    /// The last term in which it started an election, and the servers whose votes it has received.
    pub(crate) votes: (u64, Vec<usize>),
    /// The highest term in a reply that it received.
    pub(crate) heard: u64,
    /// The target of its last transfer, until it has called that server.
    pub(crate) successor: Option<usize>,
    /// The event with which each read began, by the time of the call.
    pub(crate) reads: BTreeMap<Duration, usize>,
    /// Its last answer to `voters_at`.
    pub(crate) voters: Option<Voters>,
    /// The term in which it got its last target configuration, and that target.
    pub(crate) target: Option<(u64, ServerSet)>,
    pub(crate) target_declined: Option<Declined>,
    /// Its last request.
    pub(crate) round: Option<Round>,
    /// Its last event that is not quiet.
    pub(crate) last_event: Option<usize>,
    /// The event that was last added or extended, and when. New messages can extend an old event.
    pub(crate) latest: Option<(usize, u64)>,
    /// The first index at which the log differs from that of the last event.
    changed_from: Option<u64>,
    /// The state at the last event, apart from the log.
    reported: Change,
}

impl Lane {
    /// The server starts again, with its saved state.
    pub(crate) fn restart(&mut self, standing: Standing) {
        self.shown.restart(self.base.0);
        self.standing = standing;
        self.applied = 0;
    }

    /// Notes that the server has applied everything up to `index`, and so considers it committed.
    pub(crate) fn apply(&mut self, index: u64) {
        self.applied = index;
        self.shown.commit = self.shown.commit.max(index);
    }

    pub(crate) fn last_entry(&self) -> EntryId {
        let term = self.terms.last().copied().unwrap_or(self.base.1);
        EntryId { index: self.base.0 + self.terms.len() as u64, term }
    }

    /// Whether the known part of the log shows that it lacks this entry.
    pub(crate) fn lacks(&self, entry: EntryId) -> bool {
        let has_other =
            self.term_at(entry.index).is_some_and(|term| term != 0 && term != entry.term);
        has_other || self.last_entry().index < entry.index
    }

    fn term_at(&self, index: u64) -> Option<u64> {
        let place = index.checked_sub(self.base.0 + 1)?;
        self.terms.get(usize::try_from(place).ok()?).copied()
    }

    /// Stores entries with these `terms` after index `prev`. A conflicting entry is removed with
    /// all later ones. Returns whether there are new entries, and how many old ones were removed.
    pub(crate) fn add_entries(&mut self, prev: u64, terms: &[u64]) -> (bool, u64) {
        let before = self.last_entry();
        let mut is_new = false;
        for (index, term) in (prev + 1..).zip(terms) {
            if index <= self.base.0 || self.term_at(index) == Some(*term) {
                continue;
            }
            // Replies that overtake each other leave a gap. An entry that fits there is no conflict.
            if self.term_at(index) == Some(0) && *term <= before.term {
                self.terms[(index - self.base.0 - 1) as usize] = *term;
                self.mark_changed(index);
                is_new = true;
                continue;
            }
            let dropped = (before.index + 1).saturating_sub(index);
            self.set_last_index(index - 1);
            self.mark_changed(index);
            self.terms.extend(&terms[(index - prev - 1) as usize..]);
            return (true, dropped);
        }
        (is_new, 0)
    }

    /// Truncates or extends the log so that it ends at `index`. Unknown entries get term 0.
    pub(crate) fn set_last_index(&mut self, index: u64) {
        let length = usize::try_from(index.saturating_sub(self.base.0)).unwrap_or(usize::MAX);
        if length != self.terms.len() && length < 1 << 20 {
            self.mark_changed(1 + index.min(self.last_entry().index));
            self.terms.resize(length, 0);
        }
    }

    fn mark_changed(&mut self, index: u64) {
        self.changed_from = Some(self.changed_from.map_or(index, |known| known.min(index)));
    }

    /// A snapshot replaces the log up to `index`. The later entries stay if the log has the last
    /// entry of the snapshot.
    pub(crate) fn snapshot(&mut self, index: u64, term: Option<u64>) {
        if index <= self.base.0 {
            return;
        }
        let known = self.term_at(index);
        let keeps = term.is_none_or(|term| known == Some(term));
        let covered = if keeps { (index - self.base.0) as usize } else { self.terms.len() };
        self.terms.drain(..covered.min(self.terms.len()));
        self.base = (index, known.or(term).unwrap_or_default());
        self.mark_changed(index + 1);
        self.shown.commit = self.shown.commit.max(index);
    }

    /// Whether its term has changed since the last event.
    pub(crate) fn has_new_term(&self) -> bool {
        self.reported.term.unwrap_or_default() != self.shown.term
    }

    /// The commit index, if it has moved since the last event.
    pub(crate) fn new_commit(&self) -> Option<u64> {
        let commit = self.shown.commit;
        (self.reported.commit.unwrap_or_default() < commit).then_some(commit)
    }

    /// Returns the changes since the last call. `until` is set to `now`, so an event that merges
    /// several changes has the time of the last one.
    pub(crate) fn take_change(&mut self, now: u64) -> Change {
        fn update<T: Copy + Default + PartialEq>(reported: &mut Option<T>, new: T) -> Option<T> {
            let before = reported.replace(new).unwrap_or_default();
            (before != new).then_some(new)
        }
        let base = self.base.0;
        let log = self.changed_from.take().map(|from| {
            let from = from.max(base + 1);
            (from, self.terms.iter().skip((from - base - 1) as usize).copied().collect())
        });
        let reported = &mut self.reported;
        Change {
            role: update(&mut reported.role, drawn_role(self.shown.role)),
            term: update(&mut reported.term, self.shown.term),
            standing: update(&mut reported.standing, self.standing),
            commit: update(&mut reported.commit, self.shown.commit),
            applied: update(&mut reported.applied, self.applied),
            snapshot: update(&mut reported.snapshot, base),
            log,
            until: Some(now),
            ..Change::default()
        }
    }
}

fn drawn_role(role: Role) -> lab_picture::Role {
    match role {
        Role::Follower => lab_picture::Role::Follower,
        Role::Candidate => lab_picture::Role::Candidate,
        Role::Leader => lab_picture::Role::Leader,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The reply for index 3 has overtaken the one for the entries before it.
    fn with_a_gap() -> Lane {
        let mut lane = Lane::default();
        lane.add_entries(2, &[1]);
        lane
    }

    #[test]
    fn entries_that_fill_a_gap_drop_nothing() {
        let mut lane = with_a_gap();
        assert_eq!(lane.add_entries(0, &[1, 1]), (true, 0));
        assert_eq!(lane.terms, [1, 1, 1]);
    }

    #[test]
    fn entries_of_a_later_term_replace_a_gap_and_what_follows_it() {
        let mut lane = with_a_gap();
        assert_eq!(lane.add_entries(0, &[1, 2]), (true, 2));
        assert_eq!(lane.terms, [1, 2]);
    }
}
