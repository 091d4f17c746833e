//! The network ends (`ClientEnd`) to the servers of other groups, by name (part 4B).

use std::collections::BTreeMap;

use labapi::Directory;
use labrt::sync::Arc;

use crate::rpc::ShardKvClient;

/// Makes the end to each server once, and keeps it.
pub(crate) struct Ends {
    directory: Arc<dyn Directory>,
    known: BTreeMap<String, ShardKvClient>,
}

impl Ends {
    pub(crate) fn new(directory: Arc<dyn Directory>) -> Self {
        Self { directory, known: BTreeMap::new() }
    }

    /// A client of the server with this name. Does not wait.
    pub(crate) fn to(&mut self, server: &str) -> &ShardKvClient {
        let make = || ShardKvClient::new(self.directory.make_end(server));
        self.known.entry(server.to_owned()).or_insert_with(make)
    }
}
