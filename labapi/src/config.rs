//! Shards, and the configurations that assign them to groups.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

/// The keys are split into this many shards, numbered from 0.
pub const SHARD_COUNT: usize = 10;

/// Identifies a group: the servers of one Raft cluster, which serve the same shards.
pub type GroupId = u64;

/// The owner of an unassigned shard. No group has this ID.
pub const NO_GROUP: GroupId = 0;

/// Groups by their IDs, each with the names of its servers.
pub type Groups = BTreeMap<GroupId, Vec<String>>;

/// The shard of a key: its first byte modulo [`SHARD_COUNT`]. The empty key is in shard 0.
///
/// ```
/// assert_eq!(["", "2", "3 more"].map(labapi::shard_of), [0, 0, 1]);
/// ```
pub fn shard_of(key: &str) -> usize {
    key.bytes().next().map_or(0, |first| usize::from(first) % SHARD_COUNT)
}

/// Says which group owns each shard. The default is configuration 0, which has no groups.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Config {
    /// Configurations are numbered from 0, without gaps.
    pub number: u64,
    /// The owner of each shard: one of `groups`, or [`NO_GROUP`].
    pub shards: [GroupId; SHARD_COUNT],
    /// The groups that have joined and not left. A group may own no shard.
    pub groups: Groups,
}

impl Config {
    /// The names of the servers of the group that owns `shard`. Empty if no group does.
    ///
    /// # Panics
    /// If `shard` is not below [`SHARD_COUNT`].
    ///
    /// ```
    /// let mut config = labapi::Config::default();
    /// config.groups.insert(100, vec!["server-100-0".to_owned()]);
    /// config.shards[3] = 100;
    /// assert_eq!(config.servers_of(3), ["server-100-0"]);
    /// assert!(config.servers_of(4).is_empty());
    /// ```
    pub fn servers_of(&self, shard: usize) -> &[String] {
        self.groups.get(&self.shards[shard]).map_or(&[], Vec::as_slice)
    }
}
