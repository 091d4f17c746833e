//! A model that checks the replies of one server against Figure 2 and Figure 13.
//!
//! Correct servers differ: one truncates its log when it rejects a request, and another ignores a
//! request that begins before its commit index. So the model tracks bounds: the log that the server
//! must have, and the logs that it may have.

use std::collections::{BTreeMap, BTreeSet};

use lab_cluster::Answer;
use lab_messages::EntryId;
use lab_rules::{Breach, Check, Violation};

use crate::history::{Leader, Log, PEERS, TERM_GAP, common_length, entry_at};

pub(crate) struct Model {
    server: usize,
    /// The highest term that the server has revealed (`term`), and that it was sent (`term_sent`).
    term: u64,
    term_sent: u64,
    /// The highest term that the server was sent since its last restart.
    term_heard: u64,
    /// The highest term in which the server has voted, or of which it has acknowledged an entry.
    term_promised: u64,
    votes: BTreeMap<u64, usize>,
    /// The leaders whose requests have reached the server, by term.
    winners: BTreeMap<u64, usize>,
    /// The server's log must begin with these entries, because it has acknowledged them.
    held: Log,
    /// The server's log is a prefix of one of these.
    possible: Vec<Log>,
    /// A lower bound on the server's commit index. A restart resets it.
    pub(crate) commit_min: usize,
    /// An upper bound on the server's commit index.
    pub(crate) commit_max: usize,
    /// The highest commit index that the server may have learned from a leader's request.
    told_commit: usize,
    since_restart: Option<Answers>,
    held_at_restart: Option<EntryId>,
}

/// A server's replies since its last restart. If it contradicts these replies, the restart
/// is not to blame.
#[derive(Default)]
struct Answers {
    term_max: u64,
    /// The terms in which it has granted a vote.
    votes: BTreeSet<u64>,
}

impl Model {
    /// The model of a `server` that is in `term`, and has applied its whole `log`.
    pub(crate) fn new(server: usize, term: u64, log: &Log) -> Self {
        Self {
            server,
            term,
            term_sent: term,
            term_heard: term,
            term_promised: term,
            votes: BTreeMap::new(),
            winners: BTreeMap::new(),
            held: log.clone(),
            possible: vec![log.clone()],
            commit_min: 0,
            commit_max: log.len(),
            told_commit: 0,
            since_restart: None,
            held_at_restart: None,
        }
    }

    pub(crate) fn restart(&mut self) {
        self.term = self.term_promised; // No other server depends on a later term.
        self.term_heard = 0;
        self.commit_min = 0;
        self.since_restart = Some(Answers::default());
        self.held_at_restart = Some(self.last_held());
    }

    fn record_sent(&mut self, term: u64) {
        self.term_sent = self.term_sent.max(term);
        self.term_heard = self.term_heard.max(term);
    }

    /// Names the violation of a server that acts as if its log ended at `last`: `by_restart` if it
    /// had acknowledged more before its last restart, and otherwise `breach`.
    fn lost_after(&self, last: EntryId, breach: Breach, by_restart: Breach) -> Breach {
        if self.held_at_restart.is_some_and(|held| last.is_behind(held)) {
            by_restart
        } else {
            breach
        }
    }

    /// Names the violation of a server that acts in the old `term`: `TERM_FORGOTTEN` if a restart
    /// can explain that, and otherwise `breach`.
    fn unless_forgotten(&self, breach: Breach, term: u64) -> Breach {
        match &self.since_restart {
            Some(answers) if answers.term_max <= term => Breach::TERM_FORGOTTEN,
            _ => breach,
        }
    }

    fn last_held(&self) -> EntryId {
        entry_at(&self.held, self.held.len())
    }

    /// Checks the server's own vote request in `term`, which claims a log that ends at `last`.
    pub(crate) fn check_vote_request(&mut self, term: u64, last: EntryId) -> Check {
        self.term = self.term.max(term);
        if term <= self.term_heard {
            return Ok(()); // A delayed thread may send a term that it has adopted, without voting.
        }
        self.votes_for(term, self.server)?;
        if term <= self.term_sent {
            return Ok(()); // A request may have changed the log since the election began.
        }
        if last.is_behind(self.last_held()) {
            return Err(Violation::new(
                self.lost_after(last, Breach::CANDIDACY_HIDES_ENTRIES, Breach::ENTRIES_FORGOTTEN),
                format!(
                    "a log of server {} that reaches {}, which it acknowledged",
                    self.server,
                    self.last_held()
                ),
                format!("it asks for votes in term {term} with a log that ends at {last}"),
            ));
        }
        let index = usize::try_from(last.index).unwrap_or(usize::MAX);
        if !self.possible.iter().any(|log| index <= log.len() && entry_at(log, index) == last) {
            return Err(Violation::new(
                Breach::CANDIDACY_CLAIMS_ENTRIES,
                format!("a log of server {} with only entries that it may have kept", self.server),
                format!("it asks for votes in term {term} with a log that ends at {last}"),
            ));
        }
        Ok(())
    }

