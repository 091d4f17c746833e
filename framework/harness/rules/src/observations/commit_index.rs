//! Infers from messages how high the commit index of a server can be.

use std::collections::BTreeSet;

/// The commit index of one server, as far as its messages show it.
#[derive(Clone, Default)]
pub(crate) struct CommitIndex {
    /// The server can know that the log up to here is committed.
    pub(super) known: u64,
    /// The highest commit index from a leader that the server followed.
    pub(super) from_leader: u64,
    /// The highest commit index in a message of that leader that the server refused. The server may
    /// commit up to there, as far as this leader has confirmed its log before.
    from_refused: u64,
    /// Up to this index, the server's log matches that of the leader of `term`.
    verified: u64,
    term: u64,
    /// The AppendEntries that the server is handling now. It may still accept or refuse them.
    handling: Vec<Heartbeat>,
    /// The highest commit index in messages of leaders whose term was not over.
    pub(crate) received_max: u64,
    /// The highest commit index in messages with entries, including those of deposed leaders.
    pub(crate) received_with_entries_max: u64,
    /// The commit index in the last message of a leader.
    latest: Option<u64>,
    /// The commit indexes of messages that arrived when the server already knew a higher one.
    lower: BTreeSet<u64>,
    /// The highest commit index in messages that the server must refuse, because their term is
    /// over.
    pub(crate) received_stale_max: u64,
    /// Whether the server has crashed, and has not heard from a leader since.
    pub(crate) has_no_leader_since_restart: bool,
}

/// The fields of an AppendEntries that can raise a commit index. Despite the name, the request may
/// have entries.
#[derive(Clone, Copy)]
pub(super) struct Heartbeat {
    pub(super) call: u64,
    pub(super) term: u64,
    /// The message confirms the log up to this index.
    pub(super) verified: u64,
    pub(super) leader_commit: u64,
    pub(super) has_entries: bool,
}

impl CommitIndex {
    /// Handles a restart. The last incarnation may have accepted and saved the messages that it was
    /// handling. The new incarnation is in `term_min` or a later term.
    pub(super) fn begin_incarnation(&mut self, term_min: u64) {
        for heartbeat in std::mem::take(&mut self.handling) {
            self.follow(heartbeat);
        }
        self.term = self.term.min(term_min);
        self.latest = None;
        self.lower.clear();
        self.has_no_leader_since_restart = self.known > 0;
    }

    /// The highest commit index that the server can have now.
    pub(crate) fn possible(&self) -> u64 {
        let from_leader = self.handling.iter().map(|heartbeat| heartbeat.leader_commit).max();
        let current_heartbeats =
            self.handling.iter().filter(|heartbeat| self.term <= heartbeat.term);
        let verified = current_heartbeats.map(|heartbeat| heartbeat.verified).max();
        let from_leader =
            self.from_leader.max(self.from_refused).max(from_leader.unwrap_or_default());
        self.known.max(from_leader.min(self.verified.max(verified.unwrap_or_default())))
    }

    /// The highest index up to which the server's log can match that of the leader of `term`.
    pub(super) fn verified(&self, term: u64) -> u64 {
        let handled = self.handling.iter().filter(|heartbeat| heartbeat.term == term);
        let handled = handled.map(|heartbeat| heartbeat.verified).max().unwrap_or_default();
        if self.term == term { self.verified.max(handled) } else { handled }
    }

    /// The term of the last leader that the server has followed.
    pub(super) fn leader_term(&self) -> u64 {
        self.term
    }

    /// Records that a leader's message arrives. `shown_term` is the term of the server.
    pub(super) fn hear(&mut self, heartbeat: Heartbeat, shown_term: u64) {
        self.latest = Some(heartbeat.leader_commit);
        let is_over = heartbeat.term < shown_term;
        let received_max =
            if is_over { &mut self.received_stale_max } else { &mut self.received_max };
        *received_max = heartbeat.leader_commit.max(*received_max);
        if heartbeat.has_entries {
            self.received_with_entries_max =
                heartbeat.leader_commit.max(self.received_with_entries_max);
        }
        if heartbeat.leader_commit < self.known {
            self.lower.insert(heartbeat.leader_commit);
        }
        self.has_no_leader_since_restart = false;
        self.handling.push(heartbeat);
    }

    /// Looks for a leader's lower commit index that explains why the server applies `index` again,
    /// after it has applied everything up to `last`. The server may have moved its own commit index
    /// back to it.
    pub(crate) fn moved_back(&self, last: u64, index: u64) -> Option<u64> {
        let latest = self.latest.filter(|latest| *latest < last);
        let just_before = || self.lower.get(&(index - 1)).copied().filter(|lower| *lower > 0);
        if index <= last { latest.or_else(just_before) } else { None }
    }

    /// Records that the server has answered the message, and whether it `accepted` it.
    pub(super) fn answer(&mut self, call: u64, accepted: bool) {
        let place = self.handling.iter().position(|heartbeat| heartbeat.call == call);
        if let Some(heartbeat) = place.map(|place| self.handling.swap_remove(place))
            && accepted
        {
            self.follow(heartbeat);
        }
    }

    /// Records that the server refuses the message because of its log, and not because of its term.
    pub(super) fn mismatches(&mut self, call: u64) {
        let is_it = |heartbeat: &&Heartbeat| heartbeat.call == call && heartbeat.term == self.term;
        if let Some(heartbeat) = self.handling.iter().find(is_it) {
            self.from_refused = self.from_refused.max(heartbeat.leader_commit);
        }
    }

    fn follow(&mut self, Heartbeat { term, verified, leader_commit, .. }: Heartbeat) {
        if self.term < term {
            self.term = term;
            self.verified = 0;
        }
        if self.term == term {
            self.verified = self.verified.max(verified);
        }
        self.from_leader = self.from_leader.max(leader_commit);
        self.raise(leader_commit.min(verified).max(self.from_leader.min(self.verified)));
    }

    /// Records that the server can know that everything up to `index` is committed.
    pub(super) fn raise(&mut self, index: u64) {
        self.known = self.known.max(index);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The possible commit index after the leader of term 1 has confirmed the log up to 4, and the
    /// server has then refused a message of `term`.
    fn possible_after_refusal(term: u64) -> u64 {
        let mut commit = CommitIndex::default();
        let first =
            Heartbeat { call: 1, term: 1, verified: 4, leader_commit: 0, has_entries: true };
        commit.hear(first, 1);
        commit.answer(1, true);
        commit.hear(Heartbeat { call: 2, term, verified: 9, leader_commit: 8, ..first }, 1);
        commit.mismatches(2);
        commit.answer(2, false);
        commit.possible()
    }

    #[test]
    fn a_refused_message_commits_only_what_its_own_leader_has_confirmed() {
        assert_eq!([possible_after_refusal(1), possible_after_refusal(2)], [4, 0]);
    }

    #[test]
    fn a_lower_commit_index_explains_why_entries_come_again_after_it() {
        let mut commit = CommitIndex::default();
        for (call, leader_commit) in [(1, 6), (2, 4), (3, 6)] {
            let heartbeat =
                Heartbeat { call, term: 1, verified: 6, leader_commit, has_entries: false };
            commit.hear(heartbeat, 1);
            commit.answer(call, true);
        }
        assert_eq!(commit.moved_back(6, 5), Some(4));
        assert_eq!(commit.moved_back(6, 6), None, "no leader had commit index 5");
        assert_eq!(commit.moved_back(6, 8), None, "index 8 was not delivered before");
    }
}
