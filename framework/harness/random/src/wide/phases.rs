//! Draws the phases of a trial, and runs them. Each begins and ends with all servers connected.

use std::time::Duration;

use lab_cluster::{Group, Lab, discard};
use lab_rules::servers;
use labrt::thread;
use rand::{RngExt, SeedableRng};

use super::dimensions::{IDLE_TIME, REPEATS};
use super::interlude::{Boundary, Interlude};
use super::lasting::{lose_majority, lose_minority};
use super::limits::{draw_count, dwell, has_budget, has_large_requests, round_trip};
use super::steps::{hold_some_replies, leader_of, repeat_old_requests, say};
use super::subject::Subject;
use crate::draw::{Random, millis_up_to, other_than, pick, some};

const PHASES: usize = 4;
const STORM_STEPS: usize = 5;
/// In each phase, the network keeps copies of this many requests per method, to deliver them again
/// later.
const COPIES: usize = 14;
/// A server reads and applies its whole log at each restart, so repeated restarts stop once the
/// servers have read this many bytes.
const READ_BYTES_MAX: usize = 2_000_000;
/// When a fault repeats, only this many of its last repetitions are followed by requests.
const REPEATS_WITH_REQUESTS: u64 = 70;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Phase {
    /// A few steps of random faults, as in the basic randomized tests.
    Storm,
    Minority,
    Outage,
    Flapping,
    Comeback,
    Idle,
    Batch,
    /// A phase that only this lab has.
    Own,
}

const KINDS: &[Phase] = &[
    Phase::Storm,
    Phase::Storm,
    Phase::Minority,
    Phase::Minority,
    Phase::Minority,
    Phase::Minority,
    Phase::Outage,
    Phase::Flapping,
    Phase::Comeback,
    Phase::Idle,
    Phase::Batch,
    Phase::Own,
    Phase::Own,
    Phase::Own,
];

/// Runs the phases of one trial.
pub(super) fn run<S: Subject>(lab: &Lab, subject: &mut S, interlude: Interlude<'_, S>) {
    let random = &mut Random::seed_from_u64(lab.random(0..u64::MAX));
    lab.lift_time_limits();
    lab.network().set_crashed_traffic_arrives(random.random_bool(0.5));
    lab.network().keep_copies(COPIES);
    let first = subject.choose_group(random);
    // A quarter of the trials skip this check, so that the first fault hits servers with empty
    // logs.
    if random.random_bool(0.75) {
        subject.check_progress(&first, &first.everyone(), random);
    }

    let phases = if has_large_requests(lab) {
        // Each save and each snapshot copies these requests, so such a trial is short.
        vec![pick(random, &[Phase::Minority, Phase::Minority, Phase::Batch])]
    } else {
        some(random, KINDS, PHASES)
    };
    for phase in phases {
        // Each phase has its own seed, so it keeps its choices when others are left out.
        let random = &mut Random::seed_from_u64(random.random());
        if phase != Phase::Storm && lab.begin_step().is_some() {
            continue;
        }
        let group = subject.choose_group(random);
        lab.network().keep_copies(COPIES);
        interlude(Boundary::Before, subject, random);
        run_one(phase, subject, &group, random);
        subject.end_work();
        if phase == Phase::Idle || random.random_bool(0.3) {
            repeat_old_requests(lab, random);
        }
        subject.check_progress(&group, &group.everyone(), random);
        subject.check_logs(&group, &group.everyone());
        interlude(Boundary::After, subject, random);
    }

    if random.random_bool(0.5) && lab.begin_step().is_none() {
        let group = subject.choose_group(random);
        say(&group, "all servers restart");
        group.restart_servers(&group.everyone());
    }
    subject.check_all(random);
}

