//! The groups of a sharded service as JSON, and its configurations as text.

use std::collections::BTreeMap;

use lab_report::evidence::{Owners, Shards};
use serde::{Deserialize, Serialize};

/// Servers that form one Raft cluster. The lanes of a group are consecutive, in the order of the
/// groups.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Group {
    /// Its name, such as "group 100".
    pub name: String,
    /// The number of its servers.
    pub servers: usize,
}

/// A line for each of the last configurations before `end`, with its owners and its moves.
pub(crate) fn config_lines(shards: &Shards, end: u64) -> Vec<String> {
    const CONFIGS_MAX: usize = 8;
    let configs = shards.configs.iter().take_while(|config| config.at <= end);
    let mut lines: Vec<String> = Vec::new();
    let mut before: &[u64] = &[];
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
