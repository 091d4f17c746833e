//! Judges the answers of one server by Figure 2 and Figure 13.
//!
//! Correct servers differ: one cuts its log when it refuses, another ignores a request that begins
//! before its commit index. So the model keeps bounds: the log that the server must have, and the
//! logs that it may have.

use std::collections::BTreeMap;

use lab_cluster::Answer;
use lab_messages::EntryId;
use lab_rules::{Breach, Check, Violation};

use crate::history::{Leader, Log, PEERS, TERM_GAP, common_length, entry_at};

pub(crate) struct Model {
    server: usize,
    /// The highest term that it has shown, and the highest one that it has been sent.
    term: u64,
    term_sent: u64,
    /// The highest term that it has been sent since its last restart.
    term_heard: u64,
    /// The highest term in which it has voted, or has acknowledged an entry of that term.
    term_promised: u64,
    votes: BTreeMap<u64, usize>,
    /// The leaders whose requests have reached it, by their terms.
    winners: BTreeMap<u64, usize>,
    /// Its log begins with these entries, because it has acknowledged them.
    held: Log,
    /// Its log is a first part of one of these.
    possible: Vec<Log>,
    /// It knows that this many entries are committed, until it restarts.
    pub(crate) commit_min: usize,
    /// It cannot know that more than this many are.
    pub(crate) commit_max: usize,
    /// The highest commit index of a leader whose request it has accepted.
    told_commit: usize,
    has_restarted: bool,
}