fn run_one<S: Subject>(phase: Phase, subject: &mut S, group: &Group<S::Kind>, random: &mut Random) {
    match phase {
        Phase::Storm => {
            subject.begin_work(random);
            subject.storm(group, STORM_STEPS, random);
            // Duplicates would otherwise continue for the rest of the trial, and double its cost.
            group.network().set_duplicates(None);
        }
        Phase::Minority if group.len() >= 3 => lose_minority(subject, group, random),
        Phase::Minority | Phase::Outage => lose_majority(subject, group, random),
        Phase::Flapping => flap(subject, group, random),
        Phase::Comeback => come_back(subject, group, random),
        Phase::Idle => {
            say(group, "no client does anything");
            dwell(group, Duration::from_millis(group.draw(&IDLE_TIME)));
        }
        Phase::Batch => {
            subject.stir(group, random);
            subject.check_batch(group, &group.everyone(), random);
        }
        Phase::Own => subject.own_phase(group, random),
    }
}

/// Repeats one fault many times. Between repetitions, the servers get either a few requests or only
/// a short pause.
fn flap<S: Subject>(subject: &mut S, group: &Group<S::Kind>, random: &mut Random) {
    let repeats = draw_count(group, &REPEATS);
    let hits_leader = random.random_bool(0.6);
    let is_restart = random.random_bool(0.6);
    let hits_all = is_restart && random.random_bool(0.3);
    let has_requests = random.random_bool(0.7);
    let follower = other_than(random, leader_of(group, &group.everyone()), group.len());
    let who = match (hits_all, hits_leader) {
        (true, _) => "every server".to_owned(),
        (false, true) => "the leader".to_owned(),
        (false, false) => servers(&[follower]),
    };
    let what = if is_restart { "restarts" } else { "is cut off and comes back" };
    say(group, format!("{who} {what}, again and again"));
    subject.begin_work(random);
    let mut read_bytes = 0;
    for number in 0..repeats {
        if !has_budget(group) || read_bytes > READ_BYTES_MAX {
            break;
        }
        let server = if hits_leader { leader_of(group, &group.everyone()) } else { follower };
        if is_restart {
            let hit = if hits_all { group.everyone() } else { vec![server] };
            read_bytes += hit.iter().map(|server| group.raft_state_bytes(*server)).sum::<usize>();
            group.restart_servers(&hit);
        } else {
            group.divide(&[&[server], &group.all_but(server)]);
            thread::sleep(Duration::from_millis(random.random_range(0..1500)));
            group.connect_all();
        }
        if has_requests && repeats <= number + REPEATS_WITH_REQUESTS {
            subject.check_progress(group, &group.everyone(), random);
        } else {
            thread::sleep(millis_up_to(random, 400));
        }
    }
    say(group, "that fault ends");
}

/// Deposes the leader in the middle of its work, and then gets it elected again. It does not
/// restart, so it still has the volatile state of its earlier leadership.
fn come_back<S: Subject>(subject: &mut S, group: &Group<S::Kind>, random: &mut Random) {
    let election_time = Duration::from_secs(3) + 10 * round_trip(group);
    let leader = leader_of(group, &group.everyone());
    let others = group.all_but(leader);
    subject.begin_work(random);
    subject.before_comeback(group, leader, random);
    let late_replies = random.random_bool(0.4).then(|| hold_some_replies(group, leader));
    thread::sleep(millis_up_to(random, 4) * pick(random, &[0, 1, 50]));
    say(group, format!("leader {leader} is cut off"));
    group.divide(&[&[leader], &others]);
    let successor = group.wait_for(election_time, 20, || group.leader_now(&others));
    thread::sleep(millis_up_to(random, 1000));
    say(group, format!("server {leader} is connected again"));
    group.connect_all();
    thread::sleep(Duration::from_millis(300) + 6 * round_trip(group));

    if let Some(successor) = successor {
        say(group, format!("server {successor} restarts; only server {leader} can be elected"));
        let rivals = group.only_candidate(leader);
        group.restart_servers(&[successor]);
        group.wait_until(election_time, 5, || group.leader_now(&[leader]).is_some());
        discard(rivals);
    }
    thread::sleep(millis_up_to(random, 200));
    if let Some(replies) = late_replies {
        say(group, format!("old replies to server {leader} arrive"));
        drop(replies);
    }
    group.network().mend_all();
}