    fn votes_for(&mut self, term: u64, candidate: usize) -> Check {
        self.term_promised = self.term_promised.max(term);
        let first = *self.votes.entry(term).or_insert(candidate);
        // A voter of a losing candidate may vote again for another peer: a second leader would need
        // a vote from the winner's majority.
        let has_lost = self.winners.get(&term).is_some_and(|winner| *winner != first);
        if first == candidate || (has_lost && candidate != self.server) {
            return Ok(());
        }
        let breach = match &self.since_restart {
            Some(answers) if !answers.votes.contains(&term) => Breach::VOTE_FORGOTTEN,
            _ => Breach::TWO_VOTES,
        };
        Err(Violation::new(
            breach,
            format!(
                "one vote of server {} in term {term}: it gave it to server {first}",
                self.server
            ),
            format!("it gave it to server {candidate} too"),
        ))
    }

    /// Checks the term of an answer to a request of `term`.
    fn check_term(&mut self, term: u64, answer: Answer) -> Check {
        let server = self.server;
        let known = self.term;
        // A reply with term 0, or with its request's term, does not show that the server's term
        // fell.
        let is_lower = answer.told_term < known && ![0, term].contains(&answer.told_term);
        self.term = known.max(if answer.yes { term } else { 0 }).max(answer.told_term);
        self.record_sent(term);
        if answer.yes && term < known {
            return Err(Violation::new(
                self.unless_forgotten(Breach::STALE_TERM_ACCEPTED, term),
                format!(
                    "server {server}, which has shown term {known}, to refuse a request of term {term}"
                ),
                "it accepted the request",
            ));
        }
        if is_lower {
            return Err(Violation::new(
                self.unless_forgotten(Breach::TERM_FELL, answer.told_term),
                format!("server {server} in term {known} or a later one"),
                format!("it answered with term {}", answer.told_term),
            ));
        }
        // A rejection may just echo its request's term, which reveals nothing about the server's.
        if let Some(answers) = &mut self.since_restart
            && (answer.yes || answer.told_term != term)
        {
            answers.term_max = answers.term_max.max(answer.told_term);
        }
        Ok(())
    }

    /// Records a vote request of `term` that got no reply. The server may have voted.
    pub(crate) fn may_vote(&mut self, term: u64) {
        self.record_sent(term);
    }

    /// Checks the server's reply to a `candidate` of `term`, whose log ends at `last`.
    pub(crate) fn answers_candidate(
        &mut self,
        term: u64,
        candidate: usize,
        last: EntryId,
        answer: Answer,
    ) -> Check {
        let is_first = self.term.max(self.term_sent) + TERM_GAP / 2 < term;
        self.check_term(term, answer)?;
        let server = self.server;
        if !answer.yes {
            let is_good = self.possible.iter().all(|log| !last.is_behind(entry_at(log, log.len())));
            // A server that hears from a leader may ignore candidates, but then also their terms.
            if is_first && is_good && answer.term == term {
                return Err(Violation::new(
                    Breach::VOTE_WITHHELD,
                    format!(
                        "server {server} to grant its vote of term {term}, which no reply has given away"
                    ),
                    format!(
                        "it refused server {candidate}, whose log ends at {last} and is up to date"
                    ),
                ));
            }
            return Ok(());
        }
        // A repeated vote, or a vote for the term's winner, changes nothing. So it is legal even if
        // the server's log has grown since.
        let is_needless =
            [self.votes.get(&term), self.winners.get(&term)].contains(&Some(&candidate));
        self.votes_for(term, candidate)?;
        if let Some(answers) = &mut self.since_restart {
            answers.votes.insert(term);
        }
        if !is_needless && last.is_behind(self.last_held()) {
            return Err(Violation::new(
                self.lost_after(last, Breach::VOTE_FOR_STALE_LOG, Breach::VOTE_AFTER_CRASH),
                format!(
                    "server {server} to vote only for a log that reaches {}, which it acknowledged",
                    self.last_held()
                ),
                format!("it voted for server {candidate}, whose log ends at {last}"),
            ));
        }
        Ok(())
    }

    /// Records that a request of `leader` is about to arrive. From then on, the server may remove
    /// all entries that this leader does not have.
    pub(crate) fn hears_from(&mut self, leader: &Leader) {
        self.winners.insert(leader.term, (self.server + leader.peer + 1) % (PEERS + 1));
        if self.term <= leader.term {
            self.held.truncate(common_length(&self.held, &leader.log));
        }
    }

