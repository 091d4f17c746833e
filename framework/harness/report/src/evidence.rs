//! The data that the checkers collect about a failure, and that a picture shows.
//!
//! These types are part of the picture's JSON format. Times are microseconds since the start of the run.

use std::time::Duration;

use serde::{Deserialize, Serialize};

/// One operation of a client.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Operation {
    /// The number of the client.
    pub client: usize,
    /// When it was called.
    pub from: u64,
    /// When it returned, if it did.
    pub to: Option<u64>,
    /// A description of the request and its answer.
    pub words: String,
    /// Its position in a linearization of the history.
    pub fits: Fit,
}

/// Where an operation fits in a linearization of the history.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Fit {
    /// Its position in the linearization, counted from 1.
    Place(usize),
    /// It never returned, so it may take effect at any later time, or never.
    #[default]
    Open,
    /// It fits into no linearization.
    Nowhere,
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

/// The first sign that a shard has moved: a group answers a client for the shard, and the previous
/// answer for it came from another group.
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
    /// A description of the step.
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

/// Whether other servers can reach a server.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[allow(missing_docs)]
pub enum Standing {
    #[default]
    Connected,
    CutOff,
    Crashed,
}

/// Converts a time to whole microseconds, the unit of this module.
pub fn micros(time: Duration) -> u64 {
    u64::try_from(time.as_micros()).unwrap_or(u64::MAX)
}
