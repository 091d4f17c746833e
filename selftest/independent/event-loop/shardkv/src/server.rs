//! The server: the handle, the handlers, the apply loop, and snapshots (part 4B).
//! Rules M1, M9, M12, K1, K2, K4, K9, L4, L7.

use std::collections::BTreeSet;
use std::fmt;

use labapi::{ApplyMsg, Controller, Directory, GroupId, Persister, Raft as _, State};
use labrpc::{ClientEnd, Service};
use labrt::channel::{Receiver, Sender, bounded};
use labrt::sync::{Arc, Condvar, Mutex};
use labrt::thread;
use labrt::time::Duration;
use raft::Raft;

use crate::rpc::{MoveId, Reply, Request, RequestId, ShardKvRpc, Transfer};
use crate::store::{Command, Store};

/// How long a thread waits for its command. A leader that is cut off does not know that it was
/// replaced (K2).
pub(crate) const PATIENCE: Duration = Duration::from_millis(500);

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
    /// Has its own `Arc`, so that a handler can pass it to a new thread.
    pub(crate) state: Arc<Mutex<ShardKvState>>,
    /// Signals that the configuration or a move may have changed, or that the server was killed.
    progress: Condvar,
    /// For the size of the saved Raft state (M9).
    persister: Arc<Persister>,
    /// Take a snapshot when the saved Raft state has this many bytes; `None` means never (M9).
    snapshot_above: Option<usize>,
}

/// The state under the lock. Only `store` is replicated.
#[derive(Debug, Default)]
pub(crate) struct ShardKvState {
    pub(crate) store: Store,
    /// The moves for which a thread of this server is at work.
    pub(crate) pushes: BTreeSet<MoveId>,
    waiters: Vec<Waiter>,
    /// The last term for which a thread waits for the end of the leadership.
    watched_term: u64,
    is_killed: bool,
}

/// A handler that waits for a request, and not for an index, which another request may take (K4).
#[derive(Debug)]
struct Waiter {
    id: RequestId,
    term: u64,
    /// Dropping this tells the handler to give up.
    answer: Sender<Reply>,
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
        let snapshot = persister.snapshot();
        let store = if snapshot.is_empty() { Store::default() } else { restore(&snapshot) };
        // With a buffer, Raft and the apply loop do not have to take turns for each command.
        let (apply, deliveries) = bounded(64);
        let server = Arc::new(Server {
            group,
            controller,
            directory,
            raft: Raft::make(peers, me, Arc::clone(&persister), apply),
            state: Arc::new(Mutex::new(ShardKvState { store, ..ShardKvState::default() })),
            progress: Condvar::new(),
            persister,
            snapshot_above,
        });
        labapi::extensions::show_state(&server, |server| &server.state);
        let applier = server.clone();
        let poller = server.clone();
        let mover = server.clone();
        thread::spawn(move || applier.apply_all(&deliveries));
        thread::spawn(move || poller.follow_configs());
        thread::spawn(move || mover.drive_moves());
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
        self.server.state.lock().is_killed = true;
        self.server.progress.notify_all();
    }
}

impl Server {
    /// Whether the threads of this server should end.
    pub(crate) fn is_killed(&self) -> bool {
        self.state.lock().is_killed
    }

    /// Puts a command into the log, and returns the term. `None` if this server does not lead.
    pub(crate) fn propose(&self, command: &Command) -> Option<u64> {
        let bytes = labgob::to_bytes(command).expect("a command can be encoded");
        self.raft.start(bytes).ok().map(|started| started.term)
    }

    /// Waits for a change of the configuration or of a move, but at most for `limit`.
    pub(crate) fn wait_until(&self, limit: Duration, is_done: impl Fn(&Store) -> bool) {
        let mut state = self.state.lock();
        let must_wait = |state: &mut ShardKvState| !state.is_killed && !is_done(&state.store);
        self.progress.wait_while_for(&mut state, must_wait, limit);
    }

    /// The apply loop. It ends when Raft does.
    fn apply_all(&self, deliveries: &Receiver<ApplyMsg>) {
        for message in deliveries {
            match message {
                ApplyMsg::Command { index, command } => {
                    // An empty command is a blank entry of Raft.
                    if !command.is_empty() {
                        self.apply(labgob::from_bytes(&command).expect("the log holds commands"));
                    }
                    self.snapshot_if_due(index);
                }
                ApplyMsg::Snapshot { data, .. } => {
                    self.state.lock().store = restore(&data);
                    self.progress.notify_all();
                }
            }
        }
    }

    fn apply(&self, command: Command) {
        let mut state = self.state.lock();
        match command {
            Command::Operate(request) => {
                let id = request.id;
                let reply = state.store.operate(request);
                for waiter in state.waiters.extract_if(.., |waiter| waiter.id == id) {
                    // The handler may have given up.
                    let _ = waiter.answer.try_send(reply.clone());
                }
                return; // Nobody who waits for `progress` cares about keys.
            }
            Command::Adopt(config) => state.store.adopt(config, self.group),
            Command::Install(transfer) => state.store.install(transfer),
            Command::Delete(id) => state.store.delete(id),
            Command::Nothing => {}
        }
        self.progress.notify_all();
    }

    /// Only the apply loop calls this, so the store is exactly the state after `index` (K8).
    fn snapshot_if_due(&self, index: u64) {
        if self.snapshot_above.is_some_and(|limit| self.persister.raft_state_bytes() >= limit) {
            let data = labgob::to_bytes(&self.state.lock().store).expect("a store can be encoded");
            self.raft.snapshot(index, data);
        }
    }

    /// Puts a request into the log, and returns the channel for its reply. `None` on a follower.
    fn submit(&self, request: Request) -> Option<Receiver<Reply>> {
        let id = request.id;
        // The lock keeps the apply loop from passing the request before the waiter is listed (K2).
        let mut state = self.state.lock();
        let term = self.propose(&Command::Operate(request))?;
        let (answer, reply) = bounded(1);
        state.waiters.push(Waiter { id, term, answer });
        if state.watched_term < term {
            state.watched_term = term;
            self.watch(term);
        }
        Some(reply)
    }

    /// Starts a thread that releases the waiters of `term` when this server no longer leads it.
    fn watch(&self, term: u64) {
        let raft = self.raft.clone();
        let state = Arc::clone(&self.state);
        thread::spawn(move || {
            raft.wait_while_leader(term);
            state.lock().waiters.retain(|waiter| waiter.term != term);
        });
    }
}

impl ShardKvRpc for Server {
    /// Never refuses early: a server that lags would send the clerk away from the right group.
    fn operate(&self, request: Request) -> Reply {
        let reply = self.submit(request).and_then(|reply| reply.recv_timeout(PATIENCE).ok());
        reply.unwrap_or(Reply::Retry)
    }

    /// The answer comes from applied state, which is committed. So a follower may confirm too.
    fn receive_shard(&self, transfer: Transfer) -> bool {
        let id = transfer.id;
        let is_awaited = self.state.lock().store.awaits(id);
        if is_awaited && self.propose(&Command::Install(transfer)).is_some() {
            self.wait_until(PATIENCE, |store| store.has_received(id));
        }
        self.state.lock().store.has_received(id)
    }
}

fn restore(snapshot: &[u8]) -> Store {
    labgob::from_bytes(snapshot).expect("a snapshot holds a store")
}

impl fmt::Debug for ShardKvServer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("ShardKvServer").finish_non_exhaustive()
    }
}
