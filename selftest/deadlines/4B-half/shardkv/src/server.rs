//! The server: the handle, the handler of the clerks' requests, and the apply loop (part 4B).
//! Rules M1, M3, M7, K1, K2, K4, K9, L4, L7.

use std::fmt;

use labapi::{ApplyMsg, Controller, Directory, GroupId, Persister, Raft as _, State};
use labrpc::{ClientEnd, Service};
use labrt::channel::{Receiver, bounded};
use labrt::sync::{Arc, Mutex};
use labrt::thread;
use labrt::time::Duration;
use raft::Raft;

use crate::command::Command;
use crate::rpc::{Reply, Request, ShardKvRpc};
use crate::store::Store;
use crate::waiters::Waiters;

/// A leader that is cut off does not know it, so a handler gives up after this time (K2).
const ANSWER_TIMEOUT: Duration = Duration::from_millis(500);

/// A server of one group. See [`labapi::ShardKvServer`] for what its methods promise.
#[derive(Clone)]
pub struct ShardKvServer {
    server: Arc<Server>,
}

/// The data that the threads of a server share.
pub(crate) struct Server {
    group: GroupId,
    pub(crate) controller: Arc<dyn Controller>,
    pub(crate) directory: Arc<dyn Directory>,
    pub(crate) raft: Raft,
    /// In an `Arc`, so that a handler can pass it to the thread that watches a term.
    pub(crate) state: Arc<Mutex<ShardKvState>>,
    /// For the size of the saved Raft state (M9).
    persister: Arc<Persister>,
    /// Take a snapshot when the saved Raft state has this many bytes; `None` means never (M9).
    snapshot_above: Option<usize>,
}

/// The state under the lock.
#[derive(Debug)]
pub(crate) struct ShardKvState {
    pub(crate) store: Store,
    waiters: Waiters,
    /// Ends the threads of `moves.rs` (S5).
    pub(crate) killed: bool,
}

impl labapi::ShardKvServer for ShardKvServer {
    /// 4B: begin with the snapshot that `persister` holds (M9).
    fn make(
        peers: Vec<ClientEnd>,
        me: usize,
        persister: Arc<Persister>,
        snapshot_above: Option<usize>,
        group: GroupId,
        controller: Arc<dyn Controller>,
        directory: Arc<dyn Directory>,
    ) -> Self {
        // With a buffer, Raft and the apply loop do not have to take turns for each command.
        let (apply, apply_rx) = bounded(64);
        let server = Server {
            group,
            controller,
            directory,
            raft: Raft::make(peers, me, Arc::clone(&persister), apply),
            state: Arc::new(Mutex::new(ShardKvState {
                store: Store::default(),
                waiters: Waiters::default(),
                killed: false,
            })),
            persister,
            snapshot_above,
        };
        let server = Arc::new(server);
        labapi::extensions::show_state(&server, |server| &server.state);
        let applying = Arc::clone(&server);
        thread::spawn(move || applying.run_apply_loop(apply_rx));
        server.start_move_threads();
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
        self.server.state.lock().killed = true;
    }
}

impl ShardKvRpc for Server {
    fn operate(&self, request: Request) -> Reply {
        let id = request.id;
        let command = Command::Operate(request).encode();
        // The lock keeps the apply loop from answering before this handler is in the list (K2).
        let mut state = self.state.lock();
        let Ok(started) = self.raft.start(command) else { return Reply::Retry };
        let answer = state.waiters.add(id, started.term);
        let is_new_term = state.waiters.begin_watching(started.term);
        drop(state);
        if is_new_term {
            self.watch_term(started.term);
        }
        answer.recv_timeout(ANSWER_TIMEOUT).unwrap_or(Reply::Retry)
    }
}

impl Server {
    /// Ends when Raft does.
    fn run_apply_loop(&self, apply_rx: Receiver<ApplyMsg>) {
        for message in apply_rx {
            match message {
                ApplyMsg::Command { command, .. } => self.apply(&command),
                ApplyMsg::Snapshot { .. } => panic!("not implemented yet: snapshots, part 4B"),
            }
        }
    }

    fn apply(&self, command: &[u8]) {
        if command.is_empty() {
            return; // A no-op entry from Raft.
        }
        let command = Command::decode(command);
        let mut state = self.state.lock();
        match command {
            Command::Operate(request) => {
                let id = request.id;
                let reply = state.store.operate(request);
                state.waiters.answer(id, &reply);
            }
            Command::Adopt(config) => state.store.adopt(config, self.group),
        }
    }

    /// Lets the handlers of `term` give up when this server no longer leads it (K2).
    fn watch_term(&self, term: u64) {
        let raft = self.raft.clone();
        let state = Arc::clone(&self.state);
        thread::spawn(move || {
            raft.wait_while_leader(term);
            state.lock().waiters.give_up(term);
        });
    }
}

impl fmt::Debug for ShardKvServer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("ShardKvServer").finish_non_exhaustive()
    }
}
