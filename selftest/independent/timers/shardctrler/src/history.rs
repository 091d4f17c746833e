//! The replicated state: all configurations, and the request table. Rules G1, G3.

use std::collections::BTreeMap;

use labapi::Config;

use crate::balance::balance;
use crate::rpc::{Operation, Request};

/// Everything that follows from the log.
#[derive(Debug)]
pub(crate) struct History {
    /// Each configuration is at the index of its number. Never empty.
    configs: Vec<Config>,
    /// The number of the last change of each clerk.
    last_changes: BTreeMap<u64, u64>,
}

impl History {
    /// A history with only configuration 0.
    pub(crate) fn new() -> Self {
        Self { configs: vec![Config::default()], last_changes: BTreeMap::new() }
    }

    /// Does a committed request. Returns a configuration only for a query.
    pub(crate) fn apply(&mut self, request: Request) -> Option<Config> {
        let mut next = self.latest().clone();
        next.number += 1;
        match request.operation {
            Operation::Query(number) => return Some(self.read(number).clone()),
            Operation::Join(groups) => {
                next.groups.extend(groups);
                balance(&mut next);
            }
            Operation::Leave(groups) => {
                next.groups.retain(|group, _| !groups.contains(group));
                balance(&mut next);
            }
            Operation::Move { shard, group } => next.shards[shard] = group,
        }
        // A repeated request has made its configuration already (G1).
        let last = self.last_changes.entry(request.id.clerk).or_default();
        if request.id.number > *last {
            *last = request.id.number;
            self.configs.push(next);
        }
        None
    }

    fn read(&self, number: Option<u64>) -> &Config {
        let named = number.and_then(|number| self.configs.get(usize::try_from(number).ok()?));
        named.unwrap_or_else(|| self.latest())
    }

    fn latest(&self) -> &Config {
        self.configs.last().expect("configuration 0 always exists")
    }
}
