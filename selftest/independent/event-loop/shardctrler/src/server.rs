//! The server: the handle, the handler of the clerks' requests, and the apply loop (part 4A).
//! Rules G1, G3, K2, K4, K5, K9, L4, L7.

use std::fmt;

use labapi::{ApplyMsg, Persister, Raft as _, State};
use labrpc::{ClientEnd, Service};
use labrt::channel::{Receiver, Sender, bounded};
use labrt::sync::{Arc, Mutex};
use labrt::thread;
use labrt::time::Duration;
use raft::Raft;

use crate::history::History;
use crate::rpc::{CtrlerRpc, Reply, Request, RequestId};

/// How long a handler waits. A leader that is cut off does not know that it was replaced (K2).
const PATIENCE: Duration = Duration::from_millis(500);

/// A server of the controller. See [`labapi::CtrlerServer`] for what its methods promise.
#[derive(Clone)]
pub struct CtrlerServer {
    server: Arc<Server>,
}

/// The data that the threads of a server share.
struct Server {
    raft: Raft,
    /// Has its own `Arc`, so that a handler can pass it to a new thread.
    state: Arc<Mutex<CtrlerState>>,
}

/// The state under the lock.
#[derive(Debug)]
struct CtrlerState {
    history: History,
    waiters: Vec<Waiter>,
    /// The last term for which a thread waits for the end of the leadership.
    watched_term: u64,
}

/// A handler that waits for a request, and not for an index, which another request may take (K4).
#[derive(Debug)]
struct Waiter {
    id: RequestId,
    term: u64,
    /// Dropping this tells the handler to give up.
    answer: Sender<Reply>,
}

impl labapi::CtrlerServer for CtrlerServer {
    fn make(peers: Vec<ClientEnd>, me: usize, persister: Arc<Persister>) -> Self {
        // With a buffer, Raft and the apply loop do not have to take turns for each command.
        let (apply, deliveries) = bounded(64);
        let state = CtrlerState { history: History::new(), waiters: Vec::new(), watched_term: 0 };
        let server = Arc::new(Server {
            raft: Raft::make(peers, me, persister, apply),
            state: Arc::new(Mutex::new(state)),
        });
        labapi::extensions::show_state(&server, |server| &server.state);
        let applier = Arc::clone(&server);
        thread::spawn(move || applier.apply_all(&deliveries));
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

impl Server {
    /// The apply loop. It ends when Raft does.
    fn apply_all(&self, deliveries: &Receiver<ApplyMsg>) {
        for message in deliveries {
            let ApplyMsg::Command { command, .. } = message else {
                unreachable!("the controller takes no snapshots");
            };
            if command.is_empty() {
                continue; // A blank entry of Raft.
            }
            let request: Request = labgob::from_bytes(&command).expect("the log holds requests");
            let id = request.id;
            let mut state = self.state.lock();
            let reply = Reply::Applied { config: state.history.apply(request) };
            for waiter in state.waiters.extract_if(.., |waiter| waiter.id == id) {
                // The handler may have given up.
                let _ = waiter.answer.try_send(reply.clone());
            }
        }
    }

    /// Puts a request into the log, and returns the channel for its reply. `None` on a follower.
    fn submit(&self, request: &Request) -> Option<Receiver<Reply>> {
        let command = labgob::to_bytes(request).expect("a request can be encoded");
        // The lock keeps the apply loop from passing the request before the waiter is listed (K2).
        let mut state = self.state.lock();
        let term = self.raft.start(command).ok()?.term;
        let (answer, reply) = bounded(1);
        state.waiters.push(Waiter { id: request.id, term, answer });
        if state.watched_term < term {
            state.watched_term = term;
            self.watch(term);
        }
        Some(reply)
    }

    /// Starts a thread that releases the waiters of `term` when this server no longer leads it.
    fn watch(&self, term: u64) {
        let raft = self.raft.clone();
        let state = Arc::clone(&self.state);
        thread::spawn(move || {
            raft.wait_while_leader(term);
            state.lock().waiters.retain(|waiter| waiter.term != term);
        });
    }
}

impl CtrlerRpc for Server {
    fn operate(&self, request: Request) -> Reply {
        let reply = self.submit(&request).and_then(|reply| reply.recv_timeout(PATIENCE).ok());
        reply.unwrap_or(Reply::Retry)
    }
}

impl fmt::Debug for CtrlerServer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("CtrlerServer").finish_non_exhaustive()
    }
}
