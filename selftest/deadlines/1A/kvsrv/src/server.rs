//! The server: the map, and the handlers (part 1A). Rules V1, V2, V3, V7.

use std::collections::HashMap;

use labapi::Versioned;
use labrpc::Service;
use labrt::sync::{Arc, Mutex};

use crate::rpc::{GetArgs, GetReply, KvRpc, PutArgs, PutReply};

/// The server. See [`labapi::VersionedServer`] for what its methods promise.
pub struct Server {
    store: Arc<Store>,
}

/// The data that the handlers share.
struct Store {
    state: Mutex<State>,
}

/// The state under the lock.
#[derive(Debug)]
struct State {
    /// The value and the version of each key.
    map: HashMap<String, Versioned>,
}

impl labapi::VersionedServer for Server {
    fn make() -> Self {
        let store = Arc::new(Store { state: Mutex::new(State { map: HashMap::new() }) });
        labapi::extensions::show_state(&store, |store| &store.state);
        Self { store }
    }

    fn services(&self) -> Vec<Service> {
        vec![Arc::clone(&self.store).into_service()]
    }
}

/// The handlers. The network runs each call in a thread of its own, and many run at the same time.
impl KvRpc for Store {
    fn get(&self, args: GetArgs) -> GetReply {
        let state = self.state.lock();
        GetReply { found: state.map.get(&args.key).cloned() }
    }

    fn put(&self, args: PutArgs) -> PutReply {
        // One critical section for the comparison and the write (V3).
        let mut state = self.state.lock();
        let current = state.map.get(&args.key).map(|entry| entry.version);
        match current {
            None if args.version != 0 => PutReply::NoKey,
            Some(version) if version != args.version => PutReply::WrongVersion,
            _ => {
                let entry = Versioned { value: args.value, version: args.version + 1 };
                state.map.insert(args.key, entry);
                PutReply::Done
            }
        }
    }
}
