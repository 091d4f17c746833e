//! Rules A1, A2, A3, A4, A5, A6 and A7: how a follower handles AppendEntries, and the log that
//! results. This file checks the first four. `c_commit` checks A5, and `e_elections` checks A6.

use lab_messages::{Entry, EntryId};

use crate::breach::{Rule, breaches, r};
use crate::observations::{Observations, OpenCall};
use crate::{Breach, Check, Moment, Violation, before_crash, seconds, shown};

#[rustfmt::skip]
pub(crate) const RULES: &[Rule] = &[
    r("A1", "a heartbeat is an ordinary AppendEntries",
        "run the same checks on a heartbeat, and let it advance the commit index too"),
    r("A2", "a follower truncates its log only at the first conflicting entry, and appends all new entries",
        "compare entry by entry: truncate where the terms differ, append what is missing, and keep the rest"),
    r("A3", "a previous index beyond the end of the log is a mismatch",
        "refuse the request, and report where the log ends"),
    r("A4", "the term of the previous entry must match, too",
        "another term at the same index is a mismatch"),
    r("A5", "the commit index follows the leader's, up to the last entry that the message covers",
        "advance commit_index to the smaller of leader_commit and prev_log_index + entries.len()"),
    r("A6", "a refused request changes nothing else",
        "reply immediately, append nothing, and commit nothing"),
    r("A7", "the commit index never goes back",
        "a smaller leader_commit is stale, so ignore it"),
];

breaches! {
    ENTRIES_DIFFER: Latent of ["A2", "A4"], suggests ["A4", "A2", "A3", "P2", "C7"], follows Actor,
        "two different entries have the same index and term";
    LEADER_REWROTE_LOG: Latent of ["A2", "L3"], suggests ["A2", "L3", "A6", "C7"], follows Actor,
        "a leader changes an entry that it has sent";
    SUCCESS_BEYOND_END: Latent of ["A1", "A3"], proves ["A3", "A1", "A4"], follows Actor,
        "a follower accepts entries after one that it does not have";
    SUCCESS_AT_OTHER_TERM: Latent of ["A1", "A4"], proves ["A4", "A1", "A3"], follows Actor,
        "a follower accepts entries after one of another term";
    ACCEPTS_WITHOUT_MATCH: Latent of ["A3", "A4"], suggests ["A4", "A3", "A2", "A1", "N5", "P1"],
        follows Actor, "a follower accepts entries after one that is not in its log";
    HEARTBEAT_UNCHECKED: Latent of ["A1", "A4"], proves ["A1", "A4", "A3"], follows Actor,
        "a follower accepts a heartbeat that does not match its log";
    VOTE_WITH_WRONG_LOG: Latent of ["A2", "E6"], suggests ["A2", "E6", "L5"], follows Actor,
        "a server votes for a log that lacks entries which it has acknowledged or sent";
    REPLACED_ENTRY_KEPT: Latent of ["A2", "A4"], proves ["A2", "A4"], follows Actor,
        "a follower claims old entries after one of a later leader";
    STALE_LEADER_ACCEPTED: Latent of ["A6", "E10"], proves ["E10", "A6"], follows Actor,
        "a server accepts entries from the leader of an earlier term";
    ENTRIES_LOST: Latent of ["A2", "N5"], suggests ["A2", "N5", "L5"], follows Actor,
        "a follower acts as if it had lost entries that it has acknowledged";
    CONFLICT_KEPT: Latent of ["P1"] + unsaved, suggests ["A2", "P1"], follows Actor,
        "a follower acknowledges a conflicting entry, and saves nothing";
    NEW_ENTRY_LOST: Latent of ["A2"], proves ["A2"], follows Actor,
        "a follower acknowledges a new entry, and then denies that it has it";
    APPLIED_UNVERIFIED: Latent of ["A5", "A6"], suggests ["A5", "A6", "A1"], follows Actor,
        "a follower applies an entry that no message has confirmed";
    ENTRY_MOVED: Latent of ["A1", "A3"], suggests ["A3", "A1", "C3"], follows Actor,
        "a server applies a command at another index than the one it was sent for";
    STALE_COMMIT_ADOPTED: Latent of ["A5", "A6"], suggests ["A6", "A5", "E10"], follows Actor,
        "a server applies an entry that only a former leader has called committed";
    STALE_LEADER_OBEYED: Latent of ["A6", "E10"], suggests ["A6", "E10", "A5", "A1"], follows Actor,
        "a server's log or commit index is wrong after requests of a former leader";
    STALE_ENTRIES_STORED: Latent of ["A2", "A6"], suggests ["A6", "A2", "E10"], follows Actor,
        "a follower acts as if it had lost entries, after a request of a former leader";
    STAND_IN_TERM: Deviation, suggests ["N7", "A1"], follows Actor,
        "a heartbeat names a committed entry with another term";
    COMMIT_WENT_BACK: Harm, suggests ["A7", "C3", "S2"], follows Actor,
        "a server applies entries again after a message with a lower commit index";
}

