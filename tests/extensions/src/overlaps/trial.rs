//! A trial of rounds, and the checks between them.

use lab_harness::cluster::{Cluster, Dimension, Lab};
use lab_harness::random::wide::dimensions::{ROUND_TRIP, SNAPSHOT_INTERVAL, SNAPSHOT_LAG};
use lab_harness::random::wide::{RaftSubject, has_budget};
use lab_harness::random::{Random, pick};
use lab_harness::rules::voters::{ServerSet, members};
use labrt_host::{Clock, clock};
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};

use super::calls::Call::{self, Change, Read, Transfer, Write};
use super::round::Round;
use crate::membership::probe::{Suspect, probe, probe_minority};
use crate::membership::targets::{Settled, settle_target};
use crate::reads::check_reads_finish;
use crate::tenure::Tenure;

const ROUNDS: usize = 10;

/// The first values of `SNAPSHOT_INTERVAL` with other weights, so that most rounds have a snapshot.
static FREQUENT_SNAPSHOTS: Dimension =
    Dimension { values: &[(0, 15), (10, 20), (3, 50), (1, 15)], ..SNAPSHOT_INTERVAL };

/// Decides with these `odds` whether this trial consists of rounds. Under the real clock no trial
/// does, because its phases would not be reproducible.
pub(crate) fn is_drawn(odds: f64) -> bool {
    clock() == Some(Clock::Virtual) && labrt_host::random::stream("overlaps").random_bool(odds)
}

/// Keeps round trips and snapshot intervals short. A replaced leader soon steps down, so the others
/// must reach their next snapshot quickly.
pub(crate) fn limit_parameters(lab: &Lab) {
    lab.draw_up_to(&ROUND_TRIP, 2);
    if lab.draw(&FREQUENT_SNAPSHOTS) > 0 {
        lab.draw_up_to(&SNAPSHOT_LAG, 2);
    }
}

/// Runs rounds without configuration changes. After each, commands and reads must succeed.
pub(crate) fn run_with_fixed_voters(world: &RaftSubject, seeds: &mut Random) {
    const CALLS: &[Call] = &[Write, Read, Transfer, Transfer];
    let cluster = world.cluster();
    let settle = || Settled {
        voters: cluster.all().collect(),
        tenure: Tenure::settle(cluster, world.patience()),
    };
    for_each_round(cluster, seeds, |random| {
        let mut round = Round::draw(cluster, &settle(), CALLS, random);
        round.run();
        round.finish(&settle());
        check_reads_finish(cluster, world.patience());
    });
}

/// Runs rounds with configuration changes. After each, a configuration must settle. Often a
/// partition then checks which voters the servers count.
pub(crate) fn run_with_changes(world: &RaftSubject, seeds: &mut Random) {
    const CALLS: &[Call] =
        &[Write, Read, Transfer, Transfer, Change, Change, Change, Change, Change, Change];
    let cluster = world.cluster();
    let settle = |target: ServerSet| settle_target(cluster, &target, world.patience());
    for_each_round(cluster, seeds, |random| {
        let before = settle(draw_voters(cluster, random));
        let mut round = Round::draw(cluster, &before, CALLS, random);
        round.run();
        // A further change could repair the voters of a server before the probe sees them.
        let after = settle(members(&cluster.voters()));
        let leader = before.tenure.leader;
        let peer = round.peer();
        round.finish(&after);
        let is_replaced = before.tenure != after.tenure;
        match random.random_range(0..10) {
            _ if cluster.begin_step().is_some() => {}
            0 => probe(cluster, &after, world.patience(), random),
            1 => {
                probe_minority(cluster, &after, Suspect { server: peer, may_miss: leader }, random)
            }
            _ if is_replaced => {
                probe_minority(cluster, &after, Suspect { server: leader, may_miss: peer }, random)
            }
            _ => {}
        }
    });
}

fn for_each_round(cluster: &Cluster, seeds: &mut Random, mut run: impl FnMut(&mut Random)) {
    for _ in (0..ROUNDS).take_while(|_| has_budget(cluster)) {
        run(&mut Random::seed_from_u64(seeds.random()));
    }
}

/// Chooses the voters for a round. Even numbers are frequent: with them, one wrong voter is enough
/// for two disjoint quorums.
fn draw_voters(cluster: &Cluster, random: &mut Random) -> ServerSet {
    let count = pick(random, &[1, 2, 2, 3, 3, 4, 4, 4, 4, 5]).min(cluster.len());
    let mut order: Vec<_> = cluster.everyone().sample(random, cluster.len()).copied().collect();
    // Prefer the leader and the current voters: each server that joins or leaves costs time, and
    // removing the leader costs an election.
    let voters = members(&cluster.voters());
    let leader = cluster.leader_now(&order);
    order.sort_by_key(|server| (Some(*server) != leader, !voters.contains(server)));
    order.into_iter().take(count).collect()
}
