//! A phase of `5R::changes`: several short leaderships in a row.
//!
//! A leader inherits the changes that earlier ones have not committed, and its voters may lack them. Any
//! message of the new leader would repair that, so the test cuts it off at the moment when it wins.

use lab_harness::cluster::discard;
use lab_harness::random::pick;
use lab_harness::rules::servers;
use lab_harness::rules::voters::ServerSet;
use rand::RngExt;
use rand::seq::{IndexedRandom, SliceRandom};

use super::part_5r_changes::draw_target_for;
use super::*;
use crate::membership::probe::ELECTION_TIME;
use crate::membership::stories::{STEP_TIME, describe_target, step_through};
use crate::membership::targets::{Operator, Settled, outside_of};

/// Runs the phase. Only safety is checked: the harness compares the applied entries.
pub(super) fn run_succession(cluster: &Cluster, settled: &Settled, random: &mut Random) {
    let mut leader = settled.tenure.leader;
    let mut side = draw_side(cluster, &settled.voters, leader, random);
    Cuts::split(cluster, &side);
    for _ in 0..pick(random, &[1, 2, 2, 3]) {
        // Within `STEP_TIME`, the other side elects no leader that would overwrite the change.
        let time = pick(random, &[STEP_TIME, STEP_TIME, STEP_TIME, ELECTION_TIME]);
        work_on_both_sides(cluster, &side, time, random);

        let neighbour = side.choose(random).copied().unwrap_or(leader);
        let any = random.random_range(cluster.all());
        end_leaderships(cluster, random);
        Cuts::all_but_links_of(cluster, pick(random, &[leader, leader, neighbour, any]));
        let election = cluster.hold(|_| true);
        let head_start = pick(random, &[0, 0, 0, 1, 3]);
        let Some(winner) = step_through(cluster, &election, &cluster.everyone(), head_start) else {
            return discard(election);
        };
        leader = winner;
        if !side.contains(&leader) || random.random_bool(0.3) {
            side = draw_side(cluster, &settled.voters, leader, random);
        }
        Cuts::split(cluster, &side);
        discard(election);
    }
    work_on_both_sides(cluster, &side, ELECTION_TIME, random);
}

/// Chooses one side of a partition: `leader`, most non-voters, and at most half of the `voters`.
/// Only a configuration change can make that side a quorum.
fn draw_side(
    cluster: &Cluster,
    voters: &ServerSet,
    leader: usize,
    random: &mut Random,
) -> Vec<usize> {
    let half = voters.len() / 2;
    let mut side: Vec<_> = voters.iter().copied().collect();
    side.shuffle(random);
    side.sort_by_key(|server| *server != leader);
    side.truncate(if random.random_bool(0.7) { half } else { random.random_range(0..=half) });
    side.extend(cluster.all().filter(|it| !voters.contains(it) && random.random_bool(0.7)));
    if !side.contains(&leader) {
        side.push(leader);
    }
    side
}

/// For this `time`, gives commands to the leaders on both sides, and usually a target for their
/// side.
fn work_on_both_sides(cluster: &Cluster, side: &[usize], time: Duration, random: &mut Random) {
    let [mut one, mut other] = [side.to_vec(), outside_of(cluster, side)].map(|side| {
        let has_target = !side.is_empty() && random.random_bool(0.8);
        let target = has_target.then(|| draw_target_for(cluster, &side, random));
        target.iter().for_each(|target| describe_target(cluster, &side, target));
        Operator::new(cluster, &side, target.as_ref())
    });
    one.work_until(time, |_| {
        other.call();
        false
    });
}

/// Ends each leadership by a restart, or by cutting all links. Only the second way keeps the
/// leader's volatile state.
fn end_leaderships(cluster: &Cluster, random: &mut Random) {
    let leaders =
        || cluster.all().filter(|it| Tenure::observe(cluster, *it).is_some()).collect::<Vec<_>>();
    if random.random_bool(0.5) {
        cluster.describe_phase("no link works");
        for from in cluster.all() {
            cluster.all_but(from).into_iter().for_each(|to| cluster.cut(from, to));
        }
        cluster.wait_until(ELECTION_TIME, 100, || leaders().is_empty());
    }
    let remaining = leaders();
    if !remaining.is_empty() {
        cluster.describe_phase(&format!("restart of {}", servers(&remaining)));
        cluster.restart_servers(&remaining);
    }
}