impl Observations {
    /// Checks A2 when leader `server` of `term` sends this entry: the leader must not have changed
    /// its log. This is leader append-only of Figure 3, which reports also file under A2.
    pub(crate) fn check_leader_appends(&mut self, server: usize, term: u64, id: EntryId) -> Check {
        let Some(earlier) = self.entries.extend_log(term, id) else { return Ok(()) };
        let earlier = EntryId { term: earlier, ..id };
        Err(Violation::new(
            Breach::LEADER_REWROTE_LOG,
            format!("leader {server} of term {term} to keep {earlier}, which it named before"),
            format!("it named term {} for that index", id.term),
        ))
    }

    /// Checks for a deviation from N7 when leader `server` of `term` sends a heartbeat after
    /// `prev`. Returns whether the term of `prev` may be a *stand-in*, a placeholder for the real
    /// term: the leader has received an entry for this index, but no server has sent one with this
    /// term. No follower can match it, so the heartbeat shows nothing of the leader's log.
    pub(crate) fn check_stand_in(&mut self, server: usize, term: u64, prev: EntryId) -> bool {
        // At its snapshot's index, a leader needs no stand-in: it keeps that term for elections.
        let is_kept = prev.index == self.servers[server].saved.snapshot_index;
        if is_kept || !self.entries.is_unsent(prev) || self.never_got(server, prev.index) {
            return false;
        }
        // A heartbeat may leave late, so compare only with entries that this term or an earlier one
        // has committed.
        if self.committed.missing(term + 1, prev).is_some()
            && let Some(known) = self.committed.entry_at(prev.index)
        {
            self.check_aside(Err(Violation::new(
                Breach::STAND_IN_TERM,
                format!("leader {server} to name {known} with that term"),
                format!("its heartbeat named that index with term {}", prev.term),
            )));
        }
        true
    }

    /// Checks A4 when `server` sends an entry after one of `prev_term`: all entries with this index
    /// and term are the same, and so are the entries before them. Figure 3, log matching.
    pub(crate) fn check_same_entry(
        &mut self,
        server: usize,
        id: EntryId,
        entry: &Entry<'_>,
        prev_term: u64,
    ) -> Check {
        let sent = self.entries.send(id.index, entry, prev_term, server, self.at);
        let Some(first) = sent else { return Ok(()) };
        let describe = |command: &[u8], prev_term: u64| {
            format!("{}, after an entry of term {prev_term}", shown(command))
        };
        Err(Violation::new(
            Breach::ENTRIES_DIFFER,
            format!(
                "every entry at {id} to be the same: server {} sent {} at {}",
                first.sender,
                describe(&first.command, first.prev_term),
                seconds(first.at)
            ),
            format!("server {server} sent {}", describe(entry.command.bytes(), prev_term)),
        )
        .recalling([Moment::Server(first.sender, first.at)]))
    }

    /// Whether `call` is a heartbeat after an entry that nobody has sent.
    pub(crate) fn is_after_unsent(&self, call: &OpenCall) -> bool {
        call.is_heartbeat() && call.confirmed_entry().is_some_and(|it| self.entries.is_unsent(it))
    }

