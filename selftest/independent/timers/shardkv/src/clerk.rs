//! The client (part 4B). Rules M7, M11.

use std::collections::BTreeMap;

use labapi::{Config, Controller, Directory, GroupId, shard_of};
use labrt::sync::Arc;
use labrt::time::Duration;
use labrt::{rand, thread};

use crate::rpc::{Operation, Reply, Request, RequestId, ShardKvClient, received};

/// The pause before the same owner is asked again. It may need a leader, or the shard.
const RETRY_PAUSE: Duration = Duration::from_millis(50);

/// A client of the service. See [`labapi::ShardKvClerk`] for what its methods promise.
pub struct Clerk {
    controller: Arc<dyn Controller>,
    directory: Arc<dyn Directory>,
    /// The newest configuration that this clerk has seen.
    config: Config,
    /// For each group, the index of the server to ask first (K7).
    leaders: BTreeMap<GroupId, usize>,
    last_request: RequestId,
}

impl Clerk {
    /// Sends an operation, always with the same number (M7), until a group has applied it.
    fn send(&mut self, operation: Operation) -> String {
        self.last_request.number += 1;
        let request = Request { id: self.last_request, operation };
        loop {
            if let Some(value) = self.ask_owner(&request) {
                return value;
            }
            let config = self.controller.query(None);
            if config.number > self.config.number {
                self.config = config;
            } else {
                thread::sleep(RETRY_PAUSE);
            }
        }
    }

    /// Asks each server of the key's owner at most once, because the group may be gone (M11).
    fn ask_owner(&mut self, request: &Request) -> Option<String> {
        let shard = shard_of(request.operation.key());
        let servers = self.config.servers_of(shard);
        let leader = self.leaders.entry(self.config.shards[shard]).or_default();
        for _ in servers {
            *leader %= servers.len();
            let server = ShardKvClient::new(self.directory.make_end(&servers[*leader]));
            match received(server.operate(request)) {
                Some(Reply::Applied { value }) => return Some(value),
                Some(Reply::WrongGroup) => {
                    // A leader that is cut off may refuse forever, so begin elsewhere next time.
                    *leader += 1;
                    return None;
                }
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
        self.send(Operation::Get { key: key.to_owned() })
    }

    fn put(&mut self, key: &str, value: &str) {
        self.send(Operation::Put { key: key.to_owned(), value: value.to_owned() });
    }

    fn append(&mut self, key: &str, value: &str) {
        self.send(Operation::Append { key: key.to_owned(), value: value.to_owned() });
    }
}
