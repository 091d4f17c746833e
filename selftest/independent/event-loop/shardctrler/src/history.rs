//! The replicated state of the controller (part 4A). Rules G1, G3.

use std::collections::BTreeMap;

use labapi::Config;

use crate::balance::balance;
use crate::rpc::{Operation, Request, RequestId};

/// All configurations, and the requests that made them.
#[derive(Debug)]
pub(crate) struct History {
    /// The index of a configuration is its number. Never empty.
    configs: Vec<Config>,
    /// The number of each clerk's last change.
    last_changes: BTreeMap<u64, u64>,
}

impl History {
    /// A history with only configuration 0.
    pub(crate) fn new() -> Self {
        Self { configs: vec![Config::default()], last_changes: BTreeMap::new() }
    }

    /// Applies a committed request. Returns a configuration only for a query.
    pub(crate) fn apply(&mut self, request: Request) -> Option<Config> {
        match request.operation {
            Operation::Query(number) => return Some(self.query(number).clone()),
            Operation::Join(groups) => self.change(request.id, |config| {
                config.groups.extend(groups);
                balance(config);
            }),
            Operation::Leave(groups) => self.change(request.id, |config| {
                config.groups.retain(|group, _| !groups.contains(group));
                balance(config);
            }),
            Operation::Move { shard, group } => {
                self.change(request.id, |config| config.shards[shard] = group);
            }
        }
        None
    }

    fn query(&self, number: Option<u64>) -> &Config {
        let named = number.and_then(|number| self.configs.get(usize::try_from(number).ok()?));
        named.unwrap_or_else(|| self.latest())
    }

    fn latest(&self) -> &Config {
        self.configs.last().expect("configuration 0 always exists")
    }

    /// Adds an edited copy of the latest configuration, unless the request is a repeat (G1).
    fn change(&mut self, id: RequestId, edit: impl FnOnce(&mut Config)) {
        let last = self.last_changes.entry(id.clerk).or_default();
        if id.number <= *last {
            return;
        }
        *last = id.number;
        let mut config = self.latest().clone();
        config.number += 1;
        edit(&mut config);
        self.configs.push(config);
    }
}
