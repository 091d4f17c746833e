//! Lets a scenario act as the controller: it makes new configurations, and decides which servers
//! and clients learn of them.

use std::time::Duration;

use labapi::{Config, GroupId, Groups, SHARD_COUNT};

use super::cluster::ShardedCluster;
use super::roster::{A, B, C};
use crate::core::events::Event;

/// The owner of each shard for this set of groups. The shares are even, and one join or leave moves
/// the fewest shards.
fn balanced(members: &[GroupId]) -> [GroupId; SHARD_COUNT] {
    match members {
        [only] => [*only; SHARD_COUNT],
        [A, B] => [A, A, A, A, A, B, B, B, B, B],
        [A, C] => [A, A, A, A, C, A, C, C, C, C],
        [B, C] => [B, B, C, C, C, B, B, B, C, C],
        [A, B, C] => [A, A, A, A, C, B, B, B, C, C],
        _ => panic!("join and leave know only the first three groups, not {members:?}"),
    }
}

impl ShardedCluster {
    /// The latest configuration of the scripted controller.
    pub fn config(&self) -> Config {
        self.wiring.script.lock().latest()
    }

    /// These groups with the names of their servers.
    pub fn with_names(&self, groups: &[GroupId]) -> Groups {
        groups.iter().map(|id| (*id, self.group(*id).shared.members.names.clone())).collect()
    }

    /// Makes a configuration with these owners. Its groups are the owners, and those that are `idle`.
    pub fn configure_with(&self, shards: [GroupId; SHARD_COUNT], idle: &[GroupId]) {
        let groups = self.with_names(&[&shards, idle].concat());
        let mut script = self.wiring.script.lock();
        let config = Config { number: script.latest().number + 1, shards, groups };
        script.configs.push(config.clone());
        drop(script);
        self.note_config(&config);
    }

    /// Makes a configuration with these owners. All other groups have left.
    pub fn configure(&self, shards: [GroupId; SHARD_COUNT]) {
        self.configure_with(shards, &[]);
    }

    /// Makes a configuration in which only this shard has a new owner.
    pub fn move_shard(&self, shard: usize, group: GroupId) {
        let mut shards = self.config().shards;
        shards[shard] = group;
        self.configure(shards);
    }

    /// Makes a balanced configuration with these groups in addition.
    pub fn join(&self, groups: &[GroupId]) {
        let mut members: Vec<GroupId> = self.config().groups.into_keys().collect();
        members.extend(groups);
        members.sort_unstable();
        self.configure(balanced(&members));
    }

    /// Makes a balanced configuration without these groups. At least one group must remain.
    pub fn leave(&self, groups: &[GroupId]) {
        let members = self.config().groups.into_keys().filter(|group| !groups.contains(group));
        self.configure(balanced(&members.collect::<Vec<_>>()));
    }

    /// Adds a new configuration to the reports. A scenario calls this for the configurations of the
    /// submission's own controller.
    pub fn note_config(&self, config: &Config) {
        self.referee().emit(|| Event::Configuration(config.clone()));
        self.shard_notes.add_config(config.number, &config.shards);
    }

    /// Blocks the queries of these servers to the controller, until [`mend`](Self::mend).
    pub fn cut_from_controller(&self, id: GroupId, servers: &[usize]) {
        for name in servers.iter().map(|server| self.group(id).name(*server)) {
            self.wiring.script.lock().faults.cut_off.insert(name.to_owned());
            for ctrler in self.wiring.ctrler.iter().flat_map(|ctrler| &ctrler.server_names) {
                self.network().cut(name, ctrler);
            }
        }
    }

    /// Hides all later configurations of the scripted controller from this client, until
    /// [`mend`](Self::mend).
    pub fn pin_config(&self, client: usize) {
        let mut script = self.wiring.script.lock();
        let number = script.latest().number;
        script.faults.pinned.entry(format!("client {client}")).or_insert(number);
    }

    /// Ends [`pin_config`](Self::pin_config) for this client.
    pub fn unpin_config(&self, client: usize) {
        self.wiring.script.lock().faults.pinned.remove(&format!("client {client}"));
    }

    /// Delays the answers of the scripted controller by `delay`, until [`mend`](Self::mend).
    pub fn delay_controller(&self, delay: Duration) {
        self.wiring.script.lock().faults.delay = delay;
    }

    /// How often this server has asked the scripted controller.
    pub fn query_count_of_server(&self, id: GroupId, server: usize) -> u64 {
        let script = self.wiring.script.lock();
        script.query_counts.get(self.group(id).name(server)).copied().unwrap_or_default()
    }

    /// Makes a configuration without any group.
    pub fn configure_no_groups(&self) {
        let mut script = self.wiring.script.lock();
        let config = Config { number: script.latest().number + 1, ..Config::default() };
        script.configs.push(config.clone());
        drop(script);
        self.note_config(&config);
    }

    /// How often this client has asked the scripted controller.
    pub fn query_count(&self, client: usize) -> u64 {
        let script = self.wiring.script.lock();
        script.query_counts.get(&format!("client {client}")).copied().unwrap_or_default()
    }
}