    /// Checks A1, A3 and A4 when `server` accepts entries after `prev`, or a heartbeat.
    pub(crate) fn check_success(&self, server: usize, call: &OpenCall, prev: EntryId) -> Check {
        let has_prev = prev.index <= self.servers[server].snapshot_sent_max()
            || self.entries.has_reached(prev, server)
            || self.may_have_written_alone(server, prev);
        // The server's committed entries match every leader's log, so it may accept a stand-in for
        // their term.
        let may_be_committed = || {
            let entry = self.committed.entry_at(prev.index);
            !self.has_fixed_voters || entry.is_some_and(|it| self.entries.has_reached(it, server))
        };
        if has_prev || self.is_after_unsent(call) && may_be_committed() {
            return Ok(());
        }
        let has_other = self.entries.has_reached_index(prev.index, server);
        let other = self.entries.other_than(prev, server);
        let other = other.map_or(String::new(), |other| format!("; it received {other} before"));
        let OpenCall { from, term, .. } = call;
        let is_heartbeat = call.is_heartbeat();
        let what = if is_heartbeat { "a heartbeat" } else { "entries" };
        let (breach, why) = if is_heartbeat && self.refuses_entries[usize::from(has_other)] {
            (Breach::HEARTBEAT_UNCHECKED, "; with entries, such a request was refused")
        } else if has_other {
            (Breach::SUCCESS_AT_OTHER_TERM, "")
        } else {
            (Breach::SUCCESS_BEYOND_END, "")
        };
        Err(Violation::new(
            breach,
            format!("server {server} to refuse {what} after {prev}, which it never received"),
            format!("it replied success to leader {from} of term {term}{other}{why}"),
        )
        .unproven_if(self.may_be_damaged(server)))
    }

    /// Refines a `REPLACED_ENTRY_KEPT` violation: `server` has acknowledged `held`, but names a log
    /// that ends at `last`. Old entries after `held` prove A2 only if the server has received them,
    /// and no snapshot or restart has changed its log.
    pub(crate) fn explain_kept_entries(
        &self,
        violation: Violation,
        server: usize,
        held: EntryId,
        last: EntryId,
    ) -> Violation {
        if violation.breach != Breach::REPLACED_ENTRY_KEPT {
            return violation;
        }
        let cause = if !self.entries.has_reached(last, server) {
            Some("E6")
        } else {
            self.servers[server].snapshots_received.contains(&held.index).then_some("N5")
        };
        violation.unproven_if(self.may_be_damaged(server)).likely_caused_by(cause)
    }

    /// Checks A2, N5 and P1 when `server` refuses entries after `prev` from the leader of its own
    /// term: it must not have acknowledged `prev` before. The server may have forgotten entries
    /// that a snapshot covers.
    pub(crate) fn check_refusal(&self, server: usize, call: &OpenCall, prev: EntryId) -> Check {
        let held = call.arrival.log_end.acknowledged_in(call.term);
        // Some servers refuse messages that begin before their commit index, and reply where to
        // continue.
        let goes_on_later = prev.index < call.index_max.min(self.servers[server].commit.possible());
        let commit_max = if self.has_fixed_voters { self.committed.max } else { u64::MAX };
        let mut covered = self.snapshots.index_max(commit_max);
        if self.coverage.may_hide_blank_entries() {
            covered = commit_max;
        }
        let is_covered = goes_on_later || prev.index <= covered || self.is_after_unsent(call);
        let Some(held) = held.filter(|held| !is_covered && prev.index <= held.entry.index) else {
            return Ok(());
        };
        let known = &self.servers[server];
        let has_crashed = held.incarnation != known.incarnation;
        let OpenCall { from, term, .. } = call;
        let follows_snapshot = known.own_snapshots.contains(&prev.index.saturating_sub(1));
        let breach = if has_crashed {
            Breach::ENTRIES_FORGOTTEN
        } else if held.replaced_by_old_up_to().is_some() {
            Breach::STALE_ENTRIES_STORED
        } else {
            Breach::ENTRIES_LOST
        };
        Err(Violation::new(
            breach,
            format!("server {server} to hold {held}{}", before_crash(has_crashed)),
            format!(
                "it refused AppendEntries after {prev} from leader {from} of term {term}{}",
                held.older_message(server)
            ),
        )
        .recalling(held.moments(server))
        .suspecting(follows_snapshot.then_some("N1")))
    }
}
