//! The handle through which the service uses a server. None of its methods waits.

use std::fmt;

use labapi::{ApplyMsg, NotLeader, Persister, Started};
use labrpc::{ClientEnd, Service};
use labrt::channel::Sender;
use labrt::sync::Arc;
use labrt::thread::Builder;

use crate::rpc::{RaftClient, RaftRpc};
use crate::server::Server;
use crate::stable::{Change, Stable};
use crate::state::State;

/// A Raft server. See [`labapi::Raft`] for what its methods promise.
///
/// A handle: the state is shared with the server's threads.
#[derive(Clone)]
pub struct Raft {
    server: Arc<Server>,
}

impl labapi::Raft for Raft {
    fn make(
        peers: Vec<ClientEnd>,
        me: usize,
        persister: Arc<Persister>,
        apply: Sender<ApplyMsg>,
    ) -> Self {
        let disk = Stable::restore(&persister);
        let state = State::new(me, peers.len(), disk.clone());
        let peers = peers.into_iter().map(RaftClient::new).collect();
        let server = Arc::new(Server::new(peers, state));
        labapi::extensions::show_state(&server, |server| &server.state);

        start_thread("ticker", &server, |server| server.tick());
        start_thread("replicator", &server, |server| server.replicate());
        start_thread("writer", &server, move |server| server.write(&persister, disk));
        // The applier has the only sender, so the channel is closed when this thread ends (S5).
        start_thread("applier", &server, move |server| server.apply(&apply));
        Self { server }
    }

    fn services(&self) -> Vec<Service> {
        vec![Arc::clone(&self.server).into_service()]
    }

    fn start(&self, command: Vec<u8>) -> Result<Started, NotLeader> {
        self.server.update(|state| {
            let index = state.append(command).ok_or(NotLeader)?;
            Ok(Started { index, term: state.stable.term })
        })
    }

    fn state(&self) -> labapi::State {
        let state = self.server.state.lock();
        labapi::State { term: state.stable.term, is_leader: state.is_leader() }
    }

    fn snapshot(&self, index: u64, data: Vec<u8>) {
        self.server.update(|state| {
            // The leader may have sent a newer one in the meantime (N9).
            if index > state.stable.log.base_index() {
                assert!(index <= state.last_applied, "N9: {index} was not delivered yet");
                let term =
                    state.stable.log.term_at(index).expect("N1: an applied entry is in the log");
                state.change(Change::Snapshot { index, term, data: Arc::new(data) });
            }
        });
    }

    fn kill(&self) {
        self.server.update(State::kill);
    }
}

fn start_thread(name: &str, server: &Arc<Server>, run: impl FnOnce(&Arc<Server>) + Send + 'static) {
    let server = Arc::clone(server);
    let thread = Builder::new().name(name.to_owned()).spawn(move || run(&server));
    thread.expect("the system starts a thread");
}

impl fmt::Debug for Raft {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Raft").finish_non_exhaustive()
    }
}
