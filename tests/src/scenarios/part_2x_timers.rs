//! Part 2X: the election timer. Some messages restart it, others must not. The tests first measure
//! how long the submission usually waits, and judge by that.
//!
//! Only the *subject* is a real server. The test impersonates its peers. `must_stand` requires the
//! subject to start an election in time, although it keeps getting the given messages.

use lab_harness::rules::seconds;
use std::cell::Cell;

use super::*;

/// The number of waits that the test measures for a server.
const WAITS: usize = 10;
/// The waits are not random if they differ by less than the longest one divided by this number.
const SPREAD_PART: u32 = 20;
/// The pause between two messages of the test.
const PAUSE_MS: u64 = 20;

/// Goal: a server without messages waits for a different time before each election. It waits again
/// after each vote that it gives.
pub(crate) fn random_timeouts(lab: &Lab) {
    let script = ScriptedPeers::take_over(lab.cluster(3, Net::Reliable));
    let waits = script.waits(WAITS);
    let (shortest, longest) =
        script.reached(waits.iter().min().zip(waits.iter().max()), "an election");
    if longest.abs_diff(*shortest) < *longest / SPREAD_PART {
        script.fail(
            Breach::TIMEOUTS_NOT_RANDOM,
            format!("waits of different lengths before {} elections of one server", waits.len()),
            format!("the shortest took {}, the longest {}", seconds(*shortest), seconds(*longest)),
        );
    }
    if !script.takes_copies_of(&[Kind::RequestVote]) {
        return part_2a::many_elections(lab);
    }
    script.play(|term| {
        let begin = Instant::now();
        let mut voted_in = term;
        while begin.elapsed() < *longest * 3 {
            script.must_grant(voted_in, script.peer(1), EntryId::BEST)?;
            script.sleep_ms(PAUSE_MS);
            let stood = script.wiretap.last_candidacy(script.subject);
            if stood.is_some_and(|stood| voted_in < stood) {
                script.fail(
                    Breach::VOTE_WITHOUT_WAIT,
                    format!("server {} to wait again after it gave its vote", script.subject),
                    format!("it started an election right after its vote in term {voted_in}"),
                );
            }
            voted_in += 100;
        }
        Ok(())
    });
}

/// Goal: a server refuses candidates, and still starts an election itself.
pub(crate) fn refused_candidates(lab: &Lab) {
    let script = ScriptedPeers::take_over(lab.cluster(3, Net::Reliable));
    if !script.takes_copies_of(&[Kind::RequestVote, Kind::AppendEntries]) {
        return part_2a::many_elections(lab);
    }
    let other = script.peer(2);
    let limit = script.patience();
    let granted_count = Cell::new(0);
    let ask_with_empty_log = |term| {
        let answer = script.ask_vote(term, other, EntryId::default());
        granted_count.set(granted_count.get() + u64::from(answer.is_some_and(|it| it.yes)));
        // A granted vote rightly restarts the timer. So if wrongly granted votes keep the timer
        // from running out, report the votes, and not the timer.
        if limit / 2 < Duration::from_millis(granted_count.get() * PAUSE_MS) {
            script.fail(
                Breach::VOTE_FOR_STALE_LOG,
                format!(
                    "server {} to vote only for a log that reaches {}",
                    script.subject,
                    script.base()
                ),
                format!("it voted in term {term} for server {other}, whose log is empty"),
            );
        }
    };
    script.must_stand(
        limit,
        "vote requests of its own term, from candidates with older logs",
        ask_with_empty_log,
    );
    script.must_stand(limit, "vote requests of lower terms", |_| {
        script.ask_vote(1, other, script.base());
    });
    granted_count.set(0);
    let asked = Cell::new(0);
    script.must_stand(
        limit,
        "vote requests of higher and higher terms, from candidates with older logs",
        |term| {
            asked.set(asked.get() + 1);
            ask_with_empty_log(term + asked.get());
        },
    );
}

/// Goal: a server gets messages from the leader of a lower term, and still starts an election.
pub(crate) fn deposed_leader(lab: &Lab) {
    let script = ScriptedPeers::take_over(lab.cluster(3, Net::Reliable));
    if !script.takes_copies_of(&[Kind::AppendEntries]) {
        return part_2a::many_elections(lab);
    }
    let other = script.peer(2);
    let limit = script.patience();
    script.must_stand(limit, "heartbeats and entries from leaders of lower terms", |term| {
        script.ask_append(1, other, EntryId::default(), &[], 0);
        script.ask_append(term - 1, other, script.base(), &[script.entry(term - 1)], 0);
    });
}

/// Goal: a server that hears from its leader follows it, even if it was a candidate before, and even
/// if its log is too short for these messages.
pub(crate) fn hears_its_leader(lab: &Lab) {
    let script = ScriptedPeers::take_over(lab.cluster(3, Net::Reliable));
    if !script.takes_copies_of(&[Kind::AppendEntries]) {
        return part_2a::many_elections(lab);
    }
    let limit = script.patience();
    follow(&script, limit, 0);
    follow(&script, limit, 9);
}

/// Waits until the subject is a candidate, and then sends it heartbeats of that term for `limit`.
/// It must start no election. Their previous index is `missing` entries beyond the end of its log.
fn follow(script: &ScriptedPeers, limit: Duration, missing: u64) {
    let last = script.wiretap.last_candidacy(script.subject).unwrap_or_default();
    let term = script.next_candidacy(last);

    let begin = Instant::now();
    let base = script.base();
    let prev = EntryId { index: base.index + missing, ..base };
    let mut heard = 0;
    while begin.elapsed() < limit {
        match script.append(term, prev, &[], base.index) {
            Ok(_) => heard += 1,
            Err(_) if heard == 0 => {
                script.not_reached("a candidacy that lasts until a heartbeat arrives")
            }
            Err(_) => script.fail(
                Breach::LEADER_NOT_FOLLOWED,
                format!("server {} to follow the leader of term {term}", script.subject),
                format!(
                    "it started an election after {}; they come {PAUSE_MS} ms apart, and their previous \
                     index is {}",
                    counted(heard, "heartbeat", "heartbeats"),
                    prev.index
                ),
            ),
        }
        script.sleep_ms(PAUSE_MS);
    }
}
