//! The students' server on a machine of labrt, with its persister.

use std::sync::Arc;

use kvraft::KvServer;
use labapi::{KvServer as _, Persister, State};
use labrpc::Service;
use labrt_host::Machine;

use super::surroundings::Surroundings;
use crate::rpc::{self, Handler, Request, Unanswered};

pub(super) struct Incarnation {
    machine: Machine,
    server: KvServer,
    services: Vec<Service>,
    surroundings: Arc<Surroundings>,
}

impl Incarnation {
    /// Starts the students' server with the values in `persister`.
    pub(super) fn start(
        surroundings: &Arc<Surroundings>,
        persister: Arc<Persister>,
        snapshot_above: Option<usize>,
    ) -> Self {
        let (me, ends) = (usize::from(surroundings.me), surroundings.ends());
        let machine = Machine::new(format!("server {me}"));
        let made = machine.call("make", move || {
            let server = KvServer::make(ends, me, persister, snapshot_above);
            (server.services(), server)
        });
        let (services, server) = made.expect("nobody crashes a machine before it has started");
        Self { machine, server, services, surroundings: Arc::clone(surroundings) }
    }

    /// Asks the server on one of its own threads. `None` if it has ended meanwhile.
    pub(super) fn state(self: Arc<Self>) -> Option<State> {
        self.machine.clone().call("status", move || self.server.state())
    }
}

impl Handler for Incarnation {
    fn spawn(&self, body: impl FnOnce() + Send + 'static) {
        self.machine.dispatch("handler", body);
    }

    fn answer(&self, caller: u8, request: &Request<'_>) -> Result<Vec<u8>, Unanswered> {
        self.surroundings.answer(caller, request, || rpc::dispatch(&self.services, request))
    }
}
