//! The handle of a server: make, services, state, kill (part 4A). Rule S5.

use std::fmt;

use labapi::{Persister, Raft as _, State};
use labrpc::{ClientEnd, Service};
use labrt::channel::{bounded, unbounded};
use labrt::sync::{Arc, Mutex};
use labrt::thread;
use raft::Raft;

use crate::history::History;
use crate::rpc::CtrlerRpc;
use crate::server::{CtrlerState, Server};
use crate::waiters::Waiters;

/// How many messages may wait for the apply loop. Without this buffer, the machine would switch
/// threads for each command.
const APPLY_CHANNEL_CAPACITY: usize = 64;

/// A server of the controller. See [`labapi::CtrlerServer`] for what its methods promise.
#[derive(Clone)]
pub struct CtrlerServer {
    server: Arc<Server>,
}

impl labapi::CtrlerServer for CtrlerServer {
    /// Starts the server's Raft and its two threads. After a restart, Raft replays the whole log
    /// again, and that rebuilds the history.
    fn make(peers: Vec<ClientEnd>, me: usize, persister: Arc<Persister>) -> Self {
        let (apply, apply_rx) = bounded(APPLY_CHANNEL_CAPACITY);
        let (to_watch, led_terms) = unbounded();
        let server = Arc::new(Server {
            raft: Raft::make(peers, me, persister, apply),
            state: Mutex::new(CtrlerState {
                history: History::new(),
                waiters: Waiters::default(),
                led_term: 0,
                led_terms: Some(to_watch),
            }),
        });
        labapi::extensions::show_state(&server, |server| &server.state); // for the report of a failure

        let looping = Arc::clone(&server);
        let watching = Arc::clone(&server);
        spawn("apply loop", move || looping.run_apply_loop(&apply_rx)); // K5
        spawn("leadership watch", move || watching.run_leadership_watch(&led_terms)); // K2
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

    /// Ends the Raft, which closes the apply channel. That ends the apply loop, which then
    /// dismisses the waiting handlers and ends the leadership watch (S5).
    fn kill(&self) {
        self.server.raft.kill();
    }
}

/// Starts a thread with a name, so that failure reports can name it.
#[track_caller]
fn spawn(name: &str, body: impl FnOnce() + Send + 'static) {
    let started = thread::Builder::new().name(name.to_owned()).spawn(body);
    started.expect("a server needs its threads");
}

impl fmt::Debug for CtrlerServer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("CtrlerServer").finish_non_exhaustive()
    }
}
