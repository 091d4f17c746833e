//! The replicated state of a group, and the commands that change it (part 4B). Rules M1 to M7.

use labapi::{Config, GroupId, NO_GROUP, SHARD_COUNT};
use serde::{Deserialize, Serialize};

use crate::rpc::{MoveId, Operation, Reply, Request, RequestId, ShardData, Transfer};

/// An entry of the log. Each may be there twice, so it takes effect only if it is still due (M1).
#[derive(Debug, Serialize, Deserialize)]
pub(crate) enum Command {
    /// Does the operation of a clerk.
    Operate(Request),
    /// Goes on to the next configuration.
    Adopt(Config),
    /// Stores a shard that has arrived.
    Install(Transfer),
    /// Deletes a shard that its new owner has confirmed.
    Delete(MoveId),
    /// Lets a new leader commit the entries of older terms (M8).
    Nothing,
}

/// A group's state of one shard.
#[derive(Debug, Default, Serialize, Deserialize)]
enum Shard {
    #[default]
    Elsewhere,
    /// Owned, but the former owner has not pushed it yet.
    Awaited,
    Served(ShardData),
    /// Frozen, and kept until the new owner has confirmed it.
    Leaving(ShardData),
}

/// All replicated state, and so the contents of a snapshot (M9).
///
/// The group stays in a configuration until its moves have ended. So every open move belongs to
/// the present configuration, and all moves of earlier ones are over.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct Store {
    config: Config,
    shards: [Shard; SHARD_COUNT],
}

impl Store {
    /// The present configuration.
    pub(crate) fn config(&self) -> &Config {
        &self.config
    }

    /// The number of the configuration to adopt next. `None` while a move is open (M2).
    pub(crate) fn wanted_config(&self) -> Option<u64> {
        let is_moving = |shard: &Shard| matches!(shard, Shard::Awaited | Shard::Leaving(_));
        (!self.shards.iter().any(is_moving)).then_some(self.config.number + 1)
    }

    /// The open moves in which this group is the giver.
    pub(crate) fn departures(&self) -> impl Iterator<Item = MoveId> {
        (0..SHARD_COUNT)
            .map(|shard| MoveId { config: self.config.number, shard })
            .filter(|&id| self.leaving(id).is_some())
    }

    /// The shard that this group gives away, if exactly this move is open (M5).
    pub(crate) fn leaving(&self, id: MoveId) -> Option<&ShardData> {
        match &self.shards[id.shard] {
            Shard::Leaving(data) if id.config == self.config.number => Some(data),
            _ => None,
        }
    }

    /// Whether this group waits for exactly this move (M5).
    pub(crate) fn awaits(&self, id: MoveId) -> bool {
        id.config == self.config.number && matches!(self.shards[id.shard], Shard::Awaited)
    }

    /// Whether a move to this group has arrived, however long ago (M8).
    pub(crate) fn has_received(&self, id: MoveId) -> bool {
        id.config <= self.config.number && !self.awaits(id)
    }

    /// Does an operation if its shard is served here (M3). A refusal leaves no trace (M7).
    pub(crate) fn operate(&mut self, request: Request) -> Reply {
        let Shard::Served(data) = &mut self.shards[request.operation.shard()] else {
            return Reply::WrongGroup;
        };
        match request.operation {
            Operation::Get { key } => {
                let value = data.values.get(&key).cloned().unwrap_or_default();
                return Reply::Applied { value };
            }
            Operation::Put { key, value } => write(data, request.id, key, |old| *old = value),
            Operation::Append { key, value } => {
                write(data, request.id, key, |old| old.push_str(&value));
            }
        }
        Reply::Applied { value: String::new() }
    }

    /// Goes on to `next` if it is due, and opens the moves that concern `group`.
    pub(crate) fn adopt(&mut self, next: Config, group: GroupId) {
        if self.wanted_config() != Some(next.number) {
            return;
        }
        for (index, shard) in self.shards.iter_mut().enumerate() {
            let former = self.config.shards[index];
            let owner = next.shards[index];
            *shard = match std::mem::take(shard) {
                Shard::Served(data) if owner == group => Shard::Served(data),
                // Nobody would ever confirm this move (M10).
                Shard::Served(_) if owner == NO_GROUP => Shard::Elsewhere,
                Shard::Served(data) => Shard::Leaving(data),
                _ if owner != group => Shard::Elsewhere,
                _ if former == NO_GROUP => Shard::Served(ShardData::default()),
                _ => Shard::Awaited,
            };
        }
        self.config = next;
    }

    /// Begins to serve a shard, if its move is still open.
    pub(crate) fn install(&mut self, transfer: Transfer) {
        if self.awaits(transfer.id) {
            self.shards[transfer.id.shard] = Shard::Served(transfer.data);
        }
    }

    /// Forgets a shard, if its move is still open.
    pub(crate) fn delete(&mut self, id: MoveId) {
        if self.leaving(id).is_some() {
            self.shards[id.shard] = Shard::Elsewhere;
        }
    }
}

/// Edits the value of `key`, unless the request is a repeat (K3).
fn write(data: &mut ShardData, id: RequestId, key: String, edit: impl FnOnce(&mut String)) {
    let last = data.last_writes.entry(id.clerk).or_default();
    if id.number > *last {
        *last = id.number;
        edit(data.values.entry(key).or_default());
    }
}
