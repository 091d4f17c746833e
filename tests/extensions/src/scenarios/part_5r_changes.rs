//! Part 5R: configuration changes under faults and extreme parameters.
//!
//! The phases of the other randomized tests wait for a majority of all servers. Here the voters
//! change, so this test has its own phases.

use lab_harness::cluster::{Dimension, Flag};
use lab_harness::random::wide::dimensions::{BATCH, FAULT_TIME, SIZE, UNEVEN_SNAPSHOTS};
use lab_harness::random::wide::{RaftSubject, dwell, has_budget, repeat_old_requests, round_trip};
use lab_harness::random::{millis_up_to, pick};
use lab_harness::rules::voters::{ServerSet, members};
use lab_harness::rules::{Occasion, servers};
use labrt_host::{Clock, clock};
use rand::RngExt;
use rand::seq::IndexedRandom;

use super::part_5r_calls::{start_reads, start_transfers};
use super::part_5r_successions::run_succession;
use super::*;
use crate::membership::probe::{ELECTION_TIME, check_quorum_commits, probe};
use crate::membership::stories::{
    add_absent_spare, crash_all, describe_target, fork_steps, isolate_with_target,
    transfer_to_newcomer, undo_step,
};
use crate::membership::sweep::Stopped;
use crate::membership::targets::{Operator, Settled, outside_of, settle_target};
use crate::reads::read_at_rivals;

const OVERLAP_ODDS: f64 = 0.35;

/// The number of servers. It counts voters and non-voters, so large clusters are more likely than
/// in the other tests.
static SERVERS: Dimension = Dimension {
    name: "servers",
    values: &[(3, 17), (4, 20), (5, 29), (2, 2), (6, 14), (7, 18)],
    words: |count| format!("{count} servers"),
};

/// The first values of `SERVERS` with other weights. Four voters and a learner are enough for the
/// rounds of `overlaps`.
static FEW_SERVERS: Dimension = Dimension { values: &[(3, 10), (4, 45), (5, 45)], ..SERVERS };

/// Goal: no fault at any moment of any change forks the log, or keeps the next target configuration
/// from settling.
pub(crate) fn changes(lab: &Lab) {
    let mut seeds = generator(lab);
    if overlaps::is_drawn(OVERLAP_ODDS) {
        overlaps::limit_parameters(lab);
        lab.draw(&FEW_SERVERS);
        return overlaps::run_with_changes(&draw_world(lab, &mut seeds), &mut seeds);
    }
    let mut world = draw_world(lab, &mut seeds);
    let cluster = &world.cluster().clone();
    let _reads = read_at_rivals(cluster, SECOND / 10 + 2 * round_trip(lab));
    // The first target may reach a leader that has no entry yet.
    let mut target = draw_target(cluster, &mut seeds);
    let phase_count = if clock() == Some(Clock::Virtual) { 3 } else { 1 };
    for _ in (0..phase_count).take_while(|_| has_budget(lab)) {
        // Each phase has its own random numbers, so it keeps its choices when others are left out.
        let random = &mut Random::seed_from_u64(seeds.random());
        let settled = settle_target(cluster, &target, world.patience());
        lab.network().keep_copies(10);
        let has_reads = random.random_bool(0.25);
        let own = Random::seed_from_u64(random.random());
        let readers = (has_reads && lab.begin_step().is_none()).then(|| start_reads(cluster, own));
        run_phase(&mut world, &settled, random);
        heal(cluster);
        if random.random_bool(0.3) {
            repeat_old_requests(lab, random);
        }
        // Further changes could repair the voters of a server before the probe sees them.
        target = if random.random_bool(0.5) {
            members(&cluster.voters())
        } else {
            draw_target(cluster, random)
        };
        probe(
            cluster,
            &settle_target(cluster, &target, world.patience()),
            world.patience(),
            random,
        );
        if let Some(readers) = readers {
            readers.finish(cluster);
        }
    }
}

