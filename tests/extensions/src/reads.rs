//! Reads in the background, and the checks that reads end. The harness itself checks each index
//! that `confirm_read` returns.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use lab_harness::cluster::Cluster;
use lab_harness::rules::{Act, Breach, Occasion, Violation, seconds};
use labapi::extensions::Declined;
use labrt::thread;
use labrt_host::now;
use parking_lot::Mutex;

use crate::background::Repeating;
use crate::tenure::Tenure;

/// The time limit for `confirm_read`: the contract's ten seconds, and a margin for a call that
/// waits exactly that long.
const READ_LIMIT: Duration = Duration::from_millis(10_500);

/// A stream of reads in the background. No read waits for an earlier one, since that could hide a
/// stale answer.
pub(crate) struct Readers {
    rounds: Repeating,
    /// The server and the start time of each call that has not returned, by the call's number.
    open: Arc<Mutex<BTreeMap<usize, (usize, Duration)>>>,
}

impl Readers {
    /// Starts up to `rounds_max` rounds, each with a read at all these `servers`. The next round
    /// begins after `pause`, or as soon as there is a new leader.
    pub(crate) fn start(
        cluster: &Cluster,
        servers: Vec<usize>,
        pause: Duration,
        rounds_max: usize,
    ) -> Self {
        let open = Arc::new(Mutex::new(BTreeMap::new()));
        let cluster = cluster.clone();
        let calls = open.clone();
        let mut number = 0;
        let rounds = Repeating::start(rounds_max, move || {
            for &server in servers.iter().filter(|server| cluster.is_serving(**server)) {
                number += 1;
                calls.lock().insert(number, (server, now()));
                let cluster = cluster.clone();
                let calls = calls.clone();
                thread::spawn(move || {
                    cluster.confirm_read(server);
                    calls.lock().remove(&number);
                });
            }
            cluster.wait_for_occasion(Occasion::NewLeader, None, pause);
        });
        Self { rounds, open }
    }

    /// Stops the reads. Fails the test unless the pending ones return in time.
    pub(crate) fn finish(self, cluster: &Cluster) {
        drop(self.rounds);
        let oldest = || self.open.lock().values().next().copied();
        cluster.wait_until(READ_LIMIT, 50, || oldest().is_none());
        if let Some((server, called)) = oldest() {
            cluster.fail_after(
                READ_LIMIT,
                Breach::READ_HANGS,
                format!("`confirm_read` of server {server} to return within ten seconds"),
                format!("it was called at {}, and has not returned", seconds(called)),
            );
        }
    }
}

/// Whenever several servers claim to lead, the latest gets a command. The others get a read `commit_time` later,
/// when a stale answer would show.
pub(crate) fn read_at_rivals(cluster: &Cluster, commit_time: Duration) -> Repeating {
    let cluster = cluster.clone();
    let mut served = None;
    Repeating::start(usize::MAX, move || {
        cluster.wait_for_occasion(Occasion::NewLeader, None, Duration::from_millis(500));
        let mut leaders: Vec<_> =
            cluster.all().filter_map(|it| Tenure::observe(&cluster, it)).collect();
        leaders.sort_by_key(|tenure| tenure.term);
        let Some(latest) = leaders.pop() else { return };
        // A replaced leader may claim to lead for a long time, so act only once for each new
        // leader.
        if leaders.is_empty() || served.replace(latest) == Some(latest) {
            return;
        }
        cluster.start_many(latest.leader, 1);
        thread::sleep(commit_time);
        for Tenure { leader, .. } in leaders {
            let cluster = cluster.clone();
            thread::spawn(move || cluster.is_serving(leader).then(|| cluster.confirm_read(leader)));
        }
    })
}

/// Asks the leader until it confirms a read, and returns the leader and the read index. Nothing may
/// disturb the cluster.
pub(crate) fn read_at_leader(cluster: &Cluster, limit: Duration) -> (usize, u64) {
    let end = now() + limit;
    loop {
        let leader = cluster.leader_within(limit, &cluster.everyone());
        match cluster.reached(cluster.confirm_read(leader), "a leader that stays up") {
            Ok(index) => return (leader, index),
            Err(Declined::Unsupported) if cluster.leader_now(&[leader]).is_some() => cluster.fail(
                Breach::NOT_WRITTEN,
                format!("leader {leader} to confirm a read"),
                "its `confirm_read` returned `Unsupported`",
            ),
            Err(why) if end <= now() => {
                let expected =
                    format!("a confirmed read in under {}, without a new command", seconds(limit));
                let seen = format!("`confirm_read` of leader {leader} still returned `{why:?}`");
                let violation = Violation::new(Breach::READ_NOT_CONFIRMED, expected, seen);
                cluster.fail_with(violation.within(limit).by(Act::Now(leader)));
            }
            Err(_) => cluster.sleep_ms(50),
        }
    }
}

/// Checks that a service could finish a read without another command: the leader, and each follower
/// that answers, must apply the index that it returns. All running servers must be connected.
pub(crate) fn check_reads_finish(cluster: &Cluster, limit: Duration) {
    cluster.leader_within(limit, &cluster.everyone());
    let tenure = Tenure::latest(cluster);
    let (leader, index) = read_at_leader(cluster, limit);
    let at_follower = |server| Some((server, cluster.confirm_read(server)?.ok()?));
    let at_followers = cluster.all_but(leader).into_iter().filter_map(at_follower);
    for (server, index) in [(leader, index)].into_iter().chain(at_followers) {
        let applied = || cluster.applied().last_applied(server);
        // The index may be that of an entry which is lost with its leader.
        let is_excused = || !tenure.is_some_and(|it| it.holds(cluster));
        if !cluster.wait_until(limit, 20, || index <= applied() || is_excused()) {
            let expected = format!(
                "server {server} to apply index {index}, which its `confirm_read` returned"
            );
            let seen = format!("it has applied only up to index {}", applied());
            let violation = Violation::new(Breach::READ_INDEX_NOT_DELIVERED, expected, seen);
            cluster.fail_with(violation.within(limit).by(Act::Nothing(server)));
        }
    }
}

/// Checks that the leader confirms at least 90 of 100 overlapping reads, without retries. It must
/// reach a majority with round trips of up to 50 ms.
pub(crate) fn check_steady_reads(cluster: &Cluster, tenure: Tenure, limit: Duration) {
    /// The pause between reads. It is shorter than a round trip, so a read is always pending.
    const PAUSE_MS: u64 = 35;
    const DECLINED_MAX: usize = 10;
    let leader = tenure.leader;
    // The first read of a term may have to append an entry.
    read_at_leader(cluster, limit);
    cluster.describe_phase(&format!(
        "leader {leader} gets a hundred reads, every {PAUSE_MS} ms or at once"
    ));
    let mut readers = Vec::new();
    for at_once in [10, 10].into_iter().chain([1; 80]) {
        for cluster in vec![cluster.clone(); at_once] {
            readers.push(thread::spawn(move || cluster.confirm_read(leader)));
        }
        cluster.sleep_ms(PAUSE_MS);
    }
    let answers = readers.into_iter().filter_map(|it| it.join().expect("a failure ends the run"));
    let declined: Vec<Declined> = answers.filter_map(Result::err).collect();
    tenure.check_lasts(cluster, Duration::ZERO);
    if declined.len() > DECLINED_MAX {
        let violation = Violation::new(
            Breach::READS_DECLINED,
            format!("leader {leader} to decline at most {DECLINED_MAX} of 100 reads"),
            format!("it declined {}, the first one with `{:?}`", declined.len(), declined[0]),
        );
        cluster.report(violation.by(Act::Nothing(leader)));
    }
}
