//! Part 5R: transfers and reads under all faults and extreme parameters.

use lab_harness::random::wide::{Boundary, RaftSubject, TrialKind, has_budget, has_large_requests};
use lab_harness::random::{millis_up_to, pick};
use lab_harness::rules::Occasion;
use rand::RngExt;

use super::*;
use crate::deposal::{Way, depose_reader};
use crate::reads::{Readers, check_reads_finish};
use crate::transfers::{Load, check_hand_overs, outdate_transfer};

const OVERLAP_ODDS: f64 = 0.15;

/// Goal: no read is stale, and no transfer stops the cluster. Both work again after any fault.
pub(crate) fn transfers_and_reads(lab: &Lab) {
    if overlaps::is_drawn(OVERLAP_ODDS) {
        return overlap_calls(lab);
    }
    let trial = TrialKind::draw(lab);
    let mut world = RaftSubject::draw(lab, trial);
    lab.network().set_long_delays(false);
    check_reads_finish(world.cluster(), world.patience());
    let mut readers = None;
    let mut transfers = None;
    world.play(lab, trial, &mut |boundary, world, random| {
        let cluster = world.cluster();
        // Each step has its own random numbers, so it keeps its choices when others are left out.
        let mut step = || {
            let own = Random::seed_from_u64(random.random());
            lab.begin_step().is_none().then_some(own)
        };
        match boundary {
            Boundary::Before => {
                readers = step().map(|random| start_reads(cluster, random));
                transfers = step().map(|random| start_transfers(cluster, random));
            }
            Boundary::After => {
                drop(transfers.take());
                if let Some(readers) = readers.take() {
                    readers.finish(cluster);
                }
                check_reads_finish(cluster, world.patience());
                if let Some(random) = &mut step()
                    && has_budget(lab)
                    && !has_large_requests(lab)
                {
                    own_phase(world, random);
                }
            }
        }
    });
}

fn overlap_calls(lab: &Lab) {
    let mut seeds = generator(lab);
    overlaps::limit_parameters(lab);
    let world = RaftSubject::draw(lab, TrialKind::Schedules);
    lab.lift_time_limits();
    lab.network().set_long_delays(false);
    check_reads_finish(world.cluster(), world.patience());
    overlaps::run_with_fixed_voters(&world, &mut seeds);
}

pub(super) fn start_reads(cluster: &Cluster, mut random: Random) -> Readers {
    let pause = Duration::from_millis(pick(&mut random, &[40, 150, 500]));
    cluster.describe_phase(&format!("for a while, all servers get a read every {pause:?}"));
    Readers::start(cluster, cluster.everyone(), pause, 50)
}

/// Starts a few transfers in the background, at random moments. There are only a few, because each
/// failed transfer blocks commands for a while.
pub(super) fn start_transfers(cluster: &Cluster, mut random: Random) -> Repeating {
    const OCCASIONS: &[Occasion] = &[Occasion::NewLeader, Occasion::NewEntry, Occasion::Commit];
    cluster.describe_phase("a few transfers to any server begin");
    let cluster = cluster.clone();
    let mut has_waited = false;
    // Each step makes its call first and waits last, so no call comes after the phase has ended.
    Repeating::start(5, move || {
        let [any, target] = [(); 2].map(|()| random.random_range(cluster.all()));
        let leader = cluster.leader_now(&cluster.everyone()).unwrap_or(any);
        let server = pick(&mut random, &[leader, leader, leader, any]);
        if has_waited && cluster.is_serving(server) {
            cluster.transfer_leadership(server, target);
        }
        thread::sleep(millis_up_to(&mut random, 4000));
        cluster.wait_for_occasion(pick(&mut random, OCCASIONS), None, SECOND);
        has_waited = true;
    })
}

/// Runs a phase that deposes a reading leader, delays a transfer, or requires transfers to succeed.
/// Random faults seldom leave two leaders at once, and any transfer may fail under them.
fn own_phase(world: &RaftSubject, random: &mut Random) {
    let cluster = world.cluster();
    match random.random_range(0..8) {
        0..4 if cluster.len() >= 3 => {
            let transfer = Way::Transfer(millis_up_to(random, 4000));
            let way = pick(
                random,
                &[Way::LateReplies, Way::LoyalMinority, Way::Comeback, transfer, Way::Restarts],
            );
            depose_reader(cluster, way, world.patience(), random);
        }
        4 if cluster.len() >= 3 => outdate_transfer(cluster, world.patience()),
        5 | 6 => {
            cluster.describe_phase("for a while, round trips take up to 50 ms");
            for one in cluster.all() {
                for other in 0..one {
                    cluster.set_latency(cluster.name(one), cluster.name(other), slow_link());
                }
            }
            thread::sleep(AFTERMATH);
            let leader = Tenure::settle(cluster, world.patience()).leader;
            let down_count = pick(random, &[0, cluster.len() - cluster.quorum().size()]);
            (1..=down_count).for_each(|steps| crash(cluster, cluster.after(leader, steps)));
            let load = pick(random, &[Load::Idle, Load::Stream, Load::TargetBehind]);
            check_hand_overs(cluster, 4, load, world.patience(), random);
            heal(cluster);
        }
        _ => return,
    }
    cluster.agree_within(world.patience(), cluster.len());
}
