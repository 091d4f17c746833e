//! Part 2X: the votes of a server. The test asks for them directly.

use std::sync::Arc;

use super::*;

/// The distance between the terms of two candidates. On an overloaded machine, the subject may stand
/// for election between their requests. Then it has voted for itself in the next terms.
const TERMS_APART: u64 = 100;

/// Goal: a server has one vote in each term, even if another candidate asks, the same request
/// arrives again, the server crashes, or it stands for election itself.
pub(crate) fn one_vote(lab: &Lab) {
    let puppets = Puppets::take_over(lab.cluster(3, Net::Reliable));
    let [one, other] = puppets.peers();

    puppets.play(|term| {
        puppets.must_grant(term, one, EntryId::BEST)?;
        let first = format!("it voted for server {one}");
        puppets.must_not_vote_again(term, other, &first);
        puppets.start_server(puppets.subject);
        puppets.must_not_vote_again(term, other, &format!("{first}, and then crashed"));
        puppets.must_not_be_below(term);
        // A vote only counts in its own term. A later term begins without a vote.
        let later = term + TERMS_APART;
        puppets.must_grant(later, other, EntryId::BEST)?;
        puppets.must_not_vote_again(later, one, &format!("it voted for server {other}"));
        Ok(())
    });

    // When the subject stands for election, it votes for itself. It must remember this vote, too.
    for crash in [false, true] {
        let before = puppets.wiretap.last_candidacy(puppets.subject).unwrap_or_default();
        let Some(term) = puppets.next_candidacy(before) else { return };
        let first = if crash {
            puppets.crash(puppets.subject);
            puppets.start_server(puppets.subject);
            "it stood for election itself, and then crashed"
        } else {
            "it stood for election itself"
        };
        puppets.must_not_vote_again(term, one, first);
    }
}

/// Goal: all peers ask for a vote at the same moment, and only one gets it.
pub(crate) fn votes_at_once(lab: &Lab) {
    const ROUNDS: u64 = 60;
    let puppets = Puppets::take_over(lab.cluster(5, Net::Reliable));
    let candidates = puppets.peers::<4>();
    // From now on, the subject hears from no leader, so it listens to every candidate.
    puppets.play(|term| puppets.must_grant(term, candidates[0], EntryId::BEST));
    let puppets = Arc::new(puppets);
    let mut granted = 0;

    for round in 1..=ROUNDS {
        let term = 10_000 + TERMS_APART * round;
        let answers = ask_at_once(&puppets, candidates.map(|candidate| (term, candidate)));
        granted += answers.iter().flatten().filter(|answer| answer.yes).count();
        puppets.must_not_be_below(term);
    }
    if granted == 0 {
        puppets.fail(
            Breach::VOTE_WITHHELD,
            format!("a vote for one of several candidates in {ROUNDS} terms, one after the other"),
            format!("server {} voted for none of them", puppets.subject),
        );
    }
}

/// These candidates ask for the subject's vote in their terms, all at the same moment. No term may
/// have two votes.
pub(super) fn ask_at_once(puppets: &Arc<Puppets>, asked: [(u64, usize); 4]) -> [Option<Answer>; 4] {
    let asking = asked.map(|(term, candidate)| {
        let puppets = puppets.clone();
        thread::spawn(move || puppets.ask_vote(term, candidate, EntryId::BEST))
    });
    let answers = asking.map(|asking| asking.join().expect("a question is answered"));
    let granted = asked.iter().zip(&answers).filter(|(_, answer)| answer.is_some_and(|it| it.yes));
    let granted: Vec<_> = granted.map(|(asked, _)| *asked).collect();
    for (number, (term, first)) in granted.iter().enumerate() {
        let again = granted[number + 1..].iter().find(|(again, _)| again == term);
        if let Some((_, second)) = again {
            puppets.fail(
                Breach::TWO_VOTES,
                format!("one vote of server {} in term {term}", puppets.subject),
                format!("it voted for servers {first} and {second}, which asked at once"),
            );
        }
    }
    answers
}

