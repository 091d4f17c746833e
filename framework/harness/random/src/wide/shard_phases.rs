//! The phases that only a sharded service has.

use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use lab_cluster::{A, Background, Capability, Flag, KEYS, ShardGroup};
use lab_rules::Occasion;
use labapi::{GroupId, SHARD_COUNT, shard_of};
use labrpc_host::Direction;
use labrt::thread;
use rand::RngExt;

use super::dimensions::CONFIGURATIONS;
use super::lasting::{OUTAGE_MAX, fault_time, heal, take_majority_away};
use super::limits::{draw_count, dwell, round_trip};
use super::restarts;
use super::shards::Shards;
use super::steps::{leader_of, say};
use super::subject::Subject;
use crate::draw::{Random, other_than, pick};

pub(super) fn run_one(shards: &mut Shards, group: &ShardGroup, random: &mut Random) {
    match random.random_range(0..9) {
        0..3 => late_message(shards, random),
        3..5 => open_move(shards, random),
        5 | 6 => missed_configurations(shards, group, random),
        7 => retry_after_moves(shards, random),
        _ => serve_alone(shards, random),
    }
}

/// The time that a small move usually takes. No check depends on it.
fn move_time(shards: &Shards) -> Duration {
    Duration::from_millis(450) + 12 * round_trip(&shards.cluster)
}

/// Draws a shared key, and returns it with its owner and another group.
fn draw_move(shards: &Shards, random: &mut Random) -> (&'static str, GroupId, GroupId) {
    let key = pick(random, &shards.clients.shared_keys());
    let owner = shards.owner_of(key);
    (key, owner, shards.other_than(owner, random))
}

/// Holds one message of a shard move, and releases it when the same shard makes the same move
/// again.
fn late_message(shards: &mut Shards, random: &mut Random) {
    let cluster = shards.cluster.clone();
    let (key, giver, receiver) = draw_move(shards, random);
    let (direction, message) = pick(
        random,
        &[
            (Direction::Request, "request"),
            (Direction::Reply, "reply"),
            (Direction::Reply, "reply"),
        ],
    );
    let leaders = [giver, receiver]
        .map(|id| (id, leader_of(cluster.group(id), &cluster.group(id).everyone())));
    let place = pick(random, &[0, 0, 1, 1, 2]);
    let count = AtomicU32::new(0);
    let hold = cluster.hold_between(move |it| {
        let is_like = it.direction == direction && leaders.contains(&(it.called, it.server));
        is_like && count.fetch_add(1, Ordering::Relaxed) == place
    });
    cluster
        .describe_phase(&format!("a {message} between groups {giver} and {receiver} will be late"));
    shards.begin_work(random);
    for owner in [receiver, giver] {
        shards.move_key(key, owner);
        thread::sleep(move_time(shards));
    }
    cluster.describe_phase(&format!("groups {giver} and {receiver} are cut off from each other"));
    cluster.cut(giver, receiver);
    cluster.cut(receiver, giver);
    shards.move_key(key, receiver);
    thread::sleep(move_time(shards));
    cluster.describe_phase(&format!("the late {message} arrives, if there is one"));
    drop(hold);
    thread::sleep(move_time(shards) / 2);
    cluster.describe_phase("the groups reach each other again");
    cluster.mend();
}

