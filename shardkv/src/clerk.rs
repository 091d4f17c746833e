//! The client (part 4B). Rules K7, M7, M11.

use std::collections::BTreeMap;
use std::fmt;

use labapi::{Config, Controller, Directory, GroupId};
use labrt::sync::Arc;
use labrt::{rand, thread};

use crate::ends::Ends;
use crate::rpc::{Operation, Reply, Request, RequestId, received};
use crate::timing;

/// A client of the service. See [`labapi::ShardKvClerk`] for what its methods promise.
pub struct Clerk {
    controller: Arc<dyn Controller>,
    /// The latest configuration that this clerk has seen. It may be out of date.
    config: Config,
    ends: Ends,
    /// For each group, the server that answered last. It is probably still the leader (K7).
    leaders: BTreeMap<GroupId, usize>,
    /// The number of the last request. One count serves all groups, because the request table
    /// travels between them (M6).
    last: RequestId,
}

impl labapi::ShardKvClerk for Clerk {
    fn make(controller: Arc<dyn Controller>, directory: Arc<dyn Directory>) -> Self {
        Self {
            controller,
            config: Config::default(),
            ends: Ends::new(directory),
            leaders: BTreeMap::new(),
            last: RequestId { client: rand::random(), number: 0 },
        }
    }

    fn get(&mut self, key: &str) -> String {
        self.operate(Operation::Get { key: key.to_owned() })
    }

    fn put(&mut self, key: &str, value: &str) {
        self.operate(Operation::Put { key: key.to_owned(), value: value.to_owned() });
    }

    fn append(&mut self, key: &str, value: &str) {
        self.operate(Operation::Append { key: key.to_owned(), value: value.to_owned() });
    }
}

impl Clerk {
    /// Sends an operation to the owner of its shard, until a group has applied it.
    ///
    /// The request keeps its number, also after a refusal (M7): a group may have applied an earlier
    /// attempt, and then given the shard away.
    fn operate(&mut self, operation: Operation) -> String {
        self.last.number += 1;
        let request = Request { id: self.last, operation };
        loop {
            if let Some(value) = self.ask_owner(&request) {
                return value;
            }
            // M11: query even if no server replied. A group that has left may be gone for good.
            let latest = self.controller.query(None);
            if latest.number == self.config.number {
                thread::sleep(timing::RETRY_PAUSE); // wait for an election, or for the shard
            }
            self.config = latest;
        }
    }

    /// Tries each server of the group that owns the request's shard, until one has applied it.
    ///
    /// One refusal does not end the round: it may come from a server that is cut off, and does not
    /// know that its group has the shard now.
    fn ask_owner(&mut self, request: &Request) -> Option<String> {
        let shard = request.operation.shard();
        let servers = self.config.servers_of(shard);
        let leader = self.leaders.entry(self.config.shards[shard]).or_default();
        for attempt in 0..servers.len() {
            let server = (*leader + attempt) % servers.len();
            match received(self.ends.to(&servers[server]).operate(request)) {
                Some(Reply::Applied { value }) => {
                    *leader = server;
                    return Some(value);
                }
                Some(Reply::WrongGroup | Reply::Retry) | None => {}
            }
        }
        None
    }
}

impl fmt::Debug for Clerk {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Clerk").field("last", &self.last).finish_non_exhaustive()
    }
}
