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

use crate::history::History;
use crate::rpc::{CtrlerRpc, Reply, Request};
use crate::waiters::Waiters;

/// A leader that is cut off does not know it, so its handlers give up after this time (K2).
const HANDLER_TIMEOUT: Duration = Duration::from_millis(500);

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
    history: History,
    waiters: Waiters,
    /// The last term for which a thread waits for the end of the leadership.
    watched_term: u64,
}

impl labapi::CtrlerServer for CtrlerServer {
    fn make(peers: Vec<ClientEnd>, me: usize, persister: Arc<Persister>) -> Self {
        // With a buffer, Raft and the apply loop do not have to take turns for each command.
        let (apply, deliveries) = bounded(64);
        let state =
            CtrlerState { history: History::new(), waiters: Waiters::default(), watched_term: 0 };
        let server = Arc::new(Server {
            raft: Raft::make(peers, me, persister, apply),
            state: Mutex::new(state),
        });
        labapi::extensions::show_state(&server, |server| &server.state);
        let applier = Arc::clone(&server);
        thread::spawn(move || applier.apply_loop(&deliveries));
        Self { server }
    }

    fn services(&self) -> Vec<Service> {
        let mut services = self.server.raft.services();
        services.push(Arc::new(self.clone()).into_service());
        services
    }

    fn state(&self) -> State {
        self.server.raft.state()
    }

    fn kill(&self) {
        self.server.raft.kill();
    }
}

impl CtrlerRpc for CtrlerServer {
    fn operate(&self, request: Request) -> Reply {
        let server = &self.server;
        let command = labgob::to_bytes(&request).expect("a request can be encoded");
        // The lock keeps the apply loop from passing the request before the handler waits (K2).
        let mut state = server.state.lock();
        let Ok(started) = server.raft.start(command) else { return Reply::Retry };
        let reply = state.waiters.add(request.id, started.term);
        server.watch_term(&mut state, started.term);
        drop(state);
        reply.recv_timeout(HANDLER_TIMEOUT).unwrap_or(Reply::Retry)
    }
}

impl Server {
    /// The only thread that changes the history (K5). It ends when Raft does.
    fn apply_loop(&self, deliveries: &Receiver<ApplyMsg>) {
        for message in deliveries {
            // The controller takes no snapshots, so Raft delivers none.
            let ApplyMsg::Command { command, .. } = message else { continue };
            if command.is_empty() {
                continue; // A blank entry of Raft.
            }
            let request: Request = labgob::from_bytes(&command).expect("an entry holds a request");
            let id = request.id;
            let mut state = self.state.lock();
            let config = state.history.apply(request);
            state.waiters.answer(id, &Reply::Applied { config });
        }
    }

    /// Makes sure that the handlers of `term` give up when this server no longer leads it (K2).
    fn watch_term(self: &Arc<Self>, state: &mut CtrlerState, term: u64) {
        if state.watched_term < term {
            state.watched_term = term;
            let server = Arc::clone(self);
            thread::spawn(move || {
                server.raft.wait_while_leader(term);
                server.state.lock().waiters.end_term(term);
            });
        }
    }
}

impl fmt::Debug for CtrlerServer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("CtrlerServer").finish_non_exhaustive()
    }
}
