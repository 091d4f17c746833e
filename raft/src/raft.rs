//! The handle through which the service uses a server (parts 2A to 2D).
//!
//! Only `wait_while_leader` waits. Rules C7, P1, P2, N9, S2, S5, K10.

use std::fmt;

use labapi::{ApplyMsg, NotLeader, Persister, Started, State};
use labrpc::{ClientEnd, Service};
use labrt::channel::{Sender, unbounded};
use labrt::sync::Arc;
use labrt::thread;

use crate::log::Entry;
use crate::rpc::{RaftClient, RaftRpc};
use crate::server::Server;
use crate::state::{RaftState, Role};

/// A Raft server. See [`labapi::Raft`] for what its methods promise.
///
/// A handle: the state is shared with the server's threads, which keep it alive until
/// [`kill`](labapi::Raft::kill), or the crash of the machine.
#[derive(Clone)]
pub struct Raft {
    server: Arc<Server>,
}

impl labapi::Raft for Raft {
    /// Restores the saved state and starts the server's three threads (P2, S1, S2).
    fn make(
        peers: Vec<ClientEnd>,
        me: usize,
        persister: Arc<Persister>,
        apply: Sender<ApplyMsg>,
    ) -> Self {
        let mut state = RaftState::new(me, peers.len(), persister);
        state.restore();
        let peers = peers.into_iter().map(RaftClient::new).collect();
        let server = Arc::new(Server::new(peers, state));
        server.show_state();

        let (ticker, replicator, applier) = (server.clone(), server.clone(), server.clone());
        spawn("ticker", move || ticker.run_ticker());
        spawn("replicator", move || replicator.run_replicator());
        spawn("applier", move || applier.run_applier(&apply));
        Self { server }
    }

    fn services(&self) -> Vec<Service> {
        vec![Arc::clone(&self.server).into_service()]
    }

    /// Appends the command to the log if this server leads, and wakes the replicator, which sends
    /// it at once. Figure 2, "Leaders". Rules C7, P1, K10.
    fn start(&self, command: Vec<u8>) -> Result<Started, NotLeader> {
        let mut state = self.server.lock();
        if state.killed || state.role() != Role::Leader {
            return Err(NotLeader); // C7: nothing has changed
        }
        let term = state.current_term;
        let index = state.log.append(Entry { term, command });
        state.persist(); // P1: before the leader counts itself
        let me = state.me;
        state.match_index[me] = index;
        if state.advance_commit_index() {
            self.server.wake_applier(&mut state); // A single server is a majority.
        }
        self.server.wake_replicator(); // K10
        Ok(Started { index, term })
    }

    fn state(&self) -> State {
        let state = self.server.lock();
        let is_leader = !state.killed && state.role() == Role::Leader;
        State { term: state.current_term, is_leader }
    }

    fn snapshot(&self, index: u64, data: Vec<u8>) {
        self.server.lock().take_snapshot(index, data);
    }

    /// Waits for a channel that is closed when this server steps down, or is killed (K2).
    fn wait_while_leader(&self, term: u64) {
        let mut state = self.server.lock();
        if state.killed || state.role() != Role::Leader || state.current_term != term {
            return;
        }
        let (leads, lost) = unbounded();
        state.leadership.push(leads);
        drop(state); // L4
        let _ = lost.recv(); // It returns when the channel is closed.
    }

    /// Tells all threads to end, and wakes the waiting ones (S5). A thread in an RPC ends when the
    /// call returns.
    fn kill(&self) {
        let mut state = self.server.lock();
        state.killed = true;
        state.leadership.clear();
        drop(state);
        self.server.ticker.notify_all();
        self.server.replicator.notify_all();
        self.server.applier.notify_all();
    }
}

/// Starts a thread with a name, so that failure reports can name it.
#[track_caller]
fn spawn(name: &str, body: impl FnOnce() + Send + 'static) {
    let started = thread::Builder::new().name(name.to_owned()).spawn(body);
    started.expect("S1: a server needs its threads");
}

impl fmt::Debug for Raft {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Raft").finish_non_exhaustive()
    }
}
