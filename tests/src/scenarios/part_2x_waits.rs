//! Part 2X: no thread waits for a network that does not answer.

use super::*;
use lab_harness::rules::seconds;

/// Goal: `start` and `state` return immediately while no call is answered. A server that does not
/// lead appends no command.
pub(crate) fn returns_at_once(lab: &Lab) {
    let cluster = lab.cluster(3, Net::Reliable);
    let index = cluster.one(&command(100), 3);
    let leader = cluster.check_one_leader();
    let hanging = cluster.hold(|message| message.is_request());

    let mut refused = Vec::new();
    'rounds: for round in 0..40 {
        for server in cluster.all() {
            let given = command(format!("{server}-{round}"));
            let begin = Instant::now();
            let state = cluster.state(server);
            let told = begin.elapsed();
            let started = cluster.start(server, &given);
            let took = begin.elapsed() - told;
            for (call, took) in [("state", told), ("start", took)] {
                if at_once() < took {
                    let violation = Violation::new(
                        Breach::CALL_WAITS,
                        format!(
                            "`{call}` of server {server} to return within {}",
                            seconds(at_once())
                        ),
                        format!("it took {} while the network does not answer", seconds(took)),
                    );
                    cluster.report(violation.within(begin.elapsed()));
                    break 'rounds;
                }
            }
            if started.is_none() && state.is_some() {
                refused.push(given);
            }
        }
        cluster.sleep_ms(cluster.random(1..=20));
    }
    discard(hanging);

    // No log has a command that was refused.
    cluster.connect_only(&[cluster.after(leader, 1), cluster.after(leader, 2)]);
    cluster.one_with_retry(&command(200), 2);
    cluster.connect(leader);
    let last = cluster.one_with_retry(&command(201), 3);
    for index in index..=last {
        let Some(applied) = cluster.committed(index).command else { continue };
        if refused.contains(&applied) {
            cluster.fail(
                Breach::REFUSED_BUT_COMMITTED,
                "no command applied that every server refused".to_owned(),
                format!("{} was applied at index {index}", lab_harness::rules::shown(&applied)),
            );
        }
    }
}

/// The time limit for something that must happen immediately, for example for a call that may not
/// wait. An event loop may look for requests only every few milliseconds. Under the real clock, the
/// machine may be overloaded.
pub(super) fn at_once() -> Duration {
    Duration::from_millis(if clock() == Some(Clock::Virtual) { 50 } else { 500 })
}

/// Goal: a peer that does not answer delays neither messages to others nor an election.
pub(crate) fn silent_peer(lab: &Lab) {
    let cluster = lab.cluster(5, Net::Reliable);
    cluster.one(&command(100), 5);
    for steps in [1, 2, 3, 4] {
        let leader = cluster.check_one_leader();
        let silent = cluster.after(leader, steps);
        let hanging = cluster.hold(move |message| {
            message.is_request() && [message.called(), message.caller()].contains(&Some(silent))
        });
        let others: Vec<usize> = cluster.all().filter(|server| *server != silent).collect();
        let term = cluster.state(leader).map(|state| state.term);

        for number in 0..3 {
            cluster.one(&command(1000 * steps as u64 + number), 4);
            cluster.sleep_ms(700);
        }
        let disturbed = others
            .iter()
            .filter_map(|server| cluster.state(*server))
            .find(|state| Some(state.term) != term);
        cluster.check(s_structure::check_undisturbed(leader, silent, disturbed.map(|it| it.term)));
        // The leader is disconnected, too. The other three are a majority.
        cluster.disconnect(leader);
        cluster.one_with_retry(&command(2000 + steps), 3);
        discard(hanging);
        cluster.connect(leader);
        cluster.one_with_retry(&command(3000 + steps), 5);
    }
}

