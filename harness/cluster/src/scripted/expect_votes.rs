//! Checks how a server with scripted peers handles votes, terms and its election timer.

use lab_messages::{EntryId, Kind};
use lab_rules::{Act, Breach, Violation, seconds};
use labrt::time::{Duration, Instant};

use super::peers::{Overtaken, PlayResult, ScriptedPeers};
use super::requests::Answer;
use crate::raft::wiretap::RecordedMessage;

/// A server may take this many times as long as its longest wait while others send messages to it.
const TIMEOUT: u32 = 8;
/// The pause between these messages.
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

    /// The subject is in a much lower term, and the log is good enough, so it must grant its vote.
    /// If it started its own election meanwhile, its term is still lower.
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

    /// The subject has voted in `term`, so `candidate` may not get its vote now. `first` describes
    /// the first vote.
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

    /// The subject was in `term`, so it may not return to an earlier one.
    pub fn must_not_be_below(&self, term: u64) {
        let has_restarted = self.has_restarted(self.subject);
        self.must_know_term(
            term,
            if has_restarted { Breach::TERM_FORGOTTEN } else { Breach::TERM_FELL },
        );
    }

    /// The same, if a lower term is this `breach`.
    pub fn must_know_term(&self, term: u64, breach: Breach) {
        // The answer to an old request has the current term. `state` may return a copy that is
        // updated later.
        let answer = self.ask_vote(1, self.peer(1), EntryId::default());
        // A refusal may only repeat the term of its request. Other tests are about that.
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

    /// Lets the subject adopt `term` without giving its vote: the candidate has an empty log. Returns
    /// whether it has. Some servers ignore the term of such a candidate.
    pub fn try_to_teach_term(&self, term: u64) -> bool {
        let has_adopted = || {
            let answer = self.ask_vote(term, self.peer(2), EntryId::default());
            answer.is_some_and(|answer| term <= answer.term)
        };
        // A server that has heard from a leader may ignore all candidates for a while.
        self.wait_until(Duration::from_secs(5), PAUSE_MS, has_adopted)
    }

    /// Like [`try_to_teach_term`](Self::try_to_teach_term), for a scenario that needs it.
    pub fn teach_term(&self, term: u64) {
        if !self.try_to_teach_term(term) {
            self.not_reached(format!(
                "server {} to adopt term {term} from a candidate within 5 s",
                self.subject
            ));
        }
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

    /// The timeout for the subject to start an election, with a wide margin.
    pub fn patience(&self) -> Duration {
        self.waits(3).into_iter().max().unwrap_or_default() * TIMEOUT
    }

    /// The subject hears from a leader once. Then `speak` sends it `others`, and gets the leader's
    /// term. The subject must start an election within `limit`, which is its
    /// [`ScriptedPeers::patience`].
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

    /// Whether the subject's timer has run out since it `heard` the leader of `term`. A pre-vote shows that
    /// too, because the next request of the script may rightly end it.
    fn has_timed_out(&self, term: u64, heard: Duration) -> bool {
        let is_own =
            |it: &RecordedMessage| it.kind == Kind::PreVote && it.from == Some(self.subject);
        self.wiretap.last_candidacy(self.subject).is_some_and(|stood| term < stood)
            || self.uses_pre_votes() && self.wiretap.requests_after(heard).iter().any(is_own)
    }
}
