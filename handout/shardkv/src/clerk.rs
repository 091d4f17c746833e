//! The client (part 4B). Rules M7, M11.

use labapi::{Controller, Directory};
use labrt::sync::Arc;

/// A client of the service. See [`labapi::ShardKvClerk`] for what its methods promise.
pub struct Clerk {
    controller: Arc<dyn Controller>,
    /// `ShardKvClient::new(directory.make_end(name))` is a client of the server with that name.
    directory: Arc<dyn Directory>,
    // 4B: the last known configuration (M11); an identifier for each request (M7).
}

impl labapi::ShardKvClerk for Clerk {
    fn make(controller: Arc<dyn Controller>, directory: Arc<dyn Directory>) -> Self {
        Self { controller, directory }
    }

    fn get(&mut self, _key: &str) -> String {
        panic!("not implemented yet: Clerk::get, part 4B")
    }

    fn put(&mut self, _key: &str, _value: &str) {
        panic!("not implemented yet: Clerk::put, part 4B")
    }

    fn append(&mut self, _key: &str, _value: &str) {
        panic!("not implemented yet: Clerk::append, part 4B")
    }
}