fn draw_world(lab: &Lab, random: &mut Random) -> RaftSubject {
    lab.lift_time_limits();
    // A leader may need a snapshot that lists its learner, so each service must make some.
    lab.draw_up_to(&UNEVEN_SNAPSHOTS, 0);
    let world = RaftSubject::draw_around(lab, |snapshots| {
        let count = lab.draw(&SERVERS) as usize;
        lab.cluster_with_voters(count, any_subset(count, random), snapshots)
    });
    lab.network().set_long_delays(false);
    lab.network().set_crashed_traffic_arrives(random.random_bool(0.5));
    world
}

fn run_phase(world: &mut RaftSubject, settled: &Settled, random: &mut Random) {
    let cluster = &world.cluster().clone();
    let limit = world.patience();
    match random.random_range(0..17) {
        0..4 => interrupt_changes(cluster, random),
        4..6 => storm(world, random),
        _ if cluster.begin_step().is_some() => {}
        6 => lose_minority(world, settled, random),
        7 | 8 => isolate_leader(cluster, settled, random),
        9 if cluster.len() >= 4 => {
            let settled = &settle_target(cluster, &subset(cluster.len(), 4, random), limit);
            if random.random_bool(0.5) {
                undo_step(cluster, settled, limit);
            } else {
                fork_steps(
                    cluster,
                    settled,
                    settled.spares(cluster).first_chunk().copied(),
                    pick(random, &[0, 0, 1, 3]),
                );
            }
        }
        11..15 => run_succession(cluster, settled, random),
        15.. => match settled.spares(cluster).choose(random) {
            Some(spare) => {
                transfer_to_newcomer(cluster, settled, *spare, random.random_range(0..6));
            }
            None => interrupt_changes(cluster, random),
        },
        _ => match settled.spares(cluster).choose(random) {
            Some(spare) => drop(add_absent_spare(cluster, settled, *spare, limit)),
            None => interrupt_changes(cluster, random),
        },
    }
}

/// Cuts the leader off with some non-voters and fewer than half of its followers, and gives it a
/// target.
fn isolate_leader(cluster: &Cluster, settled: &Settled, random: &mut Random) {
    let followers = settled.followers();
    let count = random.random_range(0..followers.len().div_ceil(2).max(1));
    let mut side = vec![settled.tenure.leader];
    side.extend(followers.sample(random, count));
    side.extend(settled.spares(cluster).into_iter().filter(|_| random.random_bool(0.7)));
    isolate_with_target(cluster, settled, &side, &draw_target_for(cluster, &side, random));
}

/// One change after the other is stopped by a fault. Then both sides of a partition may get their own
/// targets.
fn interrupt_changes(cluster: &Cluster, seeds: &mut Random) {
    for _ in 0..pick(seeds, &[1, 1, 2, 4]) {
        let random = &mut Random::seed_from_u64(seeds.random());
        if cluster.begin_step().is_some() {
            continue;
        }
        if Tenure::latest(cluster).is_none() {
            heal(cluster);
            cluster.wait_for_occasion(Occasion::NewLeader, None, ELECTION_TIME);
        }
        let target = draw_target(cluster, random);
        let most = pick(random, &[1, 4, 12]) * cluster.len();
        let stopped = Stopped::after(cluster, &target, random.random_range(0..most), |_| true);
        let leader = Vec::from_iter(cluster.leader_now(&cluster.everyone()));
        if let Some(&leader) = leader.first()
            && random.random_bool(0.25)
        {
            let successor = random.random_range(cluster.all());
            cluster.describe_phase(&format!(
                "server {leader} is asked to hand over to server {successor}"
            ));
            cluster.transfer_leadership(leader, successor);
            thread::sleep(millis_up_to(random, 100));
            if random.random_bool(0.5) {
                // The lost transfer is the only fault, so the same leader may have to go on.
                stopped.resume();
                continue;
            }
        }
        let any = Vec::from_iter(any_subset(cluster.len(), random));
        let restarted = pick(random, &[&[][..], &[], &leader, &any, &cluster.everyone()]).to_vec();
        if !restarted.is_empty() {
            cluster.describe_phase(&format!("restart of {}", servers(&restarted)));
            cluster.restart_servers(&restarted);
        }
        let side = pick(random, &[&[][..], &leader, &any, &Vec::from_iter(target)]).to_vec();
        let is_split = (1..cluster.len()).contains(&side.len());
        if is_split {
            Cuts::split(cluster, &side);
        }
        stopped.resume();
        if is_split {
            let [mut one, mut other] = [outside_of(cluster, &side), side].map(|side| {
                let target = draw_target_for(cluster, &side, random);
                describe_target(cluster, &side, &target);
                Operator::new(cluster, &side, Some(&target))
            });
            one.work_until(ELECTION_TIME.mul_f64(random.random()), |_| {
                other.call();
                false
            });
        }
    }
}

