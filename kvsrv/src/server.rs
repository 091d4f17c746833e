//! The server: the map, and the handlers (part 1A). Rules V1, V2, V3, V7.

use std::collections::BTreeMap;

use labapi::Versioned;
use labrpc::Service;
use labrt::sync::{Arc, Mutex};

use crate::rpc::{GetArgs, GetReply, KvRpc, PutArgs, PutReply};

/// The server. See [`labapi::VersionedServer`] for what its methods promise.
pub struct Server {
    store: Arc<Store>,
}

/// The data that the handlers share. It has nothing about clients (V7).
struct Store {
    entries: Mutex<BTreeMap<String, Versioned>>,
}

impl labapi::VersionedServer for Server {
    fn make() -> Self {
        let store = Arc::new(Store { entries: Mutex::new(BTreeMap::new()) });
        labapi::extensions::show_state(&store, |store| &store.entries); // for the report of a failure
        Self { store }
    }

    fn services(&self) -> Vec<Service> {
        vec![Arc::clone(&self.store).into_service()]
    }
}

impl KvRpc for Store {
    fn get(&self, args: GetArgs) -> GetReply {
        GetReply { found: self.entries.lock().get(&args.key).cloned() }
    }

    /// Holds the mutex from the comparison to the write. Otherwise two puts could both find their
    /// version (V3).
    fn put(&self, args: PutArgs) -> PutReply {
        let mut entries = self.entries.lock();
        match entries.get(&args.key) {
            None if args.version != 0 => return PutReply::NoKey,
            Some(entry) if entry.version != args.version => return PutReply::WrongVersion,
            _ => {}
        }
        entries.insert(args.key, Versioned { value: args.value, version: args.version + 1 });
        PutReply::Done
    }
}
