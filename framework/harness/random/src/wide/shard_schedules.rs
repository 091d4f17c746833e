//! The shard moves of a fault schedule: which side of a move the group is on, and which obstacle
//! keeps that move from finishing.

use std::time::Duration;

use lab_cluster::{KEYS, ShardGroup};
use labapi::GroupId;
use labrt::thread;
use rand::RngExt;

use super::lasting::heal;
use super::limits::round_trip;
use super::shards::{Obstacle, ScheduledMove, Shards};
use super::steps::say;
use crate::draw::{Random, pick};

#[derive(Clone, Copy, PartialEq, Eq)]
enum Side {
    Gives,
    Receives,
    /// The group gives the shard away first, and then receives it.
    GetsBack,
}

const OBSTACLES: &[Option<Obstacle>] = &[
    None,
    None,
    Some(Obstacle::Cut),
    Some(Obstacle::Deaf),
    Some(Obstacle::Mute),
    Some(Obstacle::PartnerDown),
];

/// Chooses the group of a fault schedule. If the schedule has an obstacle, also begins the move
/// that it blocks.
pub(super) fn open(shards: &mut Shards, random: &mut Random) -> ShardGroup {
    let cluster = shards.cluster.clone();
    let key = pick(random, &shards.clients.shared_keys());
    let side =
        pick(random, &[Side::Gives, Side::Gives, Side::Receives, Side::GetsBack, Side::GetsBack]);
    let obstacle = pick(random, OBSTACLES);
    let has_further = random.random_bool(0.5);
    let owner = shards.owner_of(key);
    let other = shards.other_than(owner, random);
    let (id, partner) = if side == Side::Receives { (other, owner) } else { (owner, other) };
    shards.clients.focus_on(key);
    shards.schedule = Some(ScheduledMove { key, id, partner, obstacle: None });

    if side == Side::GetsBack && cluster.begin_step().is_none() {
        shards.move_key(key, partner);
        let client = shards.clients.take();
        let append = shards.clients.start_append(client, key);
        shards.clients.finish(vec![append], shards.patience());
    }
    if let Some(obstacle) = obstacle
        && cluster.begin_step().is_none()
    {
        // The groups may still have to tell each other that the last move has ended.
        thread::sleep(Duration::from_millis(random.random_range(0..200)));
        shards.schedule = Some(ScheduledMove { key, id, partner, obstacle: Some(obstacle) });
        obstruct(shards, obstacle, id, partner);
        move_on(shards, key, id, partner);
    }
    if obstacle.is_some() && has_further && cluster.begin_step().is_none() {
        let keys = [key, pick(random, &KEYS), pick(random, &shards.clients.shared_keys())];
        let key = pick(random, &keys);
        shards.move_key(key, shards.other_than(shards.owner_of(key), random));
    }
    cluster.group(id).clone()
}

fn obstruct(shards: &Shards, obstacle: Obstacle, id: GroupId, partner: GroupId) {
    let text = match obstacle {
        Obstacle::Cut => format!("group {id} is cut off from group {partner}"),
        Obstacle::Deaf => format!("group {id} hears nothing of group {partner}"),
        Obstacle::Mute => format!("group {id} does not reach group {partner}"),
        Obstacle::PartnerDown => format!("all servers of group {partner} crash"),
    };
    shards.cluster.describe_phase(&format!("{text}, until further notice"));
    keep(shards);
}

/// Moves the shard of `key` to `partner` if group `id` owns it, and otherwise to group `id`.
fn move_on(shards: &Shards, key: &str, id: GroupId, partner: GroupId) {
    shards.move_key(key, if shards.owner_of(key) == id { partner } else { id });
}

/// Sets the obstacle up again, because healing the other faults also restores all links.
pub(super) fn keep(shards: &Shards) {
    let Some(ScheduledMove { id, partner, obstacle: Some(obstacle), .. }) = shards.schedule else {
        return;
    };
    if matches!(obstacle, Obstacle::Cut | Obstacle::Deaf) {
        shards.cluster.cut(partner, id);
    }
    if matches!(obstacle, Obstacle::Cut | Obstacle::Mute) {
        shards.cluster.cut(id, partner);
    }
    if obstacle == Obstacle::PartnerDown {
        let partner = shards.cluster.group(partner);
        partner.all().for_each(|server| partner.crash(server));
    }
}

/// Sometimes removes the obstacle, so that the move coincides with the step's fault. Without an
/// obstacle, most steps begin a move of their own.
pub(super) fn begin_schedule_step(shards: &mut Shards, random: &mut Random) {
    let is_left_out = shards.cluster.begin_step().is_some();
    if is_left_out {
        return;
    }
    let Some(ScheduledMove { key, id, partner, obstacle }) = shards.schedule else { return };
    if !random.random_bool(if obstacle.is_some() { 0.15 } else { 0.7 }) {
        return;
    }
    if obstacle.is_some() {
        clear(shards);
    } else {
        move_on(shards, key, id, partner);
    }
    if random.random_bool(0.6) {
        let limit = Duration::from_millis(300) + 4 * round_trip(&shards.cluster);
        shards.cluster.wait_for_transfer(limit);
    }
}

/// Removes the obstacle.
pub(super) fn clear(shards: &mut Shards) {
    let Some(schedule) = &mut shards.schedule else { return };
    if schedule.obstacle.take().is_some() {
        let partner = shards.cluster.group(schedule.partner);
        say(partner, "all servers are up, and no link is cut");
        heal(partner);
    }
}
