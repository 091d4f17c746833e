//! The server: the map, and the handlers (part 1A). Rules V1, V2, V3, V7.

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

/// The state in the mutex.
#[derive(Debug)]
struct State {
    // 1A: the value and the version of each key.
}

impl labapi::VersionedServer for Server {
    fn make() -> Self {
        let store = Arc::new(Store { state: Mutex::new(State {}) });
        labapi::extensions::show_state(&store, |store| &store.state); // for the report of a failure
        Self { store }
    }

    fn services(&self) -> Vec<Service> {
        vec![Arc::clone(&self.store).into_service()]
    }
}

/// The handlers. The network runs each call in a thread of its own, and many run at the same time.
impl KvRpc for Store {
    fn get(&self, _args: GetArgs) -> GetReply {
        panic!("not implemented yet: the handler of get, part 1A")
    }

    fn put(&self, _args: PutArgs) -> PutReply {
        panic!("not implemented yet: the handler of put, part 1A")
    }
}