    /// Whether the server must accept the entries after `prev` from the leader of its term. It may
    /// refuse a request that begins before its commit index.
    pub(crate) fn must_accept(&self, leader: &Leader, prev: usize) -> bool {
        self.term <= leader.term && (self.commit_max..=self.held.len()).contains(&prev)
    }

    /// Records that the entries of `leader` after `prev` up to `last` got no reply. The server may
    /// have appended them.
    pub(crate) fn may_take(&mut self, leader: &Leader, prev: usize, last: usize, commit: usize) {
        self.record_sent(leader.term);
        let taken = self.logs_after(leader, prev, last);
        if self.term <= leader.term && !taken.is_empty() {
            self.possible.extend(taken);
            self.learn_commit(leader, commit);
        }
    }

    /// The logs that the server may have after it has accepted these entries.
    fn logs_after(&self, leader: &Leader, prev: usize, last: usize) -> Vec<Log> {
        let after = |log: &Log| match common_length(log, &leader.log) {
            common if common < prev => None,
            common if common < last => Some(leader.log[..last].to_vec()),
            _ => Some(log.clone()),
        };
        self.possible.iter().filter_map(after).collect()
    }

    fn learn_commit(&mut self, leader: &Leader, commit: usize) {
        self.told_commit = self.told_commit.max(commit);
        let verified = self.possible.iter().map(|log| common_length(log, &leader.log)).max();
        self.commit_max = self.commit_max.max(self.told_commit.min(verified.unwrap_or_default()));
    }

    /// Checks the server's reply to the entries of `leader` after `prev` up to `last`.
    pub(crate) fn answers_entries(
        &mut self,
        leader: &Leader,
        prev: usize,
        last: usize,
        commit: usize,
        answer: Answer,
    ) -> Check {
        let must_accept = self.must_accept(leader, prev);
        self.check_term(leader.term, answer)?;
        let server = self.server;
        let entry = entry_at(&leader.log, prev);
        if !answer.yes {
            if must_accept && answer.term <= leader.term {
                return Err(Violation::new(
                    self.lost_after(
                        entry_at(&leader.log, prev.saturating_sub(1)),
                        Breach::ENTRIES_LOST,
                        Breach::ENTRIES_FORGOTTEN,
                    ),
                    format!("server {server} to hold {entry}, which it acknowledged"),
                    "it refused the entries after it",
                ));
            }
            if answer.term <= leader.term {
                // Even while it rejects, the server may commit entries that match this leader's
                // log.
                self.learn_commit(leader, commit);
            }
            return Ok(());
        }
        let taken = self.logs_after(leader, prev, last);
        if taken.is_empty() {
            return Err(Violation::new(
                Breach::ACCEPTS_WITHOUT_MATCH,
                format!("server {server} to refuse entries after {entry}, which is not in its log"),
                if prev == last { "it accepted a heartbeat" } else { "it accepted them" },
            ));
        }
        if prev < self.commit_max {
            // The server may have ignored a request that begins before its commit index, and still
            // report success.
            self.possible.extend(taken);
        } else {
            self.possible = taken;
            self.hold(leader, last);
            self.commit_min = self.commit_min.max(commit.min(last));
        }
        self.possible.sort_unstable();
        self.possible.dedup();
        self.learn_commit(leader, commit);
        Ok(())
    }

    /// Checks the server's reply to a snapshot of `leader` up to `last`.
    pub(crate) fn answers_snapshot(
        &mut self,
        leader: &Leader,
        last: usize,
        answer: Answer,
    ) -> Check {
        // The reply may contain only a term, which does not show whether the server rejected the
        // snapshot.
        let yes = answer.yes && self.term <= leader.term;
        self.check_term(leader.term, Answer { yes, ..answer })?;
        if !yes {
            return Ok(());
        }
        // A server that has these entries may wait for their commit index (Figure 13, step 6).
        if self.possible.iter().all(|log| common_length(log, &leader.log) < last) {
            self.commit_min = self.commit_min.max(last);
        }
        self.possible = self.logs_after(leader, 0, last);
        self.hold(leader, last);
        self.learn_commit(leader, last);
        Ok(())
    }

    /// Records that the server has acknowledged the log of `leader` up to `last`.
    fn hold(&mut self, leader: &Leader, last: usize) {
        self.term_promised = self.term_promised.max(entry_at(&leader.log, last).term);
        if self.held.len() < last {
            self.held = leader.log[..last].to_vec();
        }
    }
}

#[cfg(test)]
mod tests;
