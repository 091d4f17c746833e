//! The handle through which the service uses a server (parts 2A to 2D, 5B, 5C).
//!
//! Only `wait_while_leader` and `confirm_read` wait. Rules C7, P2, N9, S2, S5, T1, J4.

use std::collections::BTreeSet;
use std::fmt;

use labapi::extensions::{Declined, Voters};
use labapi::{ApplyMsg, NotLeader, Persister, Started, State};
use labrpc::{ClientEnd, Service};
use labrt::channel::{Sender, unbounded};
use labrt::sync::Arc;
use labrt::thread;

use crate::read_index::Reads;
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

impl Raft {
    /// Restores the saved state and starts the server's three threads (P2, S1, S2).
    fn new(
        peers: Vec<ClientEnd>,
        me: usize,
        initial: BTreeSet<usize>,
        persister: Arc<Persister>,
        apply: Sender<ApplyMsg>,
    ) -> Self {
        let mut state = RaftState::new(me, peers.len(), initial, persister);
        state.restore();
        let peers = peers.into_iter().map(RaftClient::new).collect();
        let server = Arc::new(Server::new(peers, state));
        server.show_state();

        let ticker = server.clone();
        let replicator = server.clone();
        let applier = server.clone();
        spawn("ticker", move || ticker.run_ticker());
        spawn("replicator", move || replicator.run_replicator());
        spawn("applier", move || applier.run_applier(&apply));
        Self { server }
    }
}

impl labapi::Raft for Raft {
    fn make(
        peers: Vec<ClientEnd>,
        me: usize,
        persister: Arc<Persister>,
        apply: Sender<ApplyMsg>,
    ) -> Self {
        let everyone = (0..peers.len()).collect();
        Self::new(peers, me, everyone, persister, apply)
    }

    fn make_with_voters(
        peers: Vec<ClientEnd>,
        me: usize,
        initial: BTreeSet<usize>,
        persister: Arc<Persister>,
        apply: Sender<ApplyMsg>,
    ) -> Option<Self> {
        Some(Self::new(peers, me, initial, persister, apply))
    }

    fn services(&self) -> Vec<Service> {
        vec![Arc::clone(&self.server).into_service()]
    }

    /// Appends the command to the log if this server leads. Figure 2, "Leaders". Rules C7, T1.
    fn start(&self, command: Vec<u8>) -> Result<Started, NotLeader> {
        let mut state = self.server.lock();
        if state.killed || state.role() != Role::Leader || state.is_transferring() {
            return Err(NotLeader); // C7, T1: nothing has changed
        }
        Ok(self.server.propose(&mut state, command))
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
        state.reads = Reads::default(); // F2: the waiting ones return
        drop(state);
        self.server.ticker.notify_all();
        self.server.replicator.notify_all();
        self.server.applier.notify_all();
    }

    fn transfer_leadership(&self, to: usize) -> Result<(), Declined> {
        self.server.begin_transfer(to)
    }

    fn confirm_read(&self) -> Result<u64, Declined> {
        self.server.confirm_read()
    }

    fn change_voters(&self, target: BTreeSet<usize>) -> Result<(), Declined> {
        self.server.set_target(target)
    }

    fn voters_at(&self, index: u64) -> Option<Voters> {
        let state = self.server.lock();
        if index < state.log.base().index {
            return None; // J4: a leader's snapshot has overtaken the service
        }
        Some(state.log.voters_at(index).to_voters())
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
