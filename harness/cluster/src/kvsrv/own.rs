//! The battery's own server and clerk, for the tests of a lock. The server is the model of the
//! linearizability check.

use std::collections::BTreeMap;
use std::sync::Arc;

use lab_history::versions::outcome_of;
use labapi::{PutOutcome, Versioned, VersionedClerk, VersionedServer, VersionedStore};
use labrpc::{ClientEnd, RpcError, Service};
use labrt::thread;
use labrt::time::Duration;
use parking_lot::Mutex;

labrpc::service! {
    /// The requests of the battery's clerk.
    trait Model {
        /// Reads a key.
        fn get(&self, key: String) -> Option<Versioned>;
        /// Writes a key.
        fn put(&self, args: (String, Versioned)) -> PutOutcome;
    }
    /// Calls the battery's server.
    client ModelClient;
}

/// The name of the method that writes.
pub(super) const PUT: &str = "put";

pub(super) struct OwnServer(Arc<Entries>);

#[derive(Default)]
struct Entries(Mutex<BTreeMap<String, Versioned>>);

impl VersionedServer for OwnServer {
    fn make() -> Self {
        Self(Arc::default())
    }

    fn services(&self) -> Vec<Service> {
        vec![self.0.clone().into_service()]
    }
}

impl Model for Entries {
    fn get(&self, key: String) -> Option<Versioned> {
        self.0.lock().get(&key).cloned()
    }

    fn put(&self, (key, named): (String, Versioned)) -> PutOutcome {
        let mut entries = self.0.lock();
        let outcome = outcome_of(named.version, entries.get(&key).map_or(0, |it| it.version));
        if outcome == PutOutcome::Done {
            entries.insert(key, Versioned { version: named.version + 1, ..named });
        }
        outcome
    }
}

pub(super) struct OwnClerk(ModelClient);

impl VersionedClerk for OwnClerk {
    fn make(server: ClientEnd) -> Self {
        Self(ModelClient::new(server))
    }
}

impl VersionedStore for OwnClerk {
    fn get(&mut self, key: &str) -> Option<Versioned> {
        first_reply(|| self.0.get(&key.to_owned())).0
    }

    fn put(&mut self, key: &str, value: &str, version: u64) -> PutOutcome {
        let args = (key.to_owned(), Versioned { value: value.to_owned(), version });
        match first_reply(|| self.0.put(&args)) {
            (PutOutcome::WrongVersion, 1..) => PutOutcome::Maybe,
            (outcome, _) => outcome,
        }
    }
}

/// The first reply that `call` gets, and the number of calls before it.
fn first_reply<R>(call: impl Fn() -> Result<R, RpcError>) -> (R, u64) {
    let mut lost_count = 0;
    loop {
        if let Ok(reply) = call() {
            return (reply, lost_count);
        }
        lost_count += 1;
        thread::sleep(Duration::from_millis(50));
    }
}
