//! The replicated state: the configurations and the request table. Rules G1, G3.

use std::collections::BTreeMap;

use labapi::Config;

use crate::balance::balance;
use crate::rpc::{Operation, Reply, Request};

/// Only the apply loop changes it.
#[derive(Debug)]
pub(crate) struct Store {
    /// By number. Never empty.
    configs: Vec<Config>,
    /// The request table: the number of the last applied request of each clerk.
    last_numbers: BTreeMap<u64, u64>,
}

impl Default for Store {
    fn default() -> Self {
        Self { configs: vec![Config::default()], last_numbers: BTreeMap::new() }
    }
}

impl Store {
    pub(crate) fn apply(&mut self, request: Request) -> Reply {
        let last_number = self.last_numbers.entry(request.id.clerk).or_default();
        let is_repeated = request.id.number <= *last_number;
        if !is_repeated {
            *last_number = request.id.number;
        }
        match request.operation {
            Operation::Query(number) => {
                let named = number.and_then(|number| self.configs.get(number as usize));
                return Reply::Applied { config: Some(named.unwrap_or(self.latest()).clone()) };
            }
            _ if is_repeated => {}
            Operation::Join(groups) => self.add_config(|config| {
                config.groups.extend(groups);
                balance(config);
            }),
            Operation::Leave(ids) => self.add_config(|config| {
                config.groups.retain(|id, _| !ids.contains(id));
                balance(config);
            }),
            Operation::Move { shard, group } => {
                self.add_config(|config| config.shards[shard] = group)
            }
        }
        Reply::Applied { config: None }
    }

    fn latest(&self) -> &Config {
        self.configs.last().expect("configuration 0 always exists")
    }

    fn add_config(&mut self, change: impl FnOnce(&mut Config)) {
        let mut config = self.latest().clone();
        config.number += 1;
        change(&mut config);
        self.configs.push(config);
    }
}