/// Injects the faults of the other randomized tests, while leaders get targets and perhaps
/// transfers.
fn storm(world: &mut RaftSubject, random: &mut Random) {
    const TARGETS_MAX: usize = 8;
    let cluster = world.cluster().clone();
    let [mut target_random, transfer_random] =
        [(); 2].map(|()| Random::seed_from_u64(random.random()));
    let _transfers = random.random_bool(0.4).then(|| start_transfers(&cluster, transfer_random));
    let stop = Flag::default();
    let stopped = stop.clone();
    let targets = thread::spawn(move || {
        for _ in (0..TARGETS_MAX).take_while(|_| !stopped.is_set()) {
            let target = draw_target(&cluster, &mut target_random);
            cluster
                .describe_phase(&format!("each leader gets the target configuration {target:?}"));
            let mut operator = Operator::new(&cluster, &cluster.everyone(), Some(&target));
            operator.work_until(millis_up_to(&mut target_random, 2000), |_| stopped.is_set());
            cluster.wait_for_occasion(Occasion::NewLeader, None, SECOND / 2);
        }
    });
    world.storm_with_work(5, random);
    stop.set();
    targets.join().expect("a failure ends the run");
}

/// Crashes or cuts off all servers but a bare majority for a long time. They miss a batch of
/// commands and a configuration change.
fn lose_minority(world: &mut RaftSubject, settled: &Settled, random: &mut Random) {
    let cluster = &world.cluster().clone();
    let majority = settled.bare_majority(random);
    if random.random_bool(0.5) {
        crash_all(cluster, &outside_of(cluster, &majority));
    } else {
        Cuts::split(cluster, &majority);
    }
    check_quorum_commits(cluster, &majority, None, world.patience());
    // Each learner and each restart copies the whole log, so the largest values would cost too much.
    cluster.draw_up_to(&SIZE, 1);
    cluster.draw_up_to(&BATCH, 2);
    world.give_batch(cluster.leader_now(&majority).as_slice(), random);
    dwell(cluster, Duration::from_millis(cluster.draw_up_to(&FAULT_TIME, 2)));
    check_quorum_commits(cluster, &majority, None, world.patience());
    let target = draw_target_for(cluster, &majority, random);
    describe_target(cluster, &majority, &target);
    Operator::new(cluster, &majority, Some(&target)).work_for(SECOND);
}

fn subset(count: usize, size: usize, random: &mut Random) -> ServerSet {
    Vec::from_iter(0..count).sample(random, size).copied().collect()
}

/// A random non-empty subset of the `count` servers. Each size is as likely as any other.
fn any_subset(count: usize, random: &mut Random) -> ServerSet {
    subset(count, random.random_range(1..=count), random)
}

/// A random target: any set of servers, or the current voters with one server added or removed.
/// That server is often the leader.
fn draw_target(cluster: &Cluster, random: &mut Random) -> ServerSet {
    let any = random.random_range(cluster.all());
    let leader = cluster.leader_now(&cluster.everyone()).unwrap_or(any);
    let near = &members(&cluster.voters()) ^ &ServerSet::from([pick(random, &[any, leader])]);
    let far = any_subset(cluster.len(), random);
    if random.random_bool(0.5) && !near.is_empty() { near } else { far }
}

/// A random target for one `side` of a partition. It is often that side itself, which is the most
/// dangerous choice.
pub(super) fn draw_target_for(cluster: &Cluster, side: &[usize], random: &mut Random) -> ServerSet {
    if random.random_bool(0.6) {
        side.iter().copied().collect()
    } else {
        draw_target(cluster, random)
    }
}
