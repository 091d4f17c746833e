//! The groups and shards of a sharded service, as JSON.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

/// Servers that run one Raft together. The groups have their lanes one after the other.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Group {
    /// Its name, such as "group 100".
    pub name: String,
    /// The number of its servers.
    pub servers: usize,
}

/// The owners of the shards over time.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Shards {
    /// The configurations, in order.
    pub configs: Vec<Owners>,
    /// The moments at which clients saw that a shard had arrived, in order.
    pub arrivals: Vec<Arrival>,
    /// The path of the shard that the failure is about.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub path: Option<ShardPath>,
}

/// One configuration.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Owners {
    /// When it was made.
    pub at: u64,
    /// Its number.
    pub number: u64,
    /// The ID of each shard's group.
    pub owners: Vec<u64>,
}

/// A group answers a client for a shard, and another group gave the answer before that.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Arrival {
    /// The time of the answer.
    pub at: u64,
    /// The shard.
    pub shard: usize,
    /// The ID of the group.
    pub group: u64,
}

/// The moves of the shard of one key.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ShardPath {
    /// The shard.
    pub shard: usize,
    /// The key.
    pub key: String,
    /// Its moves, the operations on the key, and the faults, in order.
    pub steps: Vec<PathStep>,
}

/// One step of a [`ShardPath`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PathStep {
    /// The time.
    pub at: u64,
    /// The step in words.
    pub words: String,
}

impl ShardPath {
    /// A title, and a line for each step.
    pub fn lines(&self) -> Vec<String> {
        let title = format!("the path of shard {}, with the key `{}`", self.shard, self.key);
        let line = |step: &PathStep| format!("{:>6.3} s  {}", step.at as f64 / 1e6, step.words);
        std::iter::once(title).chain(self.steps.iter().map(line)).collect()
    }
}

impl Shards {
    /// A line for each of the last configurations before `end`, with its owners and its moves.
    pub(crate) fn lines(&self, end: u64) -> Vec<String> {
        const CONFIGS_MAX: usize = 8;
        let configs = self.configs.iter().take_while(|config| config.at <= end);
        let (mut lines, mut before): (Vec<String>, &[u64]) = (Vec::new(), &[]);
        for Owners { at, number, owners } in configs {
            let mut moves = BTreeMap::<(u64, u64), Vec<String>>::new();
            for (shard, (from, to)) in before.iter().zip(owners).enumerate() {
                if from != to {
                    moves.entry((*from, *to)).or_default().push(shard.to_string());
                }
            }
            let time = format!("{:.3} s", *at as f64 / 1e6);
            let mut line = format!("{time:<9}configuration {number}: {owners:?}");
            for ((from, to), shards) in moves {
                line += &format!("\n{:11}shards {}: {from} → {to}", "", shards.join(", "));
            }
            lines.push(line);
            before = owners;
        }
        lines.split_off(lines.len().saturating_sub(CONFIGS_MAX))
    }
}
