//! The server: the handle, the handler of the clerks' requests, and the apply loop (part 4B).
//! Rules M1, M3, M7, K1, K2, K4, K9, L4, L7.

use std::collections::BTreeMap;
use std::fmt;

use labapi::{ApplyMsg, Controller, Directory, GroupId, Persister, Raft as _, State};
use labrpc::{ClientEnd, Service};
use labrt::channel::{Receiver, bounded};
use labrt::sync::{Arc, Condvar, Mutex};
use labrt::thread;
use labrt::time::Duration;
use raft::Raft;

use crate::rpc::{MoveId, Reply, Request, ShardKvRpc};
use crate::shard::Shard;
use crate::store::{Command, StepId, Store};
use crate::waiters::Waiters;

/// A leader that is cut off does not know it, so its handlers give up after this time (K2).
const HANDLER_TIMEOUT: Duration = Duration::from_millis(500);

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
    pub(crate) state: Mutex<ShardKvState>,
    /// Wakes the threads of `moves.rs` after a step, and when the server is killed.
    pub(crate) stepped: Condvar,
    /// For the size of the saved Raft state (M9).
    pub(crate) persister: Arc<Persister>,
    /// Take a snapshot when the saved Raft state has this many bytes; `None` means never (M9).
    pub(crate) snapshot_above: Option<usize>,
}

/// The state under the lock. Only `store` is replicated.
#[derive(Debug, Default)]
pub(crate) struct ShardKvState {
    pub(crate) store: Store,
    /// The steps that this server has put into the log and not yet applied, each with its term.
    pub(crate) proposed: BTreeMap<StepId, u64>,
    pub(crate) killed: bool,
    waiters: Waiters,
    /// The last term for which a thread waits for the end of the leadership.
    watched_term: u64,
}

impl labapi::ShardKvServer for ShardKvServer {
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
        let (apply, deliveries) = bounded(64);
        let store = Store::from_snapshot(&persister.snapshot());
        let server = Arc::new(Server {
            group,
            controller,
            directory,
            raft: Raft::make(peers, me, Arc::clone(&persister), apply),
            state: Mutex::new(ShardKvState { store, ..ShardKvState::default() }),
            stepped: Condvar::new(),
            persister,
            snapshot_above,
        });
        labapi::extensions::show_state(&server, |server| &server.state);
        let applier = Arc::clone(&server);
        thread::spawn(move || applier.apply_loop(&deliveries));
        let poller = Arc::clone(&server);
        thread::spawn(move || poller.follow_configs());
        let mover = Arc::clone(&server);
        thread::spawn(move || mover.drive_moves());
        Self { server }
    }

    fn services(&self) -> Vec<Service> {
        let mut services = self.server.raft.services();
        services.push(Arc::new(self.clone()).into_service());
        services
    }

    fn state(&self) -> State {
        self.server.raft.state()
    }

    fn kill(&self) {
        self.server.raft.kill();
        self.server.state.lock().killed = true;
        self.server.stepped.notify_all();
    }
}

impl ShardKvRpc for ShardKvServer {
    fn operate(&self, request: Request) -> Reply {
        let server = &self.server;
        // A follower may be behind, so its refusal would only mislead the clerk.
        if !server.raft.state().is_leader {
            return Reply::Retry;
        }
        // The lock keeps the apply loop from passing the request before the handler waits (K2).
        let mut state = server.state.lock();
        // This only keeps the log short. The apply loop decides (M3).
        if !state.store.serves(request.operation.key()) {
            return Reply::WrongGroup;
        }
        let id = request.id;
        let Some(term) = server.start(&Command::Request(request)) else { return Reply::Retry };
        let reply = state.waiters.add(id, term);
        server.watch_term(&mut state, term);
        drop(state);
        reply.recv_timeout(HANDLER_TIMEOUT).unwrap_or(Reply::Retry)
    }

    /// Followers answer too, because a frozen shard is committed and never changes.
    fn pull(&self, moves: Vec<MoveId>) -> Vec<(MoveId, Shard)> {
        let state = self.server.state.lock();
        let copy = |id| Some((id, state.store.frozen_shard(id)?.clone()));
        moves.into_iter().filter_map(copy).collect()
    }

    /// Followers answer too, because whatever they have applied is committed.
    fn confirm(&self, mut moves: Vec<MoveId>) -> Vec<MoveId> {
        let state = self.server.state.lock();
        moves.retain(|&id| state.store.has_received(id));
        moves
    }
}

impl Server {
    /// Puts a command into the log. Returns its term, or `None` if this server does not lead.
    pub(crate) fn start(&self, command: &Command) -> Option<u64> {
        let bytes = labgob::to_bytes(command).expect("a command can be encoded");
        self.raft.start(bytes).ok().map(|started| started.term)
    }

    /// The only thread that changes the store (M1). It ends when Raft does.
    fn apply_loop(&self, deliveries: &Receiver<ApplyMsg>) {
        for message in deliveries {
            match message {
                ApplyMsg::Command { index, command } => {
                    // An empty command is a blank entry of Raft.
                    if !command.is_empty() {
                        self.apply(labgob::from_bytes(&command).expect("an entry holds a command"));
                    }
                    self.snapshot_if_due(index);
                }
                ApplyMsg::Snapshot { data, .. } => {
                    let mut state = self.state.lock();
                    state.store = Store::from_snapshot(&data);
                    // The entries that the snapshot covers will never be applied here.
                    state.proposed.clear();
                }
            }
        }
    }

    fn apply(&self, command: Command) {
        let mut state = self.state.lock();
        match command {
            Command::Request(request) => {
                let id = request.id;
                let reply = state.store.apply_request(request);
                state.waiters.answer(id, &reply);
            }
            Command::Step(step) => {
                state.proposed.remove(&step.id());
                state.store.apply_step(self.group, step);
                self.stepped.notify_all();
            }
            Command::NewLeader => {}
        }
    }

    /// Makes sure that the handlers of `term` give up when this server no longer leads it (K2).
    fn watch_term(self: &Arc<Self>, state: &mut ShardKvState, term: u64) {
        if state.watched_term < term {
            state.watched_term = term;
            let server = Arc::clone(self);
            thread::spawn(move || {
                server.raft.wait_while_leader(term);
                server.state.lock().waiters.end_term(term);
            });
        }
    }
}

impl fmt::Debug for ShardKvServer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("ShardKvServer").finish_non_exhaustive()
    }
}