/// Takes the majority from one side of a move for a long time. The other side need not serve
/// meanwhile (M13), but its log must stay small.
fn open_move(shards: &mut Shards, random: &mut Random) {
    const PUTS: u64 = 220;
    let cluster = shards.cluster.clone();
    let (key, giver, receiver) = draw_move(shards, random);
    let (away, present) = pick(random, &[(receiver, giver), (receiver, giver), (giver, receiver)]);
    let away = cluster.group(away);
    let present = cluster.group(present);
    take_majority_away(away, leader_of(away, &away.everyone()), random);
    shards.move_key(key, receiver);
    thread::sleep(move_time(shards));

    let stays =
        |other: &&str| shard_of(other) != shard_of(key) && shards.owner_of(other) == present.gid();
    let stop = Flag::default();
    let mut waiting = Vec::new();
    if let Some(other) = KEYS.into_iter().find(stays) {
        say(present, format!("a client writes key `{other}` up to {PUTS} times"));
        let client = shards.clients.take();
        let puts = shards.clients.start_puts(client, other, PUTS, &stop);
        let time = Duration::from_secs(1) + 3 * PUTS as u32 * round_trip(&cluster);
        cluster.wait_until(time, 50, || puts.is_done());
        waiting.push(puts);
    }
    stop.set();
    dwell(&cluster, fault_time(away).min(OUTAGE_MAX));
    shards.check_logs(present, &present.everyone());
    say(away, "all servers are up and connected");
    heal(away);
    shards.clients.finish(waiting, shards.patience());
}

/// Adds many configurations while a group is down or cannot reach the controller.
fn missed_configurations(shards: &mut Shards, group: &ShardGroup, random: &mut Random) {
    let cluster = shards.cluster.clone();
    let is_cheap =
        shards.clients.key_count() <= 30 && round_trip(group) < Duration::from_millis(10);
    let count = draw_count(group, &CONFIGURATIONS).min(if is_cheap { u64::MAX } else { 3 });
    if random.random_bool(0.5) {
        take_majority_away(group, leader_of(group, &group.everyone()), random);
    } else {
        say(group, "the controller does not answer");
        cluster.cut_from_controller(group.gid(), &group.everyone());
    }
    cluster.describe_phase(&format!("{count} configurations follow; some move a shard"));
    let moving = pick(random, &[0.3, 1.0_f64]).min(14.0 / count as f64);
    for _ in 0..count {
        let (key, owner, other) = draw_move(shards, random);
        cluster.move_shard(shard_of(key), if random.random_bool(moving) { other } else { owner });
    }
    shards.begin_work(random);
    dwell(group, fault_time(group).min(Duration::from_secs(12)));
    say(group, "all faults end");
    heal(group);
    cluster.mend();
}

/// Drops all replies to a clerk until its shard has moved a few times, although its write takes
/// effect.
fn retry_after_moves(shards: &mut Shards, random: &mut Random) {
    let cluster = shards.cluster.clone();
    let (key, ..) = draw_move(shards, random);
    let client = shards.clients.take();
    cluster.describe_phase(&format!("all replies to client {} are lost", client.number));
    cluster.groups().iter().for_each(|group| cluster.lose_replies(group.gid(), client.number));
    let name = format!("client {}", client.number);
    let waiting = shards.clients.start_append(client, key);
    thread::sleep(move_time(shards));
    if random.random_bool(0.7) {
        cluster.describe_phase(&format!("{name} reaches no server"));
        for group in cluster.groups() {
            group.all().for_each(|server| cluster.network().cut(&name, group.name(server)));
        }
    }
    let owner = cluster.group(shards.owner_of(key));
    if random.random_bool(0.5) {
        shards.check_batch(owner, &owner.everyone(), random);
    }
    for _ in 0..pick(random, &[1, 2, 3, 6]) {
        shards.move_key(key, shards.other_than(shards.owner_of(key), random));
        thread::sleep(move_time(shards));
    }
    dwell(&cluster, fault_time(owner).min(OUTAGE_MAX));
    cluster.describe_phase(&format!("the links of {name} work again"));
    cluster.mend();
    shards.clients.finish(vec![waiting], shards.patience());
}

