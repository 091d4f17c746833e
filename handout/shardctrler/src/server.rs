//! The server: the handle, the handler of the clerks' requests, and the apply loop (part 4A).
//! Rules G1, G3, K2, K4, K5, K9, L4, L7.

use std::fmt;

use labapi::{ApplyMsg, Persister, Raft as _, State};
use labrpc::{ClientEnd, Service};
use labrt::channel::{Receiver, bounded};
use labrt::sync::{Arc, Mutex};
use raft::Raft;

use crate::rpc::{CtrlerRpc, Reply, Request};

/// A server of the controller. See [`labapi::CtrlerServer`] for what its methods promise.
#[derive(Clone)]
pub struct CtrlerServer {
    server: Arc<Server>,
}

/// The data that the threads of a server share.
struct Server {
    raft: Raft,
    state: Mutex<CtrlerState>,
}

/// The state under the lock.
#[derive(Debug)]
struct CtrlerState {
    // 4A: all configurations (G3); the last change of each client (G1); the waiting handlers (K2).
}

impl labapi::CtrlerServer for CtrlerServer {
    fn make(peers: Vec<ClientEnd>, me: usize, persister: Arc<Persister>) -> Self {
        // With a buffer, Raft and the apply loop do not have to take turns for each command.
        let (apply, apply_rx) = bounded(64);
        let server = Arc::new(Server {
            raft: Raft::make(peers, me, persister, apply),
            state: Mutex::new(CtrlerState {}),
        });
        labapi::extensions::show_state(&server, |server| &server.state); // for the report of a failure
        // 4A: move `apply_rx` into the thread of the apply loop (K5): `for message in apply_rx`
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

impl CtrlerRpc for Server {
    /// The handler. The network runs each call in a thread of its own, and many run at the same
    /// time.
    fn operate(&self, _request: Request) -> Reply {
        panic!("not implemented yet: the handler of requests, part 4A")
    }
}

impl fmt::Debug for CtrlerServer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("CtrlerServer").finish_non_exhaustive()
    }
}
