//! Part 2X: crashes at every step. After a crash, a server must remember everything that it sent
//! before.
//!
//! In the scripted tests, only the *subject* is a real server. The test impersonates its peers.

use std::sync::Arc;

use lab_harness::random::escalate;
use lab_harness::rules::Occasion;
use parking_lot::Mutex;

use super::*;

/// How many crash points a test tries: after one step of the server, after two, and so on. The real
/// clock has no steps, so there the crash comes right after the answer.
fn steps_tried() -> u64 {
    if clock() == Some(Clock::Virtual) { 60 } else { 8 }
}

/// Goal: a server remembers a vote that it has sent, even if it crashes at the next steps. In half of
/// the rounds it knows the term already, so that only the vote is new.
pub(crate) fn crash_at_vote(lab: &Lab) {
    /// No round begins after this time. A server that has just started may ignore candidates for a
    /// while, and then gets fewer rounds.
    const TIME_MAX: Duration = Duration::from_secs(60);
    let script = ScriptedPeers::take_over(lab.cluster(3, Net::Reliable));
    if !script.takes_copies_of(&[Kind::RequestVote]) {
        return with_real_peers(lab);
    }
    let [one, other] = script.peers();
    script.network().set_crashed_traffic_arrives(true);
    let mut vote_count = 0;
    let mut learns_terms = true;
    for (round, steps) in (1..).zip((1..=steps_tried()).rev()).take_while(|_| now() < TIME_MAX) {
        let term = 1000 * round;
        let known = if round % 2 == 0 { term } else { term - 100 };
        learns_terms = learns_terms && script.try_to_teach_term(known);
        if !learns_terms {
            // This server adopts a term only when it votes. So it gets a vote request of an earlier
            // term, which shows that it listens to candidates.
            let _ = script.must_grant(term - 100, one, EntryId::BEST);
        }
        // A server that does not compare logs has already voted in `try_to_teach_term`.
        let has_voted = has_answered(&script, term, Field::VoteGranted);
        script.crash_in_steps(script.subject, steps);
        script.ask_vote(term, one, EntryId::BEST);
        script.restart_subject();
        if !has_voted && has_answered(&script, term, Field::VoteGranted) {
            vote_count += 1;
            let first = format!("it voted for server {one}, and then crashed");
            script.must_not_vote_again(term, other, &first);
            script.must_not_be_below(term);
        }
    }
    if vote_count == 0 {
        script.not_reached("a vote for a candidate whose log is up to date");
    }
}

/// Goal: a candidate remembers its vote for itself after it has sent its requests.
pub(crate) fn crash_at_candidacy(lab: &Lab) {
    let script = ScriptedPeers::take_over(lab.cluster(3, Net::Reliable));
    if !script.takes_copies_of(&[Kind::RequestVote]) {
        return with_real_peers(lab);
    }
    let other = script.peer(1);
    let doomed = crash_at_vote_request(&script);
    for _ in 0..steps_tried() / 3 {
        let last = script.wiretap.last_candidacy(script.subject).unwrap_or_default();
        *doomed.lock() = script.machine(script.subject).map(|machine| (last, machine));
        let term = script.next_candidacy(last);
        script.sleep_ms(1);
        script.restart_subject();
        script.must_not_vote_again(term, other, "it started an election itself, and then crashed");
    }
}

/// Goal: a server still has its acknowledged entries after a crash at any step, and the entries
/// that it removed do not return. It also remembers the term of its leader.
pub(crate) fn crash_at_append(lab: &Lab) {
    let script = ScriptedPeers::take_over(lab.cluster(3, Net::Reliable));
    if !script.fits_design() {
        return with_real_peers(lab);
    }
    let leader = script.peer(1);
    script.network().set_crashed_traffic_arrives(true);
    let base = script.base();
    let mut acknowledged_count = 0;
    for steps in 1..=steps_tried() {
        // Each leader replaces the entries of the one before it.
        let term = 1000 * steps;
        let entries: Vec<_> = (0..3).map(|_| script.entry(term)).collect();
        script.crash_in_steps(script.subject, steps);
        script.replicate(term, leader, base, &entries, base.index);
        script.restart_subject();
        if !has_answered(&script, term, Field::Success) {
            continue;
        }
        acknowledged_count += 1;
        let last = EntryId { index: base.index + 3, term };
        let kept = script.replicate(term, leader, last, &[], base.index);
        if kept.is_some_and(|kept| kept.term <= term && !kept.yes) {
            script.fail(
                Breach::ENTRIES_FORGOTTEN,
                format!("server {} to hold {last}, which it acknowledged", script.subject),
                "it crashed, and then refused the entries after it",
            );
        }
        // This heartbeat changes only the term. Nothing depends on that term, so only this test
        // requires the server to save it.
        let later = term + 500;
        if script.replicate(later, leader, last, &[], base.index).is_some_and(|it| it.yes) {
            script.restart_subject();
            script.must_know_term(later, Breach::TERM_SAVED_LATE);
        }
    }
    if acknowledged_count == 0 {
        script.not_reached("an acknowledgement of entries that continue the log");
    }
}

