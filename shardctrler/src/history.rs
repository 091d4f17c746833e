//! The replicated state: all configurations, and the last change of each client (part 4A).
//! Rules G1, G3, G4, G5.

use std::collections::BTreeMap;

use labapi::{Config, NO_GROUP, SHARD_COUNT};

use crate::balance::balance;
use crate::rpc::{Change, Operation, Request};

/// The state of the controller after a number of log entries. It is the same on every server that
/// has applied these entries.
#[derive(Debug)]
pub(crate) struct History {
    /// Each configuration is at the index of its number, and never changes (G3). Never empty.
    configs: Vec<Config>,
    /// The number of each client's last change (G1).
    last_changes: BTreeMap<u64, u64>,
}

impl History {
    /// A history with configuration 0.
    pub(crate) fn new() -> Self {
        Self { configs: vec![Config::default()], last_changes: BTreeMap::new() }
    }

    /// Does the operation of a request, unless it is a change that was done before (G1). Returns
    /// the configuration that a query has read.
    pub(crate) fn apply(&mut self, request: Request) -> Option<Config> {
        let Request { id, operation } = request;
        match operation {
            Operation::Query(number) => Some(self.query(number).clone()),
            Operation::Change(change) => {
                let last_change = self.last_changes.entry(id.client).or_default();
                if *last_change < id.number {
                    *last_change = id.number;
                    self.add_config(change);
                }
                None
            }
        }
    }

    /// The configuration with this number, or else the latest one (G3).
    fn query(&self, number: Option<u64>) -> &Config {
        let named = number.and_then(|number| self.configs.get(usize::try_from(number).ok()?));
        named.unwrap_or(self.latest())
    }

    fn latest(&self) -> &Config {
        &self.configs[self.configs.len() - 1]
    }

    /// Adds exactly one configuration (G1). A senseless change adds one too, with the same owners.
    fn add_config(&mut self, change: Change) {
        let mut config = self.latest().clone(); // G3: the old one stays as it is
        config.number += 1;
        match change {
            Change::Join(groups) => {
                config.groups.extend(groups);
                config.groups.remove(&NO_GROUP);
                balance(&mut config); // G4
            }
            Change::Leave(groups) => {
                config.groups.retain(|group, _| !groups.contains(group));
                balance(&mut config); // G4
            }
            Change::Move { shard, group } => {
                if shard < SHARD_COUNT && config.groups.contains_key(&group) {
                    config.shards[shard] = group; // G5: no balancing
                }
            }
        }
        self.configs.push(config);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::rpc::RequestId;

    fn change(history: &mut History, number: u64, change: Change) {
        let id = RequestId { client: 1, number };
        history.apply(Request { id, operation: Operation::Change(change) });
    }

    fn join(group: u64) -> Change {
        Change::Join([(group, vec![format!("server-{group}-0")])].into())
    }

    #[test]
    fn a_repeated_change_makes_no_configuration() {
        let mut history = History::new();
        for (number, group) in [(1, 100), (1, 100), (2, 101), (1, 100)] {
            change(&mut history, number, join(group));
        }
        assert_eq!(history.latest().number, 2, "G1");
    }

    #[test]
    fn a_query_reads_the_named_configuration_or_the_latest() {
        let mut history = History::new();
        change(&mut history, 1, join(100));
        change(&mut history, 2, Change::Leave(vec![100]));
        let numbers = [Some(0), Some(1), Some(3), None].map(|it| history.query(it).number);
        assert_eq!(numbers, [0, 1, 2, 2], "G3");
        assert_eq!(history.query(Some(1)).shards, [100; SHARD_COUNT], "G3: it has not changed");
    }

    #[test]
    fn a_move_changes_one_owner_and_a_senseless_one_changes_none() {
        let mut history = History::new();
        change(&mut history, 1, join(100));
        change(&mut history, 2, join(101));
        let mut expected = history.latest().shards;
        expected[0] = 101;
        for (number, shard, group) in [(3, 0, 101), (4, 1, 999), (5, SHARD_COUNT, 100)] {
            change(&mut history, number, Change::Move { shard, group });
            assert_eq!(
                (history.latest().number, history.latest().shards),
                (number, expected),
                "G5"
            );
        }
    }
}