/// Goal: a peer was disconnected for less than an election timeout. The leader sends to it again
/// before it starts an election, and also while a snapshot has no reply yet.
pub(crate) fn short_absences(lab: &Lab) {
    const ROUNDS: usize = 12;
    const IDLE_MS: u64 = 1000;
    const GRACE: Duration = Duration::from_secs(1);
    const LIMIT: Duration = Duration::from_secs(10);
    let cluster = lab.snapshotting_cluster(3, Net::Reliable);
    let wiretap = Wiretap::on(&cluster);
    cluster.one(&command(100), 3);
    for round in 0..ROUNDS {
        let leader = cluster.check_one_leader();
        let away = cluster.after(leader, 1 + round % 2);
        // The longest time without a message from the leader while all servers are connected.
        let mut last = now();
        cluster.sleep_ms(IDLE_MS);
        let mut longest = Duration::ZERO;
        for at in wiretap.sent_since(last, leader, Some(away)) {
            longest = longest.max(at - last);
            last = at;
        }
        let silence_ms = longest.as_millis() as u64 + 1;

        cluster.disconnect(away);
        // In some rounds, the lost calls carry entries.
        cluster.start_many(leader, cluster.random(0..=2));
        cluster.sleep_ms(cluster.random(2 * silence_ms..=3 * silence_ms));
        let candidacies = hold_requests_of(&cluster, away);
        cluster.connect(away);
        let back = now();
        let is_heard = cluster.wait_for(LIMIT, 5, || {
            let leads = cluster.state(leader).is_some_and(|state| state.is_leader);
            let is_fine = !leads || !wiretap.sent_since(back, leader, Some(away)).is_empty();
            let is_too_late =
                now() - back > GRACE && !wiretap.sent_since(back, away, None).is_empty();
            (is_fine || is_too_late).then_some(is_fine)
        });
        discard(candidacies);
        if is_heard != Some(true) {
            let violation = Violation::new(
                Breach::SILENT_AFTER_ABSENCE,
                format!(
                    "leader {leader} to send to server {away} again before that server starts an election"
                ),
                format!(
                    "since {}, when both were connected again, it has sent it nothing",
                    seconds(back)
                ),
            );
            cluster.report(violation.within(now() - back));
        }
    }
    snapshot_without_reply(&cluster, &wiretap);
}

/// Checks that a leader keeps sending to a peer while its snapshot to that peer has no reply.
fn snapshot_without_reply(cluster: &Cluster, wiretap: &Wiretap) {
    let leader = cluster.check_one_leader();
    let behind = cluster.after(leader, 1);
    cluster.disconnect(behind);
    cluster.start_many(leader, 15); // The service makes a snapshot after 10 entries.
    cluster.sleep_ms(100);
    let is_sent = Flag::default();
    let snapshot = cluster.hold(move |message| {
        message.is_of(Direction::Request, Kind::InstallSnapshot, leader) && !is_sent.set()
    });
    let candidacies = hold_requests_of(cluster, behind);
    cluster.connect(behind);
    if snapshot.wait(1, Duration::from_secs(3)).is_some() {
        let sent = now();
        cluster.sleep_ms(3000);
        let leads = cluster.state(leader).is_some_and(|state| state.is_leader);
        if leads && wiretap.sent_since(sent, leader, Some(behind)).is_empty() {
            cluster.report(Violation::new(
                Breach::SILENT_AFTER_ABSENCE,
                format!("leader {leader} to send to server {behind} while a snapshot has no reply"),
                "it has sent it nothing for 3 s",
            ));
        }
    }
    discard(snapshot);
    discard(candidacies);
}

/// Keeps `server` from replacing its leader.
fn hold_requests_of(cluster: &Cluster, server: usize) -> Hold {
    cluster.hold(move |message| message.is_request() && message.caller() == Some(server))
}

/// Goal: a server never waits under a lock. Only the virtual clock can see locks.
pub(crate) fn no_wait_under_lock(lab: &Lab) {
    let cluster = lab.snapshotting_cluster(3, Net::Unreliable);
    for round in 0..6 {
        cluster.agree_times(6, 2);
        let leader = cluster.check_one_leader();
        match round % 3 {
            0 => cluster.disconnect(leader),
            1 => cluster.disconnect(cluster.after(leader, 1)),
            _ if lab.allows_restarts() => cluster.restart(leader),
            _ => {}
        }
        cluster.agree_times(8, 2);
        cluster.all().for_each(|server| cluster.connect(server));
    }
    cluster.network().set_reliable(true);
    cluster.agree(3);
}

/// Goal: after `kill`, all threads of a server end, and it does not act as a leader.
pub(crate) fn kill_ends_threads(lab: &Lab) {
    /// This is longer than any call to a peer that does not exist any more.
    const LIMIT: Duration = Duration::from_secs(10);
    let cluster = lab.cluster(3, Net::Reliable);
    for number in 0..5 {
        cluster.one(&command(number), 3);
    }
    // One server is the leader, one has lost its leader, and one has just started.
    let leader = cluster.check_one_leader();
    cluster.disconnect(cluster.after(leader, 1));
    cluster.sleep_ms(1500);
    if cluster.allows_restarts() {
        cluster.restart(cluster.after(leader, 2));
    }
    cluster.start(leader, &command(200));

    cluster.kill_all();
    for server in cluster.all() {
        cluster.wait_until(LIMIT, 50, || cluster.threads_of(server).is_empty());
        cluster.check(s_structure::check_threads_ended(server, &cluster.threads_of(server), LIMIT));
    }
    let accepts = cluster.start(leader, &command(201)).is_some();
    if accepts || cluster.state(leader).is_some_and(|state| state.is_leader) {
        let seen = if accepts {
            "its `start` accepted a command"
        } else {
            "its `state` says that it leads"
        };
        cluster.fail(
            Breach::LEADS_AFTER_KILL,
            format!("server {leader} not to act as a leader after `kill`"),
            seen,
        );
    }
    cluster.all().for_each(|server| cluster.crash(server));
}
