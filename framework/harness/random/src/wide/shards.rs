//! A sharded service under extreme parameters, and the moves that its phases make.

use std::time::Duration;

use lab_cluster::{ShardGroup, ShardedCluster};
use labapi::{GroupId, SHARD_COUNT, shard_of};

use super::clients::Clients;
use super::limits::{self, round_trip};
use crate::ShardNemesis;
use crate::draw::{Random, pick};

/// A cap on the timeout for progress, so that a failing trial does not run for too long.
const TIMEOUT_MAX: Duration = Duration::from_secs(900);

pub(super) struct Shards {
    pub(super) cluster: ShardedCluster,
    pub(super) clients: Clients,
    pub(super) nemesis: ShardNemesis,
    pub(super) schedule: Option<ScheduledMove>,
}

/// The move of a fault schedule: the shard of `key` moves between group `id`, which gets the
/// faults, and its `partner`.
#[derive(Clone, Copy)]
pub(super) struct ScheduledMove {
    pub(super) key: &'static str,
    pub(super) id: GroupId,
    pub(super) partner: GroupId,
    pub(super) obstacle: Option<Obstacle>,
}

/// The fault that keeps a move from finishing.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Obstacle {
    Cut,
    /// Only the messages from the partner are lost.
    Deaf,
    /// Only the messages to the partner are lost.
    Mute,
    PartnerDown,
}

impl Shards {
    /// The timeout for progress. A group may first have to work through all configurations, and may
    /// send one key at a time.
    pub(super) fn patience(&self) -> Duration {
        let pieces = (SHARD_COUNT + self.clients.key_count()) as u32;
        let piece_time = Duration::from_millis(100) + 5 * round_trip(&self.cluster);
        let moves = self.cluster.config().number as u32 * pieces * piece_time;
        (limits::patience(&self.cluster) + moves).min(TIMEOUT_MAX)
    }

    pub(super) fn other_than(&self, id: GroupId, random: &mut Random) -> GroupId {
        let others = self.cluster.groups().iter().map(ShardGroup::gid).filter(|other| *other != id);
        pick(random, &others.collect::<Vec<_>>())
    }

    pub(super) fn owner_of(&self, key: &str) -> GroupId {
        self.cluster.config().shards[shard_of(key)]
    }

    /// Gives the shard of `key` to `receiver`.
    pub(super) fn move_key(&self, key: &str, receiver: GroupId) {
        let number = self.cluster.config().number + 1;
        let shard = shard_of(key);
        let text = format!("configuration {number} gives shard {shard} to group {receiver}");
        self.cluster.describe_phase(&text);
        self.cluster.move_shard(shard, receiver);
    }

    /// Begins a move of a shared key to or from group `id`. Returns the key and the other group.
    pub(super) fn move_at(&self, id: GroupId, random: &mut Random) -> (&'static str, GroupId) {
        let key = pick(random, &self.clients.shared_keys());
        let owner = self.owner_of(key);
        let partner = if owner == id { self.other_than(id, random) } else { owner };
        self.move_key(key, if owner == id { partner } else { id });
        (key, partner)
    }
}
