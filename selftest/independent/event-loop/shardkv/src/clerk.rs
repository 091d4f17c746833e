//! The client (part 4B). Rules M7, M11.

use std::collections::BTreeMap;

use labapi::{Config, Controller, Directory, GroupId};
use labrt::sync::Arc;
use labrt::time::Duration;
use labrt::{rand, thread};

use crate::rpc::{Operation, Reply, Request, RequestId, ShardKvClient, received};

/// The pause when the controller has no news, which leaves time for a move or an election.
const RETRY_PAUSE: Duration = Duration::from_millis(50);

/// A client of the service. See [`labapi::ShardKvClerk`] for what its methods promise.
pub struct Clerk {
    controller: Arc<dyn Controller>,
    directory: Arc<dyn Directory>,
    /// The configuration that the controller gave last. It may be out of date.
    config: Config,
    /// For each group, the server to ask first: the one that answered last (K7).
    leaders: BTreeMap<GroupId, usize>,
    last_request: RequestId,
}

impl Clerk {
    /// Follows the shard until its owner has applied the request, which keeps its number (M7).
    fn operate(&mut self, operation: Operation) -> String {
        self.last_request.number += 1;
        let request = Request { operation, id: self.last_request };
        loop {
            if let Some(value) = self.ask_owner(&request) {
                return value;
            }
            let latest = self.controller.query(None);
            if latest.number > self.config.number {
                self.config = latest;
            } else {
                thread::sleep(RETRY_PAUSE);
            }
        }
    }

    /// Asks each server of the owner at most once, because the group may be gone for good (M11).
    fn ask_owner(&mut self, request: &Request) -> Option<String> {
        let shard = request.operation.shard();
        let servers = self.config.servers_of(shard);
        let leader = self.leaders.entry(self.config.shards[shard]).or_default();
        for _ in servers {
            *leader %= servers.len();
            let client = ShardKvClient::new(self.directory.make_end(&servers[*leader]));
            match received(client.operate(request)) {
                Some(Reply::Applied { value }) => return Some(value),
                Some(Reply::WrongGroup) => return None,
                Some(Reply::Retry) | None => *leader += 1,
            }
        }
        None
    }
}

impl labapi::ShardKvClerk for Clerk {
    fn make(controller: Arc<dyn Controller>, directory: Arc<dyn Directory>) -> Self {
        Self {
            controller,
            directory,
            config: Config::default(),
            leaders: BTreeMap::new(),
            last_request: RequestId { clerk: rand::random(), number: 0 },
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
