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
