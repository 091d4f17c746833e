//! One server: starts openraft with its parts, and calls it from lab threads.

use std::collections::BTreeSet;
use std::sync::Arc;

use labapi::{ApplyMsg, Persister};
use labrpc::ClientEnd;
use labrt::channel::Sender;
use labrt::sync::atomic::{AtomicBool, Ordering};
use openraft::async_runtime::WatchReceiver;
use openraft::{Config, SnapshotPolicy};
use tokio::sync::{Mutex, RwLock};

use crate::disk::Disk;
use crate::executor::Executor;
use crate::log_store::LogStore;
use crate::members::Members;
use crate::network::Network;
use crate::silence::Silence;
use crate::snapshots::Snapshots;
use crate::state_machine::StateMachine;
use crate::types::{Membership, Node};

pub(crate) struct Server {
    pub(crate) node: Node,
    pub(crate) members: Members,
    pub(crate) log_store: LogStore,
    pub(crate) snapshots: Snapshots,
    /// Requests with entries share it. A snapshot has it alone, so that the log stays as it has found it.
    pub(crate) log_access: Arc<RwLock<()>>,
    /// The task that changes the membership holds it until its step has ended.
    pub(crate) change_turn: Arc<Mutex<()>>,
    pub(crate) executor: Executor,
    killed: AtomicBool,
}

impl Server {
    /// Starts the server. It drops `deliveries` when it is killed.
    pub(crate) fn start(
        peers: Vec<ClientEnd>,
        me: usize,
        founders: BTreeSet<u64>,
        persister: Arc<Persister>,
        deliveries: Sender<ApplyMsg>,
    ) -> Self {
        let executor = Executor::start();
        let members = Members::default();
        let (disk, log) = Disk::open(persister, Membership::new_with_defaults(vec![founders], []));
        let disk = Arc::new(disk);
        let log_store = LogStore::start(log, Arc::clone(&disk), &executor);
        let snapshots = Snapshots::new(Arc::clone(&disk));
        let state_machine = StateMachine::new(deliveries, snapshots.clone(), disk, members.clone());

        let silence = Silence::default();
        let network = Network { peers, silence: silence.clone() };
        let starting = Node::new(me as u64, config(), network, log_store.clone(), state_machine);
        let started = executor.call(starting).expect("nothing has stopped the executor");
        let node = started.unwrap_or_else(|fatal| panic!("openraft does not start: {fatal}"));

        drop(executor.spawn(panic_on_fatal_error(node.clone())));
        drop(executor.spawn(snapshots.clone().run_trigger(node.clone())));
        if cfg!(feature = "extensions") && !cfg!(feature = "endless-replication") {
            drop(executor.spawn(silence.follow_lease(node.clone(), config())));
        }
        Self {
            node,
            members,
            log_store,
            snapshots,
            log_access: Arc::default(),
            change_turn: Arc::default(),
            executor,
            killed: AtomicBool::new(false),
        }
    }

    /// Runs a request to openraft as a task, and waits for it. Returns `None` after `kill`.
    pub(crate) fn call<T, F>(&self, request: impl FnOnce(Node) -> F) -> Option<T>
    where
        T: Send + 'static,
        F: Future<Output = Option<T>> + Send + 'static,
    {
        self.executor.call(request(self.node.clone())).flatten()
    }

    pub(crate) fn kill(&self) {
        self.killed.store(true, Ordering::SeqCst);
        self.executor.stop();
    }

    pub(crate) fn is_killed(&self) -> bool {
        self.killed.load(Ordering::SeqCst)
    }
}

fn config() -> Arc<Config> {
    let config = Config {
        // These are milliseconds. openraft waits only one interval for the reply to an AppendEntries, and a
        // round trip in the wide world takes up to 220.
        heartbeat_interval: 230,
        heartbeat_min_interval: Some(0),
        election_timeout_min: 400,
        election_timeout_max: 700,
        // The service decides when the log is too long, and expects it to shrink then.
        snapshot_policy: SnapshotPolicy::Never,
        max_in_snapshot_log_to_keep: 0,
        enable_pre_vote: Some(cfg!(feature = "extensions")),
        // A leader without a quorum pauses its heartbeats for this long, so that others can be elected.
        // A follower that has seen a longer log waits up to 2800 ms before it starts an election.
        quorum_loss_probe_interval: cfg!(feature = "extensions").then_some(3000),
        enable_leader_restore: Some(cfg!(feature = "leader-restore")),
        ..Config::default()
    };
    Arc::new(config.validate().expect("the configuration is valid"))
}

/// openraft stops quietly after a fatal error. The test would then report only a silent server.
async fn panic_on_fatal_error(node: Node) {
    let mut metrics = node.metrics();
    while metrics.changed().await.is_ok() {
        let running_state = metrics.borrow_watched().running_state.clone();
        if let Err(fatal) = running_state {
            panic!("openraft has stopped: {fatal}");
        }
    }
}
