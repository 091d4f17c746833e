//! The server: the handle, the handler of the clerks' requests, and the apply loop (part 4A).
//! Rules G1, G3, K2, K4, K5, K9, L4, L7.

use std::fmt;

use labapi::{ApplyMsg, Persister, Raft as _, State};
use labrpc::{ClientEnd, Service};
use labrt::channel::{Receiver, bounded};
use labrt::sync::{Arc, Mutex};
use labrt::thread;
use labrt::time::Duration;
use raft::Raft;

use crate::rpc::{CtrlerRpc, Reply, Request};
use crate::store::Store;
use crate::waiters::Waiters;

/// A leader that is cut off does not know it, so a handler gives up after this time (K2).
const ANSWER_TIMEOUT: Duration = Duration::from_millis(500);

/// A server of the controller. See [`labapi::CtrlerServer`] for what its methods promise.
#[derive(Clone)]
pub struct CtrlerServer {
    server: Arc<Server>,
}

/// The data that the threads of a server share.
struct Server {
    raft: Raft,
    /// In an `Arc`, so that a handler can pass it to the thread that watches a term.
    state: Arc<Mutex<CtrlerState>>,
}

/// The state under the lock.
#[derive(Debug)]
struct CtrlerState {
    store: Store,
    waiters: Waiters,
}

impl labapi::CtrlerServer for CtrlerServer {
    fn make(peers: Vec<ClientEnd>, me: usize, persister: Arc<Persister>) -> Self {
        // With a buffer, Raft and the apply loop do not have to take turns for each command.
        let (apply, apply_rx) = bounded(64);
        let server = Server {
            raft: Raft::make(peers, me, persister, apply),
            state: Arc::new(Mutex::new(CtrlerState {
                store: Store::default(),
                waiters: Waiters::default(),
            })),
        };
        let server = Arc::new(server);
        labapi::extensions::show_state(&server, |server| &server.state);
        let applying = Arc::clone(&server);
        thread::spawn(move || applying.run_apply_loop(apply_rx));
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
    fn operate(&self, request: Request) -> Reply {
        let id = request.id;
        let command = labgob::to_bytes(&request).expect("a request can be encoded");
        // The lock keeps the apply loop from answering before this handler is in the list (K2).
        let mut state = self.state.lock();
        let Ok(started) = self.raft.start(command) else { return Reply::Retry };
        let answer = state.waiters.add(id, started.term);
        let is_new_term = state.waiters.begin_watching(started.term);
        drop(state);
        if is_new_term {
            self.watch_term(started.term);
        }
        answer.recv_timeout(ANSWER_TIMEOUT).unwrap_or(Reply::Retry)
    }
}

impl Server {
    /// Ends when Raft does.
    fn run_apply_loop(&self, apply_rx: Receiver<ApplyMsg>) {
        for message in apply_rx {
            match message {
                ApplyMsg::Command { command, .. } => self.apply(&command),
                ApplyMsg::Snapshot { .. } => unreachable!("the controller takes no snapshots"),
            }
        }
    }

    fn apply(&self, command: &[u8]) {
        if command.is_empty() {
            return; // A no-op entry from Raft.
        }
        let request: Request = labgob::from_bytes(command).expect("the log has only requests");
        let id = request.id;
        let mut state = self.state.lock();
        let reply = state.store.apply(request);
        state.waiters.answer(id, &reply);
    }

    /// Lets the handlers of `term` give up when this server no longer leads it (K2).
    fn watch_term(&self, term: u64) {
        let raft = self.raft.clone();
        let state = Arc::clone(&self.state);
        thread::spawn(move || {
            raft.wait_while_leader(term);
            state.lock().waiters.give_up(term);
        });
    }
}

impl fmt::Debug for CtrlerServer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("CtrlerServer").finish_non_exhaustive()
    }
}
