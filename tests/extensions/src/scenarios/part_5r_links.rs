//! Part 5R: lasting cuts of single links, under extreme parameters.

use lab_harness::cluster::Flag;
use lab_harness::messages::Kind;
use lab_harness::random::wide::{
    RaftSubject, TrialKind, has_budget, repeat_old_requests, round_trip,
};
use lab_harness::random::{millis_up_to, pick};
use lab_harness::rules::servers;
use labrt_host::{Clock, clock};
use rand::RngExt;
use rand::seq::SliceRandom;

use super::*;
use crate::messages::{Late, hold_next, lose_requests, lose_vote_requests};

/// The test requires a stable leader only up to this round-trip time. On slower links, a design
/// with short timeouts may lose its leader now and then.
const ORDINARY_ROUND_TRIP_MAX: Duration = Duration::from_millis(50);

/// Goal: a majority whose links work commits, whatever the other links do. A leader in that majority
/// stays, and old messages do not disturb it.
pub(crate) fn links(lab: &Lab) {
    let mut world = RaftSubject::draw(lab, TrialKind::Phases);
    let cluster = &world.cluster().clone();
    lab.lift_time_limits();
    lab.network().set_long_delays(false);
    lab.network().set_crashed_traffic_arrives(lab.chance(500));
    // Each step has its own random numbers, so it keeps its choices when others are left out.
    let mut seeds = generator(lab);
    let mut step = |odds: f64| {
        let mut random = Random::seed_from_u64(seeds.random());
        (random.random_bool(odds) && lab.begin_step().is_none()).then_some(random)
    };

    let phase_count = if clock() == Some(Clock::Virtual) { 3 } else { 1 };
    for _ in (0..phase_count).take_while(|_| has_budget(lab)) {
        lab.network().keep_copies(10);
        if let Some(random) = &mut step(0.5) {
            world.storm_with_work(4, random);
        }
        for _ in 0..3 {
            if let Some(random) = &mut step(0.4) {
                spend_terms(cluster, random);
            }
            if let Some(random) = &mut step(0.8) {
                leave_any_majority(&world, random);
            }
        }
        heal(cluster);
        cluster.agree_within(world.patience(), cluster.len());
        if let Some(random) = &mut step(0.7)
            && round_trip(lab) <= ORDINARY_ROUND_TRIP_MAX
        {
            leave_leader_a_majority(&world, random);
        }
    }
    cluster.agree_within(world.patience(), cluster.len());
}

/// The leader restarts, and the next elections fail. So the terms and the logs of the servers drift apart.
fn spend_terms(cluster: &Cluster, random: &mut Random) {
    let millis = random.random_range(300..3000);
    let _lost = random.random_bool(0.5).then(|| lose_vote_requests(cluster));
    cluster.describe_phase("for a while, the replies to RequestVote are held");
    let late =
        hold_next(cluster, millis, |it| !it.is_request() && it.kind() == Some(Kind::RequestVote));
    if let Some(Tenure { leader, .. }) = Tenure::latest(cluster) {
        if random.random_bool(0.5) {
            Cuts::around(cluster, &[leader]);
        }
        cluster.start_many(leader, 1);
        cluster.describe_phase(&format!("server {leader} restarts"));
        cluster.restart(leader);
    }
    cluster.sleep_ms(millis);
    if random.random_bool(0.5) {
        repeat_old_requests(cluster, random);
    }
    late.release();
}

/// Cuts random links outside a random majority, and checks that a majority commits. The new cuts
/// replace the old ones at once, so the majority may need servers that were cut off before.
fn leave_any_majority(world: &RaftSubject, random: &mut Random) {
    let cluster = world.cluster();
    heal(cluster);
    let mut order = cluster.everyone();
    order.shuffle(random);
    if random.random_bool(0.7) {
        let leader = cluster.leader_now(&order);
        order.sort_by_key(|server| Some(*server) == leader);
    }
    let (majority, others) = order.split_at(cluster.quorum().size());
    let cuts = cut_outside_of(cluster, majority, random);
    if random.random_bool(0.2) {
        others.iter().for_each(|server| crash(cluster, *server));
    }
    // Until the first command, the others may have logs that could win.
    thread::sleep(millis_up_to(random, 2000));
    check_majority_commits(cluster, world.patience());
    if random.random_bool(0.25) {
        cuts.check_terms_stay(cluster, 3 * SECOND);
    }
}

