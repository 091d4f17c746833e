//! The replicated state of a group, and the commands that change it. Rules M1 to M5, M12.

use std::collections::BTreeMap;

use labapi::{Config, GroupId, NO_GROUP, SHARD_COUNT, shard_of};
use serde::{Deserialize, Serialize};

use crate::rpc::{MoveId, Reply, Request};
use crate::shard::Shard;

/// An entry of the log.
#[derive(Serialize, Deserialize)]
pub(crate) enum Command {
    /// The request of a clerk.
    Request(Request),
    /// A change of the configuration or of the shards.
    Step(Step),
    /// Does nothing, but lets a new leader commit the entries of earlier terms (M8).
    NewLeader,
}

/// A change that the leader proposes by itself.
#[derive(Serialize, Deserialize)]
pub(crate) enum Step {
    /// Goes on to the next configuration.
    Adopt(Config),
    /// Begins to serve a shard that was pulled from its giver.
    Install(MoveId, Shard),
    /// Deletes a frozen shard that its receiver has committed.
    Delete(MoveId),
}

/// Names a step without its contents.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum StepId {
    Adopt(u64),
    Install(MoveId),
    Delete(MoveId),
}

impl Step {
    pub(crate) fn id(&self) -> StepId {
        match self {
            Self::Adopt(config) => StepId::Adopt(config.number),
            Self::Install(id, _) => StepId::Install(*id),
            Self::Delete(id) => StepId::Delete(*id),
        }
    }
}

/// The names of the servers of another group. An open move keeps them, because that group may be
/// missing from the present configuration.
pub(crate) type Servers = Vec<String>;

/// Open moves, by the group at their other end.
pub(crate) type MovesByGroup = BTreeMap<Servers, Vec<MoveId>>;

/// Everything that follows from the log. A snapshot is exactly this (M9).
#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct Store {
    config: Config,
    /// The shards that the group owns and has.
    served: BTreeMap<usize, Shard>,
    /// The shards that it owns and must still pull, each with its giver.
    awaited: BTreeMap<MoveId, Servers>,
    /// The shards that it has given away. They do not hold up later configurations, so one shard
    /// may be here several times.
    frozen: BTreeMap<MoveId, Frozen>,
}

/// A shard as it was after the giver's last write (M4).
#[derive(Debug, Serialize, Deserialize)]
struct Frozen {
    receiver: Servers,
    shard: Shard,
}

impl Store {
    /// The number of the present configuration.
    pub(crate) fn config_number(&self) -> u64 {
        self.config.number
    }

    /// The number of the configuration to adopt next, or `None` while shards are awaited (M2).
    pub(crate) fn next_config(&self) -> Option<u64> {
        self.awaited.is_empty().then_some(self.config.number + 1)
    }

    /// Whether the group owns and has the shard of `key`.
    pub(crate) fn serves(&self, key: &str) -> bool {
        self.served.contains_key(&shard_of(key))
    }

    /// The shard of a move, if the group has frozen it and not yet deleted it.
    pub(crate) fn frozen_shard(&self, id: MoveId) -> Option<&Shard> {
        self.frozen.get(&id).map(|frozen| &frozen.shard)
    }

    /// Whether a move to this group is done. A later configuration proves that too, because the
    /// group adopts none while it awaits a shard.
    pub(crate) fn has_received(&self, id: MoveId) -> bool {
        id.config <= self.config.number && !self.awaited.contains_key(&id)
    }

    /// The shards to pull, by giver.
    pub(crate) fn incoming(&self) -> MovesByGroup {
        by_group(self.awaited.iter())
    }

    /// The frozen shards, by receiver.
    pub(crate) fn outgoing(&self) -> MovesByGroup {
        by_group(self.frozen.iter().map(|(id, frozen)| (id, &frozen.receiver)))
    }

    /// Whether a step is still to be done. It may be late, or in the log twice (M1, M5).
    pub(crate) fn is_due(&self, step: StepId) -> bool {
        match step {
            StepId::Adopt(number) => self.next_config() == Some(number),
            StepId::Install(id) => self.awaited.contains_key(&id),
            StepId::Delete(id) => self.frozen.contains_key(&id),
        }
    }

    /// Does a committed request, or refuses it without a trace (M3, M7).
    pub(crate) fn apply_request(&mut self, request: Request) -> Reply {
        match self.served.get_mut(&shard_of(request.operation.key())) {
            Some(shard) => Reply::Applied { value: shard.apply(request) },
            None => Reply::WrongGroup,
        }
    }

    /// Does a committed step of `group`, if it is still due.
    pub(crate) fn apply_step(&mut self, group: GroupId, step: Step) {
        if !self.is_due(step.id()) {
            return;
        }
        match step {
            Step::Adopt(config) => self.adopt(group, config),
            Step::Install(id, shard) => {
                self.awaited.remove(&id);
                self.served.insert(id.shard, shard);
            }
            Step::Delete(id) => {
                self.frozen.remove(&id);
            }
        }
    }

    fn adopt(&mut self, group: GroupId, next: Config) {
        for index in 0..SHARD_COUNT {
            let id = MoveId { config: next.number, shard: index };
            let from = self.config.shards[index];
            let to = next.shards[index];
            if from == group && to != group {
                let shard = self.served.remove(&index).expect("all owned shards have arrived");
                // Nobody will ever pull a shard that has no owner.
                if to != NO_GROUP {
                    let receiver = next.servers_of(index).to_vec();
                    self.frozen.insert(id, Frozen { receiver, shard });
                }
            } else if from == NO_GROUP && to == group {
                self.served.insert(index, Shard::default());
            } else if from != group && to == group {
                self.awaited.insert(id, self.config.servers_of(index).to_vec());
            }
        }
        self.config = next;
    }
}

fn by_group<'a>(moves: impl Iterator<Item = (&'a MoveId, &'a Servers)>) -> MovesByGroup {
    let mut groups = MovesByGroup::new();
    for (id, servers) in moves {
        groups.entry(servers.clone()).or_default().push(*id);
    }
    groups
}