/// Waits for all moves to finish. Then checks that a group serves its shards while all other groups
/// are down, and while it cannot reach the controller.
fn serve_alone(shards: &mut Shards, random: &mut Random) {
    let cluster = shards.cluster.clone();
    let (key, owner, _) = draw_move(shards, random);
    // No test can see whether a group has finished its moves, so wait for as long as they may take.
    let time = shards.patience() - Duration::from_secs(20);
    if time > Duration::from_secs(15) || !cluster.supports(Capability::ProgressInPartitions) {
        return late_message(shards, random);
    }
    thread::sleep(time + Duration::from_secs(3));
    let group = cluster.group(owner);
    say(group, "all other groups crash, and the controller does not answer");
    let others: Vec<_> = cluster.groups().iter().filter(|other| other.gid() != owner).collect();
    others.iter().for_each(|other| other.all().for_each(|server| other.crash(server)));
    cluster.cut_from_controller(owner, &group.everyone());
    dwell(group, fault_time(group));
    if random.random_bool(0.5) {
        let leader = leader_of(group, &group.everyone());
        say(group, format!("leader {leader} restarts"));
        group.restart_servers(&[leader]);
    }
    let client = shards.clients.take();
    let append = shards.clients.start_append(client, key);
    shards.clients.finish(vec![append], shards.patience());
    cluster.describe_phase("all faults end");
    others.into_iter().for_each(heal);
    cluster.mend();
}

/// Runs a crash loop of one group while a shard moves in and out. The requests of these moves
/// arrive again during each recovery.
pub(super) fn restart_between_moves(shards: &mut Shards, random: &mut Random) {
    let cluster = shards.cluster.clone();
    let (staying_key, id, partner) = draw_move(shards, random);
    let group = cluster.group(id);
    let key = KEYS[other_than(random, shard_of(staying_key), SHARD_COUNT)];
    let recording = shards.nemesis.recording().clone();
    recording.clear();
    let work = |random: &mut Random| {
        let giver = shards.owner_of(key);
        let receiver = if giver == id { partner } else { id };
        shards.move_key(key, receiver);
        if shards.features().snapshots && random.random_bool(0.7) {
            cluster.describe_phase(&format!(
                "groups {giver} and {receiver} are cut off from each other"
            ));
            cluster.cut(giver, receiver);
            cluster.cut(receiver, giver);
            snapshot_open_move(shards, group, staying_key);
        }
        let client = shards.clients.take();
        let append = shards.clients.start_append(client, key);
        shards.clients.finish(vec![append], shards.patience());
    };
    restarts::run(group, random, work, |random| {
        restarts::repeat_during_replay(group, random, || cluster.repeat(&recording));
    });
}

/// Writes `key` until `group` saves a snapshot, so that a restart takes it back into its unfinished
/// move. Then restores all links. The group need not serve before that (M13).
fn snapshot_open_move(shards: &mut Shards, group: &ShardGroup, key: &'static str) {
    const PUTS: u64 = 60;
    thread::sleep(move_time(shards) / 2);
    say(group, format!("a client writes key `{key}` up to {PUTS} times"));
    let client = shards.clients.take();
    let stop = Flag::default();
    let puts = shards.clients.start_puts(client, key, PUTS, &stop);
    group.wait_for_occasion(Occasion::Snapshot, None, 2 * move_time(shards));
    stop.set();
    shards.cluster.describe_phase("the groups reach each other again");
    shards.cluster.mend();
    shards.clients.finish(vec![puts], shards.patience());
}

/// Lets all groups leave, and then one join. That group must serve new keys. MIT's lab lets it lose
/// the old ones.
pub(super) fn leave_and_return(shards: &mut Shards) {
    let cluster = shards.cluster.clone();
    let next = A + cluster.random(0..cluster.groups().len() as GroupId);
    cluster.describe_phase(&format!("all groups leave, and then group {next} joins"));
    cluster.configure_no_groups();
    let waiting = Background::start(cluster.client(), "the operation", |client| {
        for key in KEYS.map(|key| format!("{key} again")) {
            client.append(&key, "x 0 0 y");
            // A group that lags behind may take this write in an old configuration, and lose it with
            // the old keys. That can happen only once to a shard.
            if client.get_unless_lost(&key).is_none() {
                let next_key = format!("{key} and again");
                client.append(&next_key, "x 0 1 y");
                client.get(&next_key);
            }
        }
    });
    cluster.sleep_ms(cluster.random(0..1000));
    cluster.configure([next; SHARD_COUNT]);
    waiting.finish(shards.patience());
}
