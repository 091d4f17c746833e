//! The replicated state of a group. Only the apply loop changes it. Rules M1, M2, M3.

use labapi::{Config, GroupId, NO_GROUP, SHARD_COUNT};

use crate::rpc::{Reply, Request};
use crate::shard::Shard;

#[derive(Debug, Default)]
enum ShardState {
    #[default]
    Elsewhere,
    Served(Shard),
}

#[derive(Debug, Default)]
pub(crate) struct Store {
    config: Config,
    shards: [ShardState; SHARD_COUNT],
}

impl Store {
    /// A refused request leaves no trace in the request table (M3, M7).
    pub(crate) fn operate(&mut self, request: Request) -> Reply {
        match &mut self.shards[request.operation.shard()] {
            ShardState::Served(shard) => shard.apply(request),
            ShardState::Elsewhere => Reply::WrongGroup,
        }
    }

    /// The number of the next configuration. 4B: `None` while a shard is awaited (M2).
    pub(crate) fn due_config(&self) -> Option<u64> {
        Some(self.config.number + 1)
    }

    pub(crate) fn adopt(&mut self, next: Config, me: GroupId) {
        if self.due_config() != Some(next.number) {
            return;
        }
        for (shard, state) in self.shards.iter_mut().enumerate() {
            let source = self.config.shards[shard];
            let receiver = next.shards[shard];
            if source == NO_GROUP && receiver == me {
                *state = ShardState::Served(Shard::default());
            } else if (source == me) != (receiver == me) {
                panic!("not implemented yet: moving a shard, part 4B")
            }
        }
        self.config = next;
    }
}
