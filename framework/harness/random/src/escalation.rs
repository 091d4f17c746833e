//! Tries to turn a latent violation, such as a vote that was not persisted, into an observable
//! failure.
//!
//! Raft is safe because any two majorities share a server, which keeps its promises. So this module
//! makes the offending server the only link between two majorities. That server works with one
//! side, may crash, and then joins the other. If it has broken a promise, both sides elect a leader
//! or commit an entry.
//!
//! No progress is required here, so only a safety violation fails the run.

use std::time::Duration;

use lab_cluster::Cluster;
use lab_rules::{Occasion, Severity, servers};
use labrt_host::{Clock, clock, now};
use rand::{RngExt, SeedableRng};

use crate::draw::{Random, pick};

const ROUNDS: usize = 8;
/// The time for one side to elect a leader.
const ELECTION_TIMEOUT: Duration = Duration::from_secs(2);
/// No round begins after this time, so that the test stays within its time limit.
const END: Duration = Duration::from_secs(90);

/// Tries to turn the run's latent violations into harm, and does nothing if there were none. Call
/// it last, because it does not heal its faults.
pub fn escalate(cluster: &Cluster) {
    let culprits = cluster.referee().with_findings(|findings| {
        let latent = findings.warnings.iter().filter(|it| it.breach.severity == Severity::Latent);
        latent.filter_map(|it| it.act.as_ref()?.server()).collect::<Vec<_>>()
    });
    if culprits.is_empty() || cluster.len() < 3 || clock() != Some(Clock::Virtual) {
        return;
    }
    if !cluster.allows_restarts() {
        return;
    }
    cluster.network().set_long_delays(false);
    let seeds = [(); ROUNDS].map(|()| cluster.random(0..u64::MAX));
    for (seed, culprit) in seeds.into_iter().zip(culprits.into_iter().cycle()) {
        // In a cluster of even size, two majorities share two servers.
        let ring: Vec<_> = cluster.all().map(|steps| cluster.after(culprit, steps)).collect();
        let (shared, rest) = ring.split_at(2 * cluster.quorum().size() - cluster.len());
        let sides = rest.split_at(rest.len() / 2).into();
        if now() < END && cluster.begin_step().is_none() {
            switch_sides(cluster, shared, sides, &mut Random::seed_from_u64(seed));
        }
    }
}

fn switch_sides(cluster: &Cluster, shared: &[usize], sides: [&[usize]; 2], random: &mut Random) {
    cluster.describe_step("the test follows up a latent violation: all are up and connected");
    cluster
        .all()
        .filter(|server| !cluster.is_up(*server))
        .for_each(|server| cluster.start_server(server));
    cluster.connect_only(&cluster.everyone());
    cluster.sleep_ms(1000);
    // After this crash, both sides begin in the same term and without a leader.
    cluster.describe_phase("all servers crash");
    cluster.all().for_each(|server| cluster.crash(server));
    // Half of the rounds have no commands: a server votes twice only if its log has not grown since
    // the first vote.
    let has_commands = random.random_bool(0.5);
    for side in sides.iter().cycle().take(if has_commands { 4 } else { 2 }) {
        let mut majority = [shared, side].concat();
        majority.sort_unstable();
        let crashes = random.random_bool(0.7);
        let mut starting = majority.clone();
        starting.retain(|it| !cluster.is_up(*it) || crashes && shared.contains(it));
        if !starting.is_empty() {
            cluster.describe_phase(&format!("restart of {}", servers(&starting)));
        }
        starting.iter().for_each(|server| cluster.start_server(*server));
        cluster.describe_phase(&format!("only {} are connected", servers(&majority)));
        cluster.connect_only(&majority);
        if has_commands {
            cluster.start_everywhere();
        }
        cluster.wait_for_occasion(Occasion::NewLeader, None, ELECTION_TIMEOUT);
        if has_commands {
            if random.random_bool(0.7) {
                cluster.start_everywhere();
            }
            cluster.sleep_ms(pick(random, &[0, 10, 300]));
        }
    }
    cluster.sleep_ms(20); // Lets the last messages arrive.
}