/// Waits until all servers follow one leader. Checks that it stays when old messages arrive, and
/// when it loses a minority.
fn leave_leader_a_majority(world: &RaftSubject, random: &mut Random) {
    let cluster = world.cluster();
    let late_replies = if random.random_bool(0.5) {
        Some(interrupt_election(cluster, random))
    } else {
        random.random_bool(0.4).then(|| overlap_elections(cluster, random))
    };
    thread::sleep(AFTERMATH);
    let tenure = Tenure::settle(cluster, world.patience());
    if let Some(replies) = late_replies {
        replies.release();
    }
    repeat_old_requests(cluster, random);
    tenure.check_lasts(cluster, SECOND / 2);

    let mut order = cluster.all_but(tenure.leader);
    order.shuffle(random);
    order.insert(0, tenure.leader);
    let others = order.split_off(cluster.quorum().size());
    let mut lost = None;
    if random.random_bool(0.7) || others.is_empty() {
        cut_outside_of(cluster, &order, random);
    } else {
        let who = servers(&others);
        cluster.describe_phase(&format!("all requests to {who} are lost"));
        lost = Some(lose_requests(cluster, move |it| {
            it.called().is_some_and(|to| others.contains(&to))
        }));
    }
    let commands =
        random.random_bool(0.25).then(|| Repeating::commands(cluster, vec![tenure.leader]));
    tenure.check_lasts(cluster, 3 * SECOND);
    drop((lost, commands));
    heal(cluster);
    tenure.check_lasts(cluster, SECOND / 2);
    if cluster.len() >= 5 && random.random_bool(0.25) {
        Tenure::settle(cluster, world.patience()).check_outlasts_minorities(cluster);
    }
}

/// The followers miss their leader for a moment, and the replies to their vote requests and pre-votes are held.
fn interrupt_election(cluster: &Cluster, random: &mut Random) -> Late {
    let millis = random.random_range(400..1400);
    Cuts::around(cluster, cluster.leader_now(&cluster.everyone()).as_slice());
    let late = hold_election_replies(cluster, millis);
    heal(cluster);
    late
}

/// Delivers the replies of one phase of an election during a later phase. Returns the replies of
/// the phases in between, which are still held.
fn overlap_elections(cluster: &Cluster, random: &mut Random) -> Late {
    let (kind, requests) = pick(
        random,
        &[
            (Kind::RequestVote, "vote requests"),
            (Kind::RequestVote, "vote requests"),
            (Kind::PreVote, "pre-votes"),
        ],
    );
    let leader = cluster.leader_now(&cluster.everyone());
    Cuts::around(cluster, leader.as_slice());
    cluster.describe_phase(&format!("the first replies to {requests} are held"));
    let is_over = Flag::default();
    let first = cluster.hold({
        let is_over = is_over.clone();
        move |it| !is_over.is_set() && !it.is_request() && it.kind() == Some(kind)
    });
    cluster.wait_until(2 * SECOND, 20, || !first.list().is_empty());
    thread::sleep(round_trip(cluster));
    is_over.set();

    let later = hold_election_replies(cluster, random.random_range(400..1400));
    cluster.describe_phase("the first replies arrive");
    drop(first);
    heal(cluster);
    later
}

/// Holds the replies to vote requests and pre-votes for `millis`, and waits as long.
fn hold_election_replies(cluster: &Cluster, millis: u64) -> Late {
    cluster.describe_phase("the next replies to vote requests and pre-votes are held");
    let late = hold_next(cluster, millis, |it| {
        !it.is_request() && matches!(it.kind(), Some(Kind::PreVote | Kind::RequestVote))
    });
    cluster.sleep_ms(millis);
    late
}

/// Cuts random links, but none within `majority`.
fn cut_outside_of(cluster: &Cluster, majority: &[usize], random: &mut Random) -> Cuts {
    let odds = pick(random, &[0.3, 0.6, 0.8, 1.0]);
    let is_mutual = random.random_bool(0.4);
    let count = cluster.len();
    let drawn: Vec<bool> = (0..count * count).map(|_| random.random_bool(odds)).collect();
    Cuts::make(cluster, |from, to| {
        let (from, to) = if is_mutual { (from.min(to), from.max(to)) } else { (from, to) };
        drawn[from * count + to] && !(majority.contains(&from) && majority.contains(&to))
    })
}
