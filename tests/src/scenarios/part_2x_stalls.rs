//! Part 2X: threads that are stalled between two critical sections, or before they apply an entry.
//! Meanwhile the state may change.
//!
//! In the scripted tests, only the *subject* is a real server. The test impersonates its peers.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use lab_harness::rules::Occasion;

use super::part_2x_votes::ask_at_once;
use super::*;

/// Stalls that delay half of all lock acquisitions, thread starts and sends by up to `longest_ms`.
fn often(longest_ms: u64) -> Option<Stalls> {
    Some(Stalls { one_in: 2, longest: Duration::from_millis(longest_ms) })
}

/// Goal: a candidate has voted for itself, so it gives no other vote in its term, whenever another
/// server asks.
pub(crate) fn stalled_candidate(lab: &Lab) {
    const CANDIDACIES: usize = 15;
    const ASKING: usize = 4;
    let script = Arc::new(ScriptedPeers::take_over(lab.cluster(3, Net::Reliable)));
    if !script.takes_copies_of(&[Kind::RequestVote]) {
        return stalled_threads(lab);
    }
    let other = script.peer(1);
    script.suspect("L2");
    script.stall(script.subject, often(40));
    let scripted_term = Arc::new(AtomicU64::new(u64::MAX));
    let over = Flag::default();
    let ask = |_| {
        let script = script.clone();
        let scripted_term = scripted_term.clone();
        let over = over.clone();
        thread::spawn(move || ask_while_candidate(&script, other, &scripted_term, &over))
    };
    let asking: Vec<_> = (0..ASKING).map(ask).collect();
    let mut learns_terms = true;
    for _ in 0..CANDIDACIES {
        let state = script.reached(script.state(script.subject), "the server to tell its term");
        let term = state.term + 10;
        scripted_term.store(term, Ordering::Relaxed);
        // The subject votes for `other` in this term. In the next term, that old vote must not let
        // `other` get a new one.
        learns_terms = learns_terms && script.try_to_teach_term(term);
        script.ask_vote(term, other, EntryId::BEST);
        script.next_candidacy(term);
        script.sleep_ms(50);
    }
    over.set();
    join_all(asking);
}

/// Goal: two candidates of different terms ask for votes at the same time. The term never falls,
/// and no term has two votes.
pub(crate) fn stalled_votes(lab: &Lab) {
    const ROUNDS: u64 = 40;
    let script = ScriptedPeers::take_over(lab.cluster(5, Net::Reliable));
    if !script.takes_copies_of(&[Kind::RequestVote]) {
        return stalled_threads(lab);
    }
    let candidates = script.peers::<4>();
    // From now on, the subject hears from no leader, so it listens to every candidate.
    script.play(|term| script.must_grant(term, candidates[0], EntryId::BEST));
    script.suspect("L3");
    script.stall(script.subject, often(20));
    let script = Arc::new(script);

    for round in 1..=ROUNDS {
        let terms = [10_000 + 10 * round, 10_001 + 10 * round];
        let asked = [0, 1, 2, 3].map(|number| (terms[number % 2], candidates[number]));
        let answers = ask_at_once(&script, asked);
        let told = answers.iter().flatten().map(|answer| answer.term).max().unwrap_or_default();
        script.must_not_be_below(told);
        // If the subject voted in the later term, its last save must have that term and that vote.
        let has_vote = |number: &usize| answers[*number].is_some_and(|answer| answer.yes);
        if let Some(number) = [1, 3].into_iter().find(has_vote)
            && lab.allows_restarts()
        {
            script.restart_subject();
            script.stall(script.subject, often(20));
            let first = format!("it voted for server {}, and then crashed", candidates[number]);
            script.must_not_vote_again(terms[1], candidates[4 - number], &first);
            script.must_not_be_below(told);
        }
    }
}

/// Goal: several messages of one leader are handled at the same time, and the log has all their
/// entries afterwards.
pub(crate) fn stalled_appends(lab: &Lab) {
    const ROUNDS: usize = 20;
    let script = Arc::new(ScriptedPeers::take_over(lab.cluster(3, Net::Reliable)));
    if !script.fits_design() {
        return stalled_threads(lab);
    }
    script.suspect("L3");
    script.stall(script.subject, often(20));
    for _ in 0..ROUNDS {
        script.play(|term| append_at_once(&script, term));
    }
}

