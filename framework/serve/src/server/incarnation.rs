//! The students' server on a labrt `Machine`. It can crash and restart within one process.

use std::sync::Arc;

use kvraft::KvServer;
use labapi::extensions::with_prefix_observer;
use labapi::{KvServer as _, Persister, State};
use labrpc::Service;
use labrt_host::Machine;
use parking_lot::Mutex;

use super::surroundings::Surroundings;
use crate::rpc::{self, Handler, Request, Unanswered};

/// The students' server, through its restarts.
pub(super) struct Server(Mutex<Arc<Incarnation>>);

/// The server from one start to the next.
pub(super) struct Incarnation {
    machine: Machine,
    /// The students' server and its RPC services. `None` only while this is being dropped.
    code: Option<(KvServer, Vec<Service>)>,
    pub(super) persister: Arc<Persister>,
    surroundings: Arc<Surroundings>,
}

impl Server {
    /// Starts the students' server with the values in `persister`.
    pub(super) fn start(
        surroundings: &Arc<Surroundings>,
        persister: Persister,
        snapshot_above: Option<usize>,
    ) -> Self {
        Self(Mutex::new(Incarnation::start(surroundings, persister, snapshot_above)))
    }

    pub(super) fn current(&self) -> Arc<Incarnation> {
        Arc::clone(&self.0.lock())
    }

    /// Crashes the server as the battery does, and starts it with its last save.
    pub(super) fn restart(&self, snapshot_above: usize) {
        let mut current = self.0.lock();
        current.machine.crash();
        let persister =
            with_prefix_observer(current.persister.hand_over(), current.surroundings.clone());
        *current = Incarnation::start(&current.surroundings, persister, Some(snapshot_above));
    }

    /// Calls the server's `state` on one of its own threads. If the server restarts meanwhile, this
    /// asks again.
    pub(super) fn state(&self) -> State {
        loop {
            let current = self.current();
            let machine = current.machine.clone();
            if let Some(state) = machine.call("status", move || current.code().0.state()) {
                return state;
            }
        }
    }
}

impl Incarnation {
    fn start(
        surroundings: &Arc<Surroundings>,
        persister: Persister,
        snapshot_above: Option<usize>,
    ) -> Arc<Self> {
        let me = usize::from(surroundings.me);
        let ends = surroundings.ends();
        let machine = Machine::new(format!("server {me}"));
        let persister = Arc::new(persister);
        let its_persister = Arc::clone(&persister);
        let code = machine.call("make", move || {
            let server = KvServer::make(ends, me, its_persister, snapshot_above);
            let services = server.services();
            (server, services)
        });
        labrt_host::check(); // `code` is `None` only if the run is over.
        Arc::new(Self { machine, code, persister, surroundings: Arc::clone(surroundings) })
    }

    fn code(&self) -> &(KvServer, Vec<Service>) {
        self.code.as_ref().expect("an incarnation has its code until it is dropped")
    }
}

impl Handler for Incarnation {
    fn spawn(&self, body: impl FnOnce() + Send + 'static) {
        self.machine.dispatch("handler", body);
    }

    fn answer(&self, caller: u8, request: &Request<'_>) -> Result<Vec<u8>, Unanswered> {
        labrt_host::check(); // After a crash, this ends the thread and its connection.
        self.surroundings.answer(caller, request, || rpc::dispatch(&self.code().1, request))
    }
}

impl Drop for Incarnation {
    fn drop(&mut self) {
        // The students' destructors must not run on a live thread: they may wait for threads that
        // the crash has ended.
        if self.machine.is_crashed() {
            self.machine.discard(self.code.take());
        }
    }
}
