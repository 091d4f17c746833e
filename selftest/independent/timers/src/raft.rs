//! The handle through which the service uses a server. None of its methods waits.

use std::fmt;

use labapi::{ApplyMsg, NotLeader, Persister, Started, State};
use labrpc::{ClientEnd, Service};
use labrt::channel::{Sender, bounded};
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
        let (election_timer, timer_resets) = bounded(1);
        let (heartbeat_now, heartbeat_requests) = bounded(1);
        let mut state = RaftState::new(me, peers.len(), persister, election_timer, heartbeat_now);
        state.restore();
        let server = Arc::new(Server::new(peers, state));
        labapi::extensions::show_state(&server, |server| &server.state);

        let ticker = Arc::clone(&server);
        start_thread("ticker", move || ticker.ticker(&timer_resets));
        let heartbeats = Arc::clone(&server);
        start_thread("heartbeats", move || heartbeats.heartbeats(&heartbeat_requests));
        let applier = Arc::clone(&server);
        start_thread("applier", move || applier.applier(&apply));
        Self { server }
    }

    fn services(&self) -> Vec<Service> {
        vec![Arc::clone(&self.server).into_service()]
    }

    fn start(&self, command: Vec<u8>) -> Result<Started, NotLeader> {
        let mut state = self.server.state.lock();
        if state.role != Role::Leader {
            return Err(NotLeader);
        }
        let term = state.current_term;
        state.log.append(Entry { term, command });
        state.persist();
        // A server alone is a majority, and needs no reply.
        self.server.commit_replicated(&mut state);
        state.send_heartbeat_now();
        Ok(Started { index: state.log.last_index(), term })
    }

    fn state(&self) -> State {
        let state = self.server.state.lock();
        State { term: state.current_term, is_leader: state.role == Role::Leader }
    }

    fn snapshot(&self, index: u64, data: Vec<u8>) {
        self.server.state.lock().compact(index, data);
    }

    fn kill(&self) {
        let mut state = self.server.state.lock();
        state.killed = true;
        // A follower accepts no commands, and ignores the replies that still come.
        state.role = Role::Follower;
        // This wakes all three threads. They notice that the server was killed, and end.
        state.reset_election_timer();
        state.send_heartbeat_now();
        self.server.apply_ready.notify_all();
    }
}

/// Starts one of the threads that run as long as the server.
fn start_thread(name: &str, run: impl FnOnce() + Send + 'static) {
    thread::Builder::new().name(name.to_owned()).spawn(run).expect("a thread can be started");
}

impl fmt::Debug for Raft {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Raft").finish_non_exhaustive()
    }
}