fn append_at_once(script: &Arc<ScriptedPeers>, term: u64) -> PlayResult {
    const LENGTHS: [usize; 6] = [6, 2, 4, 6, 1, 3];
    let base = script.base();
    let entries: Vec<_> = (0..6).map(|_| script.entry(term)).collect();
    let sent = LENGTHS.map(|length| {
        let script = script.clone();
        let entries = entries[..length].to_vec();
        thread::spawn(move || script.must_match(term, base, &entries, base.index))
    });
    join_all(sent.into()).into_iter().collect::<PlayResult>()?;

    // A commit may come while the applier looks for more entries. Nothing else wakes it then.
    let last = EntryId { index: base.index + entries.len() as u64, term };
    for commit in last.index - 3..=last.index {
        script.must_match(term, last, &[], commit)?;
        script.must_apply_with_heartbeats(commit)?;
        script.sleep_ms(script.random(0..=20));
    }
    Ok(())
}

/// Goal: a snapshot reaches the apply channel in order, although committed entries before it are
/// not applied yet.
pub(crate) fn stalled_deliveries(lab: &Lab) {
    const ROUNDS: usize = 6;
    let cluster = lab.snapshotting_cluster(3, Net::Reliable);
    cluster.agree(3);
    for _ in 0..ROUNDS {
        let away = cluster.after(cluster.check_one_leader(), cluster.random(1..=2));
        cluster.stall(away, often(1000));
        cluster.agree_times(5, 2);
        cluster.disconnect(away);
        cluster.agree_times(12, 2);
        cluster.connect(away);
        cluster.sleep_ms(2000);
        cluster.stall(away, None);
        cluster.agree(3);
    }
}

/// Goal: five servers agree and lose no entry, while their threads are stalled between critical
/// sections, requests arrive twice, and leaders change. Afterwards each server still works.
pub(crate) fn stalled_threads(lab: &Lab) {
    const SERVERS: usize = 5;
    const ROUNDS: usize = 40;
    let cluster = lab.cluster(SERVERS, Net::Reliable);
    let soon = Delay::uniform(Duration::ZERO, Duration::from_millis(100));
    cluster.network().set_duplicates(Some(Duplicates { per_mille: 500, delay: soon }));
    cluster.suspect("L5");
    for _ in 0..ROUNDS {
        stall_at_random(&cluster);
        if cluster.chance(400) {
            cluster.all().for_each(|server| cluster.connect(server));
        }
        if cluster.chance(500) {
            cluster.disconnect(cluster.random(cluster.all()));
        }
        // Two calls of `start` at once must not get the same index.
        let starts = [(); 2].map(|()| {
            let cluster = cluster.clone();
            thread::spawn(move || cluster.start_everywhere())
        });
        join_all(starts.into());
        cluster.sleep_ms(cluster.random(0..=400));
    }
    cluster.stall_all(None);
    cluster.network().set_duplicates(None);
    cluster.all().for_each(|server| cluster.connect(server));
    cluster.agree(SERVERS);

    cluster.network().set_long_delays(false);
    if clock() == Some(Clock::Virtual) {
        interrupt_elections(&cluster);
    }
    cluster.check_each_leads();
}

/// The stalls are as long as the delay of a message, the time between messages, or an election.
fn stall_at_random(cluster: &Cluster) {
    let longest = Duration::from_millis([10, 100, 600][cluster.random(0..3)]);
    cluster.stall_all(Some(Stalls { one_in: cluster.random(2..=8), longest }));
}

/// Lets a server with a later term and an older log disturb the leader, while threads are stalled.
/// The next leader could restart a timer that has stopped then, so each round ends before it wins.
fn interrupt_elections(cluster: &Cluster) {
    const ROUNDS: usize = 20;
    for _ in 0..ROUNDS {
        let rival = cluster.random(cluster.all());
        cluster.connect_only(&cluster.all_but(rival));
        cluster.agree(cluster.len() - 1);
        stall_at_random(cluster);
        cluster.sleep_ms(cluster.random(0..=1000));
        // Otherwise the leader would usually learn the rival's term from a reply.
        let deaf = cluster.hold(move |it| it.is_request() && it.called() == Some(rival));
        cluster.connect(rival);
        cluster.wait_for_occasion(Occasion::Candidacy, Some(rival), Duration::from_secs(2));
        cluster.sleep_ms(cluster.random(5..=300));
        discard(deaf);
        cluster.stall_all(None);
        cluster.check_timers_run();
    }
}

/// Asks the subject to vote for `other` in its current term, again and again until `over` is
/// set. The test began all terms up to `scripted_term`, and the subject began the later ones.
fn ask_while_candidate(
    script: &ScriptedPeers,
    other: usize,
    scripted_term: &AtomicU64,
    over: &Flag,
) {
    let mut last = 0;
    while !over.is_set() {
        script.sleep_ms(1);
        let Some(state) = script.state(script.subject) else { continue };
        if state.term <= last.max(scripted_term.load(Ordering::Relaxed)) {
            continue;
        }
        last = state.term;
        script.must_not_vote_again(last, other, "it started an election itself");
    }
}
