//! The replicated state of a group. Only the apply loop changes it. Rules M1 to M5, M7, M10.

use std::collections::BTreeMap;
use std::mem;

use labapi::{Config, GroupId, NO_GROUP, SHARD_COUNT};
use serde::{Deserialize, Serialize};

use crate::rpc::{Pull, Reply, Request, Transfer};
use crate::shard::Shard;

/// A configuration turns `Elsewhere` into `Awaited`, and `Served` into `Elsewhere`. A transfer turns
/// `Awaited` into `Served`. No shard is "leaving": the source group keeps a frozen copy and goes on.
#[derive(Debug, Default, Serialize, Deserialize)]
enum ShardState {
    #[default]
    Elsewhere,
    /// Has the names of the source group's servers, because the current configuration may lack them.
    Awaited(Vec<String>),
    Served(Shard),
}

#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct Store {
    config: Config,
    shards: [ShardState; SHARD_COUNT],
    /// The shards that each configuration has taken away. They are never deleted: that is M12.
    frozen: BTreeMap<u64, BTreeMap<usize, Shard>>,
}

impl Store {
    /// A refused request leaves no trace in the request table (M3, M7).
    pub(crate) fn operate(&mut self, request: Request) -> Reply {
        match &mut self.shards[request.operation.shard()] {
            ShardState::Served(shard) => shard.apply(request),
            ShardState::Elsewhere | ShardState::Awaited(_) => Reply::WrongGroup,
        }
    }

    /// The number of the next configuration, or `None` while a shard is awaited (M2).
    pub(crate) fn due_config(&self) -> Option<u64> {
        let is_waiting = self.shards.iter().any(|state| matches!(state, ShardState::Awaited(_)));
        (!is_waiting).then_some(self.config.number + 1)
    }

    pub(crate) fn adopt(&mut self, next: Config, me: GroupId) {
        if self.due_config() != Some(next.number) {
            return;
        }
        for (shard, state) in self.shards.iter_mut().enumerate() {
            let source = self.config.shards[shard];
            let receiver = next.shards[shard];
            if source == receiver {
                continue;
            }
            if receiver == me && source == NO_GROUP {
                *state = ShardState::Served(Shard::default());
            } else if receiver == me {
                *state = ShardState::Awaited(self.config.servers_of(shard).to_vec());
            } else if let ShardState::Served(data) = mem::take(state) {
                // Nobody will ask for a shard without an owner (M10).
                if receiver != NO_GROUP {
                    self.frozen.entry(next.number).or_default().insert(shard, data);
                }
            }
        }
        self.config = next;
    }

    /// One request for each source group, by the names of its servers.
    pub(crate) fn open_pulls(&self) -> BTreeMap<Vec<String>, Pull> {
        let mut pulls: BTreeMap<Vec<String>, Pull> = BTreeMap::new();
        for (shard, state) in self.shards.iter().enumerate() {
            if let ShardState::Awaited(servers) = state {
                let empty = Pull { config_number: self.config.number, shards: Vec::new() };
                pulls.entry(servers.clone()).or_insert(empty).shards.push(shard);
            }
        }
        pulls
    }

    /// `None` until this server has applied the configuration that takes the shards away (M4).
    pub(crate) fn hand_out(&self, pull: &Pull) -> Option<Transfer> {
        let frozen = self.frozen.get(&pull.config_number)?;
        let mut shards = BTreeMap::new();
        for shard in &pull.shards {
            shards.insert(*shard, frozen.get(shard)?.clone());
        }
        Some(Transfer { config_number: pull.config_number, shards })
    }

    /// Stores a shard only while exactly this move is open (M5).
    pub(crate) fn install(&mut self, transfer: Transfer) {
        if transfer.config_number != self.config.number {
            return;
        }
        for (shard, data) in transfer.shards {
            if matches!(self.shards[shard], ShardState::Awaited(_)) {
                self.shards[shard] = ShardState::Served(data);
            }
        }
    }
}