/// Goal: a server crashes at any step while it makes or receives snapshots. After the restart, its
/// log continues its snapshot.
pub(crate) fn crash_at_snapshot(lab: &Lab) {
    let cluster = lab.snapshotting_cluster(3, Net::Reliable);
    cluster.agree(3);
    for round in 0..20 {
        let victim = cluster.random(cluster.all());
        match round % 3 {
            0 => cluster.crash_at_new_snapshot(victim),
            1 => cluster.crash_in_steps(victim, cluster.random(1..=400)),
            _ => cluster.crash_in_steps(victim, cluster.random(1..=3000)),
        }
        cluster.agree_times(10, 2);
        cluster.restart(victim);
        cluster.sleep_ms(cluster.random(0..=300));
        if round % 4 == 3 {
            cluster.agree(3);
        }
    }
    cluster.all().for_each(|server| cluster.restart(server));
    cluster.agree(3);
}

/// Runs in place of a scripted test if the servers do not accept the requests of scripted peers.
pub(super) fn with_real_peers(lab: &Lab) {
    if lab.allows_restarts() { storm(lab) } else { part_2x_stalls::stalled_threads(lab) }
}

/// Goal: seven servers agree and lose no entry. They crash at any step and are disconnected, and
/// every request arrives twice, late, or never.
pub(crate) fn storm(lab: &Lab) {
    const SERVERS: usize = 7;
    let cluster = lab.cluster(SERVERS, Net::Unreliable);
    let late = Delay::uniform(Duration::ZERO, Duration::from_millis(1500));
    let network = cluster.network();
    network.set_duplicates(Some(Duplicates { per_mille: 1000, delay: late }));
    network.set_crashed_traffic_arrives(true);
    disturb(&cluster, 40);
    network.set_long_reordering(true);
    disturb(&cluster, 40);

    network.set_long_reordering(false);
    network.set_duplicates(None);
    network.set_reliable(true);
    // This also restarts servers that were going to crash later.
    cluster.all().for_each(|server| cluster.restart(server));
    cluster.agree(SERVERS);
    restart_candidates_of_a_minority(&cluster);
    escalate(&cluster);
}

/// Checks that a minority elects nobody, even if its candidates restart and then ask the same
/// voters again.
fn restart_candidates_of_a_minority(cluster: &Cluster) {
    const CANDIDACIES: usize = 12;
    const LIMIT: Duration = Duration::from_secs(3);
    /// Makes the threads of a restarted server race with each other, and with the first replies.
    const STALLS: Stalls = Stalls { one_in: 2, longest: Duration::from_millis(40) };
    let leader = cluster.check_one_leader();
    let ring: Vec<usize> = cluster.all().map(|steps| cluster.after(leader, steps)).collect();
    let (majority, minority) = ring.split_at(cluster.quorum().size());
    cluster.divide(&[minority, majority]);
    // A leader of the minority would lack this entry, and overwrite it at the end.
    cluster.start_many(leader, 1);
    for _ in 0..CANDIDACIES {
        // With pre-votes, a minority has no candidate.
        let Some(candidate) = cluster.wait_for_occasion(Occasion::Candidacy, None, LIMIT) else {
            break;
        };
        if minority.contains(&candidate) {
            cluster.sleep_ms(20);
            cluster.restart_on_side(candidate, minority, STALLS);
            cluster.sleep_ms(50);
            cluster.stall(candidate, None);
        }
    }
    cluster.start_everywhere();
    cluster.connect_only(&ring);
    cluster.agree(cluster.len());
}

/// Returns a slot that the caller fills with a term and a machine. That machine crashes as soon as
/// the subject sends a vote request with a higher term.
fn crash_at_vote_request(script: &ScriptedPeers) -> Arc<Mutex<Option<(u64, Machine)>>> {
    let doomed = Arc::new(Mutex::new(None::<(u64, Machine)>));
    let armed = doomed.clone();
    let subject = script.subject;
    script.watch(move |message| {
        if message.is_of(Direction::Request, Kind::RequestVote, subject)
            && let Some((_, machine)) = armed
                .lock()
                .take_if(|(last, _)| message.request_term().is_some_and(|term| *last < term))
        {
            labrt_host::event::after(Duration::ZERO, move || machine.crash());
        }
    });
    doomed
}

/// Whether the subject has sent a positive answer to a request of `term`.
fn has_answered(script: &ScriptedPeers, term: u64, yes: Field) -> bool {
    let is_it = |it: &RecordedMessage| (it.to, it.term) == (script.subject, Some(term));
    let answers = script.wiretap.all(Stage::ReplySent, is_it);
    answers.iter().any(|answer| answer.says(yes) == Some(true))
}

/// Submits commands to all servers, while random servers crash (at once or some steps later),
/// restart, and are disconnected.
fn disturb(cluster: &Cluster, rounds: usize) {
    for _ in 0..rounds {
        let server = cluster.random(cluster.all());
        match cluster.random(0..6) {
            0 | 1 => cluster.crash_in_steps(server, cluster.random(1..=400)),
            2 => cluster.crash(server),
            3 => cluster.disconnect(server),
            _ => {}
        }
        let down: Vec<usize> =
            cluster.all().filter(|server| !cluster.is_running(*server)).collect();
        if cluster.chance(500) || down.len() >= 3 {
            down.iter().for_each(|server| cluster.restart(*server));
        }
        if cluster.chance(300) {
            cluster.all().filter(|server| cluster.is_up(*server)).for_each(|s| cluster.connect(s));
        }
        cluster.start_everywhere();
        cluster.sleep_ms(cluster.random(0..=150));
    }
}