/// Goal: a vote needs a log that is at least as up to date. The last terms are compared first, then
/// the lengths.
pub(crate) fn up_to_date(lab: &Lab) {
    let puppets = Puppets::take_over(lab.cluster(3, Net::Reliable));
    let candidate = puppets.peer(2);

    puppets.play(|term| {
        // The log of the subject ends with an entry of `term` - 5 and one of `term` - 3.
        let base = puppets.base();
        let entries = [puppets.entry(term - 5), puppets.entry(term - 3)];
        puppets.must_match(term, base, &entries, base.index)?;
        let last = EntryId { index: base.index + 2, term: term - 3 };

        for (above, index, last_term) in
            [(1, last.index + 9, last.term - 1), (2, last.index - 1, last.term), (3, 0, 0)]
        {
            let behind = EntryId { index, term: last_term };
            let answer = puppets.ask_vote(term + above, candidate, behind);
            if answer.is_some_and(|answer| answer.yes) {
                puppets.fail(
                    Breach::VOTE_FOR_STALE_LOG,
                    format!("no vote of server {} for a log before {last}", puppets.subject),
                    format!("it voted for server {candidate}, whose log ends at {behind}"),
                );
            }
        }
        let longer = EntryId { index: last.index + 1, ..last };
        let of_later_term = EntryId { index: 1, term: last.term + 1 };
        for (later, log) in (1..).zip([last, longer, of_later_term]) {
            puppets.must_grant(term + later * TERMS_APART, candidate, log)?;
        }
        Ok(())
    });

    // A candidate has no leader, so it may not ignore the term of another candidate.
    let last = puppets.wiretap.last_candidacy(puppets.subject).unwrap_or_default();
    if let Some(stood) = puppets.next_candidacy(last) {
        let later = stood + TERMS_APART;
        puppets.ask_vote(later, candidate, EntryId::default());
        puppets.must_not_be_below(later);
    }
}

impl Puppets {
    /// The subject is in a much lower term, and the log is good enough, so it must grant its vote.
    /// If it stood for election itself meanwhile, its term is still lower. But it may take some time:
    /// a server that has heard from a leader may ignore candidates and their terms until an election
    /// timeout has passed (paper, section 6).
    pub(super) fn must_grant(&self, term: u64, candidate: usize, last: EntryId) -> PlayResult {
        // This is five seconds in total. No election timeout may be longer (E9).
        const QUESTIONS: u32 = 250;
        const PAUSE_MS: u64 = 20;
        let mut answer = self.ask_vote(term, candidate, last).ok_or(Overtaken)?;
        for _ in 1..QUESTIONS {
            if answer.yes || term <= answer.term {
                break;
            }
            self.sleep_ms(PAUSE_MS);
            answer = self.ask_vote(term, candidate, last).ok_or(Overtaken)?;
        }
        if term < answer.term {
            return Err(Overtaken);
        }
        if !answer.yes {
            self.fail(
                Breach::VOTE_WITHHELD,
                format!("server {} to vote for the first candidate of term {term}", self.subject),
                format!("it refused server {candidate}, whose log is up to date"),
            );
        }
        Ok(())
    }

    /// The subject has voted in `term`, so `candidate` may not get its vote now. `first` describes
    /// the first vote.
    pub(super) fn must_not_vote_again(&self, term: u64, candidate: usize, first: &str) {
        let answer = self.ask_vote(term, candidate, EntryId::BEST);
        if answer.is_some_and(|answer| answer.yes) {
            self.fail(
                Breach::TWO_VOTES,
                format!("one vote of server {} in term {term}: {first}", self.subject),
                format!("it voted for server {candidate} too"),
            );
        }
    }

    /// The subject was in `term`, so it may not return to an earlier one.
    pub(super) fn must_not_be_below(&self, term: u64) {
        // The answer to an old request has the current term. `state` may return a copy that is
        // updated later.
        let answer = self.ask_vote(1, self.peer(1), EntryId::default());
        if let Some(answer) = answer.filter(|answer| answer.term < term) {
            self.fail(
                Breach::TERM_FELL,
                format!("server {} in term {term} or a later one", self.subject),
                format!("it answered with term {}", answer.term),
            );
        }
    }

    /// Waits until the subject stands for election in a term after `term`, and returns that term.
    /// `None` if it does not, because it uses pre-votes.
    pub(super) fn next_candidacy(&self, term: u64) -> Option<u64> {
        let stood = || self.wiretap.last_candidacy(self.subject).filter(|later| term < *later);
        self.wait_for(Duration::from_secs(5), 1, stood)
    }
}
