//! Checks how the *subject*, the one real server among scripted peers, handles votes, terms and its
//! election timer.

use lab_messages::{EntryId, Kind};
use lab_rules::{Act, Breach, Violation, seconds};
use labrt::time::{Duration, Instant};

use super::peers::{Overtaken, PlayResult, ScriptedPeers};
use super::requests::Answer;
use crate::raft::wiretap::RecordedMessage;

/// A safety factor: while the subject gets messages that must not restart its timer, it may take
/// this many times its longest measured election timeout.
const TIMEOUT_FACTOR: u32 = 8;
/// The pause between two requests that the script repeats.
const PAUSE_MS: u64 = 20;

impl ScriptedPeers {
    /// Asks for a vote until the subject adopts the term. A server that has heard from a leader may ignore
    /// candidates and their terms until an election timeout has passed (paper, section 6).
    pub(super) fn ask_vote_until_heard(
        &self,
        term: u64,
        candidate: usize,
        last: EntryId,
    ) -> Option<Answer> {
        // This is five seconds in total. No election timeout may be longer (E9).
        const QUESTIONS: u32 = 250;
        let mut answer = self.ask_vote(term, candidate, last)?;
        for _ in 1..QUESTIONS {
            if answer.yes || term <= answer.term {
                break;
            }
            self.sleep_ms(PAUSE_MS);
            answer = self.ask_vote(term, candidate, last)?;
        }
        Some(answer)
    }

    /// Checks that the subject grants its vote. The subject must be in a much lower term, and the
    /// log that ends at `last` must be up to date. Then its term is still lower after an election
    /// of its own.
    pub fn must_grant(&self, term: u64, candidate: usize, last: EntryId) -> PlayResult {
        let answer = self.ask_vote_until_heard(term, candidate, last).ok_or(Overtaken)?;
        if term < answer.term {
            return Err(Overtaken);
        }
        if !answer.yes {
            self.fail(
                Breach::VOTE_WITHHELD,
                format!(
                    "server {} to grant its vote of term {term}, which no reply has given away",
                    self.subject
                ),
                format!("it refused server {candidate}, whose log is up to date"),
            );
        }
        Ok(())
    }

    /// Checks that the subject refuses `candidate`, because it has already voted in `term`. `first`
    /// describes the first vote.
    pub fn must_not_vote_again(&self, term: u64, candidate: usize, first: &str) {
        let answer = self.ask_vote(term, candidate, EntryId::BEST);
        if answer.is_some_and(|answer| answer.yes) {
            self.fail(
                if self.has_restarted(self.subject) {
                    Breach::VOTE_FORGOTTEN
                } else {
                    Breach::TWO_VOTES
                },
                format!("one vote of server {} in term {term}: {first}", self.subject),
                format!("it voted for server {candidate} too"),
            );
        }
    }

    /// Checks that the subject, which has been in `term`, has not returned to an earlier term.
    pub fn must_not_be_below(&self, term: u64) {
        let has_restarted = self.has_restarted(self.subject);
        self.must_know_term(
            term,
            if has_restarted { Breach::TERM_FORGOTTEN } else { Breach::TERM_FELL },
        );
    }

    /// Like `must_not_be_below`, but reports a lower term as `breach`.
    pub fn must_know_term(&self, term: u64, breach: Breach) {
        // Ask with an outdated vote request, because its reply must have the current term. `state`
        // may return a copy that is updated later.
        let answer = self.ask_vote(1, self.peer(1), EntryId::default());
        // Tolerate a refusal that merely echoes the term of its request. Other tests check for
        // that.
        let tells_term = || self.state(self.subject).is_some_and(|state| term <= state.term);
        if let Some(answer) = answer
            && answer.term < term
            && !(answer.term == 1 && tells_term())
        {
            self.fail(
                breach,
                format!("server {} in term {term} or a later one", self.subject),
                format!("it answered with term {}", answer.term),
            );
        }
    }

    /// Waits until the subject starts an election in a term after `term`, and returns that term.
    pub fn next_candidacy(&self, term: u64) -> u64 {
        let stood = || self.wiretap.last_candidacy(self.subject).filter(|later| term < *later);
        let awaited = format!(
            "server {}, which hears from no leader, to start an election within 5 s",
            self.subject
        );
        self.reached(self.wait_for(Duration::from_secs(5), 1, stood), &awaited)
    }

    /// Tries to make the subject adopt `term` without voting, through a candidate with an empty
    /// log. Returns whether the subject has adopted it. Some servers ignore the term of such a
    /// candidate.
    pub fn try_to_teach_term(&self, term: u64) -> bool {
        let has_adopted = || {
            let answer = self.ask_vote(term, self.peer(2), EntryId::default());
            answer.is_some_and(|answer| term <= answer.term)
        };
        // A server that has heard from a leader may ignore all candidates for a while.
        self.wait_until(Duration::from_secs(5), PAUSE_MS, has_adopted)
    }

    /// The time that the subject waits before each of its next `count` elections.
    pub fn waits(&self, count: usize) -> Vec<Duration> {
        let mut waits = Vec::new();
        let mut last = self.wiretap.last_candidacy(self.subject).unwrap_or_default();
        let mut since = None;
        while waits.len() < count {
            let term = self.next_candidacy(last);
            let now = Instant::now();
            waits.extend(since.map(|since| now - since));
            last = term;
            since = Some(now);
        }
        waits
    }

    /// Measures the subject's election timeout, and returns it with a wide margin.
    pub fn patience(&self) -> Duration {
        self.waits(3).into_iter().max().unwrap_or_default() * TIMEOUT_FACTOR
    }

    /// Checks that the subject starts an election within `limit`, which is its
    /// [`ScriptedPeers::patience`], after it has heard from a leader once. Meanwhile `speak` keeps
    /// sending it other requests, and gets the leader's term as its argument. `others` describes
    /// those requests.
    pub fn must_stand(&self, limit: Duration, others: &str, speak: impl Fn(u64)) {
        self.play(|term| {
            let base = self.base();
            self.must_match(term, base, &[], base.index)?;
            let heard = labrt_host::now();
            while !self.has_timed_out(term, heard) {
                if heard + limit < labrt_host::now() {
                    let subject = self.subject;
                    let time = seconds(limit);
                    let heard = seconds(heard);
                    let expected = format!(
                        "server {subject} to start an election in under {time}: it last heard \
                         from its leader at {heard}"
                    );
                    let seen = format!("it has asked for no vote; it only got {others}");
                    let late = Violation::new(Breach::ELECTION_TIMER_RESTARTED, expected, seen);
                    self.fail_with(late.within(limit).by(Act::Nothing(subject)));
                }
                speak(term);
                self.sleep_ms(PAUSE_MS);
            }
            Ok(())
        });
    }

    /// Whether the subject's timer has run out since it `heard` the leader of `term`. A pre-vote
    /// counts too, because the script's next request may legitimately end the pre-vote before an
    /// election starts.
    fn has_timed_out(&self, term: u64, heard: Duration) -> bool {
        let is_own =
            |it: &RecordedMessage| it.kind == Kind::PreVote && it.from == Some(self.subject);
        self.wiretap.last_candidacy(self.subject).is_some_and(|stood| term < stood)
            || self.uses_pre_votes() && self.wiretap.requests_after(heard).iter().any(is_own)
    }
}
