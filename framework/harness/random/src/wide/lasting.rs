//! The phases with a long-lasting fault: a minority fails, or no majority is connected.
//!
//! Basic Raft guarantees progress while a majority is connected and the other servers cannot reach
//! it. A partly connected server may disrupt the others forever, so no lasting fault is a partial
//! partition.

use std::time::Duration;

use lab_cluster::{Capability, Group, GroupKind};
use lab_rules::{seconds, servers};
use labrpc_host::Delay;
use labrt::thread;
use labrt_host::now;
use rand::RngExt;
use rand::seq::SliceRandom;

use super::dimensions::{FAULT_TIME, SLOW_REPLY};
use super::limits::{dwell, has_large_requests};
use super::steps::{hold_some_replies, leader_of, say};
use super::subject::Subject;
use crate::draw::{Random, millis_up_to, pick};

/// The longest time without a majority. Clerks keep retrying during an outage, so a longer one
/// would cost too much CPU time.
pub(super) const OUTAGE_MAX: Duration = Duration::from_secs(130);
/// The longest hold. A solution may rely on every call returning, so each hold ends on a timer.
const HOLD_MAX: Duration = Duration::from_secs(12);

/// The fault of a minority. Clients still reach all servers that are up.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Fate {
    Crash,
    CutOffTogether,
    CutOffAlone,
    /// Messages between the minority and the other servers are held, and then arrive all at once.
    Held,
    SlowReplies,
}

const FATES: &[Fate] = &[
    Fate::Crash,
    Fate::Crash,
    Fate::CutOffTogether,
    Fate::CutOffTogether,
    Fate::CutOffTogether,
    Fate::CutOffAlone,
    Fate::Held,
    Fate::SlowReplies,
];

pub(super) fn fault_time<K: GroupKind>(group: &Group<K>) -> Duration {
    Duration::from_millis(group.draw(&FAULT_TIME))
}

/// Makes a minority fail, and checks that the others make progress. Sometimes a second minority
/// fails just as the first returns, so that the quorum immediately needs the servers that are
/// behind.
pub(super) fn lose_minority<S: Subject>(
    subject: &mut S,
    group: &Group<S::Kind>,
    random: &mut Random,
) {
    let fate = pick(random, FATES);
    let (minority, majority) = draw_minority(group, random);
    subject.begin_work(random);
    thread::sleep(millis_up_to(random, 200));
    let began = now();
    begin(fate, group, &minority, &majority);
    subject.stir(group, random);
    subject.check_progress(group, &majority, random);
    subject.end_work();
    if fate == Fate::Held {
        thread::sleep((began + fault_time(group).min(HOLD_MAX)).saturating_sub(now()));
    } else {
        if random.random_bool(0.6) || has_large_requests(group) {
            subject.check_batch(group, &majority, random);
        }
        if fate == Fate::SlowReplies {
            subject.check_slow_servers();
        } else {
            dwell(group, fault_time(group));
        }
    }
    subject.check_progress(group, &majority, random);
    subject.check_logs(group, &majority);

    say(group, "all servers are up and connected");
    heal(group);
    if random.random_bool(0.4) {
        let (next, rest) = majority.split_at(minority.len());
        let connected = [rest, &minority].concat();
        begin(pick(random, &[Fate::Crash, Fate::CutOffAlone]), group, next, &connected);
        subject.check_progress(group, &connected, random);
        say(group, format!("the fault of {} ends", servers(next)));
        heal(group);
    }
}

/// Splits the group into a minority and a majority. The minority is usually as large as possible,
/// and often includes the leader.
fn draw_minority<K: GroupKind>(group: &Group<K>, random: &mut Random) -> (Vec<usize>, Vec<usize>) {
    let leader = leader_of(group, &group.everyone());
    let mut order = group.all_but(leader);
    order.shuffle(random);
    let most = group.len() - group.quorum().size();
    let count = if random.random_bool(0.75) { most } else { random.random_range(1..=most) };
    order.insert(if random.random_bool(0.55) { 0 } else { count }, leader);
    let majority = order.split_off(count);
    order.sort_unstable();
    (order, majority)
}

fn begin<K: GroupKind>(mut fate: Fate, group: &Group<K>, minority: &[usize], majority: &[usize]) {
    let is_cut = matches!(fate, Fate::CutOffTogether | Fate::CutOffAlone);
    if is_cut && !group.supports(Capability::ProgressInPartitions) {
        fate = Fate::Crash;
    }
    let who = servers(minority);
    match fate {
        Fate::Crash => {
            say(group, format!("a lasting crash of {who}"));
            minority.iter().for_each(|server| group.crash(*server));
        }
        Fate::CutOffTogether => {
            say(group, format!("a lasting partition cuts off {who}"));
            group.divide(&[minority, majority]);
        }
        Fate::CutOffAlone => {
            say(group, format!("a lasting cut of all links of {who} to other servers"));
            let sides: Vec<&[usize]> = minority.chunks(1).chain([majority]).collect();
            group.divide(&sides);
        }
        Fate::Held => {
            let time = fault_time(group).min(HOLD_MAX);
            let messages = format!("all messages between {who} and the other servers");
            say(group, format!("{messages} are held for {}", seconds(time)));
            let minority = minority.to_vec();
            let hold = group.hold(move |it| match (it.caller(), it.called()) {
                (Some(one), Some(other)) => minority.contains(&one) != minority.contains(&other),
                _ => false,
            });
            thread::spawn(move || {
                thread::sleep(time);
                drop(hold);
            });
        }
        Fate::SlowReplies => {
            let time = Duration::from_millis(group.draw(&SLOW_REPLY));
            say(group, format!("the replies of {who} to the others take {}", seconds(time)));
            for (slow, peer) in
                minority.iter().flat_map(|it| majority.iter().map(move |to| (it, to)))
            {
                let delay = Delay::uniform(time, time);
                group.network().set_reply_delay(group.name(*slow), group.name(*peer), delay);
            }
        }
    }
}

/// Starts the servers that are down, and connects all.
pub(super) fn heal<K: GroupKind>(group: &Group<K>) {
    let down: Vec<usize> = group.all().filter(|server| !group.is_running(*server)).collect();
    group.restart_servers(&down);
    group.network().mend_all();
}

/// Leaves the group without a connected majority for a while, with client operations pending.
pub(super) fn lose_majority<S: Subject>(
    subject: &mut S,
    group: &Group<S::Kind>,
    random: &mut Random,
) {
    let leader = leader_of(group, &group.everyone());
    subject.begin_work(random);
    subject.stir(group, random);
    let late_replies = random.random_bool(0.3).then(|| hold_some_replies(group, leader));
    thread::sleep(millis_up_to(random, 200));
    take_majority_away(group, leader, random);
    dwell(group, fault_time(group).min(OUTAGE_MAX));
    say(group, "all servers are up and connected");
    heal(group);
    thread::sleep(millis_up_to(random, 2000));
    drop(late_replies);
}

pub(super) fn take_majority_away<K: GroupKind>(
    group: &Group<K>,
    leader: usize,
    random: &mut Random,
) {
    let everyone = group.everyone();
    let survivor = pick(random, &[None, Some(leader), Some((leader + 1) % group.len())]);
    if random.random_bool(0.4) {
        say(group, "all servers are cut off from each other");
        group.divide(&everyone.chunks(1).collect::<Vec<_>>());
    } else {
        let down = survivor.map_or(everyone, |server| group.all_but(server));
        say(group, format!("a lasting crash of {}", servers(&down)));
        down.iter().for_each(|server| group.crash(*server));
    }
}
