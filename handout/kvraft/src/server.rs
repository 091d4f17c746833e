//! The server: the handle, the handler of the clerks' requests, and the apply loop (part 3A).
//! Rules K1, K2, K3, K4, K5, K6, K9, K10, L4, L7.

use std::fmt;

use labapi::{ApplyMsg, Persister, Raft as _, State};
use labrpc::{ClientEnd, Service};
use labrt::channel::{Receiver, bounded};
use labrt::sync::{Arc, Mutex};
use raft::Raft;

use crate::rpc::{KvRpc, Reply, Request};

/// A server of the service. See [`labapi::KvServer`] for what its methods promise.
#[derive(Clone)]
pub struct KvServer {
    server: Arc<Server>,
}

/// The data that the threads of a server share.
struct Server {
    raft: Raft,
    state: Mutex<KvState>,
    /// Gives the size of the saved Raft state (K8).
    persister: Arc<Persister>,
    /// Take a snapshot when the saved Raft state has this many bytes; `None` means never (K8).
    snapshot_above: Option<usize>,
}

/// The state under the lock.
#[derive(Debug)]
struct KvState {
    // 3A: the map; the last applied request of each client (K3, K6); the waiting handlers (K2, K4).
}

impl labapi::KvServer for KvServer {
    /// 3B: begin with the snapshot that `persister` holds (K8).
    fn make(
        peers: Vec<ClientEnd>,
        me: usize,
        persister: Arc<Persister>,
        snapshot_above: Option<usize>,
    ) -> Self {
        // With a buffer, Raft and the apply loop do not have to take turns for each command.
        let (apply, apply_rx) = bounded(64);
        let server = Arc::new(Server {
            raft: Raft::make(peers, me, Arc::clone(&persister), apply),
            state: Mutex::new(KvState {}),
            persister,
            snapshot_above,
        });
        labapi::extensions::show_state(&server, |server| &server.state); // for the report of a failure
        // 3A: move `apply_rx` into the thread of the apply loop (K5): `for message in apply_rx`
        // ends when Raft does. Skip empty commands: they are Raft's no-op entries.
        drop::<Receiver<ApplyMsg>>(apply_rx);
        Self { server }
    }

    fn services(&self) -> Vec<Service> {
        let mut services = self.server.raft.services();
        services.push(Arc::clone(&self.server).into_service());
        services
    }

    fn state(&self) -> State {
        self.server.raft.state()
    }

    fn kill(&self) {
        self.server.raft.kill();
    }
}

impl KvRpc for Server {
    /// The handler. The network runs each call in a thread of its own, and many run at the same
    /// time.
    fn operate(&self, _request: Request) -> Reply {
        panic!("not implemented yet: the handler of requests, part 3A")
    }
}

impl fmt::Debug for KvServer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("KvServer").finish_non_exhaustive()
    }
}