impl Model {
    /// `server` is in `term`, and has applied its whole `log`.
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
            has_restarted: false,
        }
    }

    pub(crate) fn restart(&mut self) {
        self.term = self.term_promised; // No other server depends on a later one.
        (self.term_heard, self.commit_min) = (0, 0);
        self.has_restarted = true;
    }

    fn note_sent(&mut self, term: u64) {
        self.term_sent = self.term_sent.max(term);
        self.term_heard = self.term_heard.max(term);
    }

    /// The first breach before a restart, and the second after one.
    fn either(&self, breach: Breach, after_restart: Breach) -> Breach {
        if self.has_restarted { after_restart } else { breach }
    }

    fn last_held(&self) -> EntryId {
        entry_at(&self.held, self.held.len())
    }

    /// The server asks for votes in `term`, with a log that ends at `last`.
    pub(crate) fn stands(&mut self, term: u64, last: EntryId) -> Check {
        self.term = self.term.max(term);
        if term <= self.term_heard {
            return Ok(()); // A late thread may ask in the term of a request. That is no vote.
        }
        self.votes_for(term, self.server)?;
        if term <= self.term_sent {
            return Ok(()); // A request may have changed its log since it stood.
        }
        if last.is_behind(self.last_held()) {
            return Err(Violation::new(
                self.either(Breach::CANDIDACY_HIDES_ENTRIES, Breach::ENTRIES_FORGOTTEN),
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
        // A second leader needs a vote from the winner's majority.
        let has_lost = self.winners.get(&term).is_some_and(|winner| *winner != first);
        if first == candidate || (has_lost && candidate != self.server) {
            return Ok(());
        }
        Err(Violation::new(
            self.either(Breach::TWO_VOTES, Breach::VOTE_FORGOTTEN),
            format!(
                "one vote of server {} in term {term}: it gave it to server {first}",
                self.server
            ),
            format!("it gave it to server {candidate} too"),
        ))
    }

    /// Checks the term of an answer to a request of `term`.
    fn check_term(&mut self, term: u64, answer: Answer) -> Check {
        let (server, known) = (self.server, self.term);
        // A reply with term 0, or with the term of its request, may only hide the true one.
        let is_lower = answer.told_term < known && ![0, term].contains(&answer.told_term);
        self.term = known.max(if answer.yes { term } else { 0 }).max(answer.told_term);
        self.note_sent(term);
        if answer.yes && term < known {
            return Err(Violation::new(
                self.either(Breach::STALE_TERM_ACCEPTED, Breach::TERM_FORGOTTEN),
                format!(
                    "server {server}, which has shown term {known}, to refuse a request of term {term}"
                ),
                "it accepted the request",
            ));
        }
        if is_lower {
            return Err(Violation::new(
                self.either(Breach::TERM_FELL, Breach::TERM_FORGOTTEN),
                format!("server {server} in term {known} or a later one"),
                format!("it answered with term {}", answer.told_term),
            ));
        }
        Ok(())
    }

    /// The server may have voted in `term`, without an answer.
    pub(crate) fn may_vote(&mut self, term: u64) {
        self.note_sent(term);
    }

    /// The server has answered a `candidate` of `term`, whose log ends at `last`.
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
        // Such a vote gives the candidate nothing new, so a log that has grown since does not matter.
        let is_needless =
            [self.votes.get(&term), self.winners.get(&term)].contains(&Some(&candidate));
        self.votes_for(term, candidate)?;
        if !is_needless && last.is_behind(self.last_held()) {
            return Err(Violation::new(
                self.either(Breach::VOTE_FOR_STALE_LOG, Breach::VOTE_AFTER_CRASH),
                format!(
                    "server {server} to vote only for a log that reaches {}, which it acknowledged",
                    self.last_held()
                ),
                format!("it voted for server {candidate}, whose log ends at {last}"),
            ));
        }
        Ok(())
    }

    /// A request of `leader` is about to arrive. From now on, the server may remove all entries that
    /// this leader does not have.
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

    /// The server may have taken the entries of `leader` after `prev` up to `last`, without an answer.
    pub(crate) fn may_take(&mut self, leader: &Leader, prev: usize, last: usize, commit: usize) {
        self.note_sent(leader.term);
        let taken = self.logs_after(leader, prev, last);
        if self.term <= leader.term && !taken.is_empty() {
            self.possible.extend(taken);
            self.learn_commit(leader, commit);
        }
    }

    /// The logs that the server may have after it has taken these entries.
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

    /// The server has answered the entries of `leader` after `prev` up to `last`.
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
        let (server, entry) = (self.server, entry_at(&leader.log, prev));
        if !answer.yes {
            if must_accept && answer.term <= leader.term {
                return Err(Violation::new(
                    self.either(Breach::ENTRIES_LOST, Breach::ENTRIES_FORGOTTEN),
                    format!("server {server} to hold {entry}, which it acknowledged"),
                    "it refused the entries after it",
                ));
            }
            if answer.term <= leader.term {
                // It may commit the entries that this leader has confirmed before.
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
            // Its success may cover only the entries up to its commit index.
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

    /// The server has answered a snapshot of `leader` up to `last`.
    pub(crate) fn answers_snapshot(
        &mut self,
        leader: &Leader,
        last: usize,
        answer: Answer,
    ) -> Check {
        // Its reply may have only a term, which does not show whether it has refused.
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

    fn hold(&mut self, leader: &Leader, last: usize) {
        self.term_promised = self.term_promised.max(entry_at(&leader.log, last).term);
        if self.held.len() < last {
            self.held = leader.log[..last].to_vec();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn leader(term: u64, log: &[u64]) -> Leader {
        Leader::with_log(term, log.to_vec())
    }

    fn answer(term: u64, yes: bool) -> Answer {
        Answer { term, told_term: term, yes }
    }

    /// The server has acknowledged two entries of term 2.
    fn follower() -> Model {
        let mut model = Model::new(0, 1, &vec![1]);
        assert_eq!(model.answers_entries(&leader(2, &[1, 2, 2]), 1, 3, 1, answer(2, true)), Ok(()));
        model
    }

    fn breach(check: Check) -> Option<Breach> {
        check.err().map(|violation| violation.breach)
    }

    #[test]
    fn acknowledged_entries_stay_until_a_leader_lacks_them() {
        let refuses_after_3 = |mut model: Model, leader: Leader| {
            model.hears_from(&leader);
            breach(model.answers_entries(&leader, 3, 3, 1, answer(leader.term, false)))
        };
        assert_eq!(refuses_after_3(follower(), leader(3, &[1, 2, 2])), Some(Breach::ENTRIES_LOST));
        let mut cut = follower();
        cut.hears_from(&leader(3, &[1, 2, 3]));
        assert_eq!(refuses_after_3(cut, leader(4, &[1, 2, 2])), None);
    }

    #[test]
    fn a_refused_request_may_commit_the_entries_that_match() {
        let (mut model, leader) = (follower(), leader(2, &[1, 2, 2, 2, 2]));
        assert_eq!(model.answers_entries(&leader, 5, 5, 5, answer(2, false)), Ok(()));
        assert_eq!((model.commit_min, model.commit_max), (1, 3));
    }

    #[test]
    fn entries_need_a_matching_one_before_them() {
        let accepts_after = |prev| {
            breach(follower().answers_entries(&leader(3, &[1, 2, 3]), prev, 3, 1, answer(3, true)))
        };
        assert_eq!(accepts_after(2), None);
        assert_eq!(accepts_after(3), Some(Breach::ACCEPTS_WITHOUT_MATCH));
    }

    #[test]
    fn a_candidate_names_an_entry_that_it_may_have() {
        let stands = |index, term| breach(follower().stands(3, EntryId { index, term }));
        assert_eq!(stands(3, 2), None);
        assert_eq!(stands(2, 2), Some(Breach::CANDIDACY_HIDES_ENTRIES));
        assert_eq!([stands(4, 2), stands(3, 3)], [Some(Breach::CANDIDACY_CLAIMS_ENTRIES); 2]);
    }

    #[test]
    fn a_candidacy_before_the_last_request_may_name_an_older_log() {
        assert_eq!(breach(follower().stands(2, EntryId { index: 1, term: 1 })), None);
    }

    #[test]
    fn a_request_in_the_term_of_its_vote_is_a_second_vote_only_after_a_restart() {
        let stands_after_vote = |restarts| {
            let (mut model, last) = (follower(), EntryId { index: 3, term: 2 });
            assert_eq!(model.answers_candidate(5, 1, last, answer(5, true)), Ok(()));
            if restarts {
                model.restart();
            }
            breach(model.stands(5, last))
        };
        assert_eq!([false, true].map(stands_after_vote), [None, Some(Breach::VOTE_FORGOTTEN)]);
    }

    #[test]
    fn a_vote_goes_to_a_log_that_is_up_to_date() {
        let votes = |index, yes| {
            breach(follower().answers_candidate(50, 1, EntryId { index, term: 2 }, answer(50, yes)))
        };
        assert_eq!([votes(3, true), votes(2, false)], [None, None]);
        assert_eq!(votes(2, true), Some(Breach::VOTE_FOR_STALE_LOG));
        assert_eq!(votes(3, false), Some(Breach::VOTE_WITHHELD));
    }

    #[test]
    fn only_a_voter_of_a_loser_may_vote_again() {
        let votes_again = |first| {
            let (mut model, last) = (follower(), EntryId { index: 3, term: 2 });
            assert_eq!(model.answers_candidate(5, first, last, answer(5, true)), Ok(()));
            model.hears_from(&leader(5, &[1, 2, 2])); // This is server 1.
            breach(model.answers_candidate(5, 3, last, answer(5, true)))
        };
        assert_eq!([votes_again(2), votes_again(1)], [None, Some(Breach::TWO_VOTES)]);
    }

    #[test]
    fn a_crash_may_lose_the_term_of_a_refusal_but_not_of_a_vote() {
        let follows_old_leader = |index, has_voted| {
            let (mut model, last) = (follower(), EntryId { index, term: 2 });
            assert_eq!(model.answers_candidate(5, 1, last, answer(5, has_voted)), Ok(()));
            model.restart();
            breach(model.answers_entries(&leader(2, &[1, 2, 2]), 3, 3, 1, answer(2, true)))
        };
        assert_eq!(follows_old_leader(2, false), None);
        assert_eq!(follows_old_leader(3, true), Some(Breach::TERM_FORGOTTEN));
    }
}
