//! The handle through which the service uses a server. None of its methods waits.

use std::fmt;

use labapi::{ApplyMsg, NotLeader, Persister, Started, State};
use labrpc::{ClientEnd, Service};
use labrt::channel::Sender;
use labrt::sync::Arc;
use labrt::thread;

use crate::log::Entry;
use crate::rpc::{RaftClient, RaftRpc};
use crate::server::Server;
use crate::state::{RaftState, Role};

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
        let peers: Vec<_> = peers.into_iter().map(RaftClient::new).collect();
        let state = RaftState::restore(me, peers.len(), persister);
        let server = Arc::new(Server::new(peers, state));
        labapi::extensions::show_state(&server, |server| &server.state);

        start_thread("ticker".to_owned(), &server, Server::run_ticker);
        start_thread("applier".to_owned(), &server, move |server| server.run_applier(&apply));
        for peer in (0..server.peers.len()).filter(|&peer| peer != me) {
            let name = format!("replicator {peer}");
            start_thread(name, &server, move |server| server.run_replicator(peer));
        }
        Self { server }
    }

    fn services(&self) -> Vec<Service> {
        vec![Arc::clone(&self.server).into_service()]
    }

    fn start(&self, command: Vec<u8>) -> Result<Started, NotLeader> {
        self.server.state.lock().append_as_leader(command)
    }

    fn state(&self) -> State {
        let state = self.server.state.lock();
        State {
            term: state.durable.current_term,
            is_leader: matches!(state.role, Role::Leader { .. }),
        }
    }

    fn snapshot(&self, index: u64, data: Vec<u8>) {
        self.server.state.lock().take_snapshot(index, data);
    }

    fn kill(&self) {
        let mut state = self.server.state.lock();
        state.killed = true;
        state.role = Role::Follower;
        state.wakers.applier.notify_all();
        state.wakers.replicators.notify_all();
    }
}

fn start_thread(
    name: String,
    server: &Arc<Server>,
    run: impl FnOnce(&Arc<Server>) + Send + 'static,
) {
    let server = Arc::clone(server);
    let thread = thread::Builder::new().name(name).spawn(move || run(&server));
    thread.expect("the system has room for one more thread");
}

impl RaftState {
    fn append_as_leader(&mut self, command: Vec<u8>) -> Result<Started, NotLeader> {
        let Role::Leader { .. } = self.role else {
            return Err(NotLeader);
        };
        let term = self.durable.current_term;
        self.durable.log.push(Entry { term, command });
        self.save();
        self.commit_what_a_majority_has(); // The leader may be the only server.
        self.wakers.replicators.notify_all();
        Ok(Started { index: self.durable.log.last_index(), term })
    }

    /// The service has made a snapshot of everything up to `index`, which was delivered (N1, N9).
    fn take_snapshot(&mut self, index: u64, data: Vec<u8>) {
        assert!(index <= self.last_applied, "N9: the snapshot has undelivered entries");
        if index <= self.durable.log.base_index() {
            return; // There is a newer one.
        }
        let term = self.durable.log.term_at(index).expect("N7: a delivered entry is in the log");
        self.durable.log.rebase(index, term);
        self.snapshot = data;
        self.save();
    }
}

impl fmt::Debug for Raft {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Raft").finish_non_exhaustive()
    }
}
