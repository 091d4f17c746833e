//! Part 2X: the votes of a server.
//!
//! Only the *subject* is a real server. The test impersonates its peers, and writes their requests.

use std::sync::Arc;

use super::*;

/// The distance between the terms of two candidates. On an overloaded machine, the subject may start
/// an election between their requests. Then it has voted for itself in the next terms.
const TERMS_APART: u64 = 100;

/// Goal: a server has one vote in each term, even if another candidate asks, the same request
/// arrives again, the server crashes, or it starts an election itself.
pub(crate) fn one_vote(lab: &Lab) {
    let script = ScriptedPeers::take_over(lab.cluster(3, Net::Reliable));
    if !script.takes_copies_of(&[Kind::RequestVote]) {
        return part_2x_crashes::with_real_peers(lab);
    }
    let [one, other] = script.peers();
    let must_remember = |term, rival, first: &str| {
        if lab.allows_restarts() {
            script.restart_subject();
            script.must_not_vote_again(term, rival, &format!("{first}, and then crashed"));
        }
    };

    script.play(|term| {
        script.must_grant(term, one, EntryId::BEST)?;
        let first = format!("it voted for server {one}");
        script.must_not_vote_again(term, other, &first);
        must_remember(term, other, &first);
        script.must_not_be_below(term);
        // A vote only counts in its own term. A later term begins without a vote.
        let later = term + TERMS_APART;
        script.must_grant(later, other, EntryId::BEST)?;
        script.must_not_vote_again(later, one, &format!("it voted for server {other}"));
        // The subject learns this term before it votes, so only the vote needs a save. A server
        // that ignores the term of a refused candidate learns both at once.
        let known = later + TERMS_APART;
        script.try_to_teach_term(known);
        script.must_grant(known, one, EntryId::BEST)?;
        must_remember(known, other, &first);
        Ok(())
    });

    // When the subject starts an election, it votes for itself. It must remember this vote, too.
    for crash in [false, lab.allows_restarts()] {
        let before = script.wiretap.last_candidacy(script.subject).unwrap_or_default();
        let term = script.next_candidacy(before);
        let first = if crash {
            script.crash(script.subject);
            script.restart_subject();
            "it started an election itself, and then crashed"
        } else {
            "it started an election itself"
        };
        script.must_not_vote_again(term, one, first);
    }
}

/// Goal: all peers ask for a vote at the same moment, and only one gets it.
pub(crate) fn votes_at_once(lab: &Lab) {
    const ROUNDS: u64 = 60;
    let script = ScriptedPeers::take_over(lab.cluster(5, Net::Reliable));
    if !script.takes_copies_of(&[Kind::RequestVote]) {
        return part_2x_crashes::with_real_peers(lab);
    }
    let candidates = script.peers::<4>();
    // From now on, the subject hears from no leader, so it listens to every candidate.
    script.play(|term| script.must_grant(term, candidates[0], EntryId::BEST));
    let script = Arc::new(script);
    let mut granted = 0;

    for round in 1..=ROUNDS {
        let term = 10_000 + TERMS_APART * round;
        let answers = ask_at_once(&script, candidates.map(|candidate| (term, candidate)));
        granted += answers.iter().flatten().filter(|answer| answer.yes).count();
        script.must_not_be_below(term);
    }
    if granted == 0 {
        script.fail(
            Breach::VOTE_WITHHELD,
            format!("a vote for one of several candidates in {ROUNDS} terms, one after the other"),
            format!("server {} voted for none of them", script.subject),
        );
    }
}

/// Sends a vote request for each pair of term and candidate in `asked`, all at the same moment, and
/// returns the answers. Fails the test if a term has two votes.
pub(super) fn ask_at_once(
    script: &Arc<ScriptedPeers>,
    asked: [(u64, usize); 4],
) -> [Option<Answer>; 4] {
    let asking = asked.map(|(term, candidate)| {
        let script = script.clone();
        thread::spawn(move || script.ask_vote(term, candidate, EntryId::BEST))
    });
    let answers = asking.map(|asking| asking.join().expect("a question is answered"));
    let granted = asked.iter().zip(&answers).filter(|(_, answer)| answer.is_some_and(|it| it.yes));
    let granted: Vec<_> = granted.map(|(asked, _)| *asked).collect();
    for (number, (term, first)) in granted.iter().enumerate() {
        let again = granted[number + 1..].iter().find(|(again, _)| again == term);
        if let Some((_, second)) = again {
            script.fail(
                Breach::TWO_VOTES,
                format!("one vote of server {} in term {term}", script.subject),
                format!("it voted for servers {first} and {second}, which asked at once"),
            );
        }
    }
    answers
}

/// Goal: a vote needs a log that is at least as up to date. The last terms are compared first, then
/// the lengths.
pub(crate) fn up_to_date(lab: &Lab) {
    let script = ScriptedPeers::take_over(lab.cluster(3, Net::Reliable));
    if !script.fits_design() {
        return part_2x_crashes::with_real_peers(lab);
    }
    let candidate = script.peer(2);

    script.play(|term| {
        // The log of the subject ends with an entry of `term` - 5 and one of `term` - 3.
        let base = script.base();
        let entries = [script.entry(term - 5), script.entry(term - 3)];
        script.must_match(term, base, &entries, base.index)?;
        let last = EntryId { index: base.index + 2, term: term - 3 };

        for (above, index, last_term) in
            [(1, last.index + 9, last.term - 1), (2, last.index - 1, last.term), (3, 0, 0)]
        {
            let behind = EntryId { index, term: last_term };
            let answer = script.ask_vote(term + above, candidate, behind);
            if answer.is_some_and(|answer| answer.yes) {
                script.fail(
                    Breach::VOTE_FOR_STALE_LOG,
                    format!("no vote of server {} for a log before {last}", script.subject),
                    format!("it voted for server {candidate}, whose log ends at {behind}"),
                );
            }
        }
        let longer = EntryId { index: last.index + 1, ..last };
        let later_entry = EntryId { index: 1, term: last.term + 1 };
        for (later, log) in (1..).zip([last, longer, later_entry]) {
            script.must_grant(term + later * TERMS_APART, candidate, log)?;
        }
        Ok(())
    });

    // A candidate has no leader, so it may not ignore the term of another candidate.
    let last = script.wiretap.last_candidacy(script.subject).unwrap_or_default();
    let later = script.next_candidacy(last) + TERMS_APART;
    script.ask_vote(later, candidate, EntryId::default());
    // The first answer may still have the old term.
    let answer = script.ask_vote(later, candidate, EntryId::default());
    if let Some(answer) = answer.filter(|answer| answer.term < later) {
        script.fail(
            Breach::TERM_NOT_ADOPTED,
            format!(
                "server {} to adopt term {later} from a candidate that it refuses",
                script.subject
            ),
            format!("it was asked twice, and answered with term {}", answer.term),
        );
    }
}
