//! Part 2X: the cost of a peer that cannot be reached, or whose log differs.

use super::*;

/// Goal: a disconnected peer does not cost more and more messages.
pub(crate) fn silent_peer_costs_little(lab: &Lab) {
    const SERVERS: usize = 3;
    /// The usual limit of 20 calls a second for each server, doubled for the elections of the
    /// disconnected one.
    const CALLS_A_SECOND_MAX: u64 = 2 * 3 * 20;
    let cluster = lab.cluster(SERVERS, Net::Reliable);
    for _ in 0..3 {
        cluster.one(&cluster.random_command(), SERVERS);
    }
    let cut_off = cluster.after(cluster.check_one_leader(), 1);
    cluster.disconnect(cut_off);
    // A call to the disconnected server fails after up to seven seconds. In the second round, it
    // fails after up to a tenth of a second.
    for long_delays in [true, false] {
        cluster.network().set_long_delays(long_delays);
        for _ in 0..10 {
            cluster.one(&cluster.random_command(), SERVERS - 1);
            cluster.sleep_ms(500);
        }
        for _ in 0..3 {
            let before = cluster.network().total_count();
            cluster.sleep_ms(1000);
            let count = cluster.network().total_count() - before;
            let what = "RPCs in a second without commands";
            cluster.check(check_at_most(
                CALLS_A_SECOND_MAX,
                count,
                Breach::TOO_MANY_IDLE_RPCS,
                what,
            ));
        }
    }
    cluster.network().set_long_delays(true);
    cluster.connect(cut_off);
    cluster.agree(SERVERS);
}

/// Goal: a follower whose last entries differ gets only these entries, not the whole log.
pub(crate) fn conflict_costs_little(lab: &Lab) {
    const SERVERS: usize = 3;
    const COMMANDS: usize = 100;
    const COMMAND_BYTES: usize = 2000;
    /// The number of entries that only the follower has, and the number that it lacks.
    const OWN: usize = 3;
    const MISSING: usize = 5;
    /// The limit for the repair: half the size of the entries that both logs share. Even a leader
    /// that goes back one entry at a time, and always sends all later entries, needs less.
    const BYTES_MAX: u64 = (COMMANDS * COMMAND_BYTES / 2) as u64;
    let cluster = lab.cluster(SERVERS, Net::Reliable);
    for _ in 0..COMMANDS {
        cluster.one(&cluster.random_text(COMMAND_BYTES), SERVERS);
    }

    // The server leads a term, but no other server has its entries.
    let lonely = cluster.after(cluster.check_one_leader(), 1);
    cluster.make_leader(lonely);
    cluster.disconnect(lonely);
    for _ in 0..OWN {
        cluster.start(lonely, &cluster.random_text(COMMAND_BYTES));
    }
    let mut last = 0;
    for _ in 0..MISSING {
        last = cluster.one_with_retry(&cluster.random_text(COMMAND_BYTES), SERVERS - 1);
    }
    // A new leader can only guess that the follower's log is as long as its own.
    let leader = cluster.check_one_leader();
    let other = cluster.all().find(|server| ![lonely, leader].contains(server));
    cluster.make_leader(other.unwrap_or(leader));
    last = last.max(cluster.one_with_retry(&cluster.random_text(COMMAND_BYTES), SERVERS - 1));
    cluster.sleep_ms(300);

    let before = cluster.network().total_bytes();
    cluster.connect(lonely);
    cluster.applies_within(lonely, last, Duration::from_secs(5));
    let bytes = cluster.network().total_bytes() - before;
    let what = format!(
        "bytes of RPCs for a follower that lacks {MISSING} entries, and has {OWN} of its own"
    );
    cluster.check_repair(lonely, BYTES_MAX, bytes, &what);
    cluster.agree(SERVERS);
}

/// Goal: a leader finds the index at which two logs differ in a few steps, not one entry at a time.
pub(crate) fn deep_conflict(lab: &Lab) {
    const SERVERS: usize = 3;
    /// The follower has this many entries of one term, and the others have as many of another term.
    const ENTRIES: u64 = 200;
    let cluster = lab.cluster(SERVERS, Net::Reliable);
    cluster.one(&cluster.random_command(), SERVERS);
    let lonely = cluster.check_one_leader();
    cluster.disconnect(lonely);
    cluster.start_many(lonely, ENTRIES);
    let first = cluster.one_with_retry(&cluster.random_command(), SERVERS - 1);
    let leader = cluster.check_one_leader();
    cluster.start_many(leader, ENTRIES);
    // A new leader can only guess that the follower's log is as long as its own.
    let last = cluster.one_with_retry(&cluster.random_command(), SERVERS - 1);
    let other = cluster.all().find(|server| ![lonely, leader].contains(server));
    cluster.make_leader(other.unwrap_or(leader));
    if last < first + ENTRIES {
        cluster.not_reached("a leader that keeps its leadership for two hundred commands");
    }

    let wiretap = Wiretap::on(&cluster);
    cluster.connect(lonely);
    cluster.applies_within(lonely, last, Duration::from_secs(20));
    let sent = wiretap.requests(|it| it.to == lonely);
    let tried: Vec<_> = sent.iter().filter_map(|it| it.number(Field::PrevLogIndex)).collect();
    cluster.check(b_backing_up::check_steps_back(lonely, ENTRIES, &tried));
    cluster.agree(SERVERS);
}

/// Goal: a leader pauses between two calls to a peer, even if each fails at once.
pub(crate) fn refused_calls(lab: &Lab) {
    const CALLS_A_SECOND_MAX: u64 = 200;
    let cluster = lab.cluster(3, Net::Reliable);
    cluster.network().set_refuses_at_once(true);
    cluster.agree(3);
    let down = cluster.after(cluster.leader(), 1);
    cluster.crash(down);
    cluster.agree_times(3, 2);

    let began = now();
    let before = cluster.network().total_count();
    cluster.sleep_ms(1000);
    let count = (cluster.network().total_count() - before) / (now() - began).as_secs().max(1);
    let what = format!("calls in a second, while each call to server {down} fails after 1 ms");
    cluster.check(check_at_most(CALLS_A_SECOND_MAX, count, Breach::LEADER_FLOODS, &what));
    if cluster.allows_restarts() {
        cluster.restart(down);
        cluster.agree(3);
    }
}
