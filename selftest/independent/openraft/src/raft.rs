//! The handle, and the thread that sends on the apply channel.

use std::collections::BTreeSet;
use std::fmt;
use std::sync::Arc;

use labapi::extensions::{Declined, Voters};
use labapi::{ApplyMsg, NotLeader, Persister, Started, State};
use labrpc::{ClientEnd, Service};
use labrt::channel::{Receiver, SendTimeoutError, Sender, unbounded};
use labrt::thread;
use labrt::time::Duration;
use openraft::ReadPolicy;
use openraft::async_runtime::WatchReceiver;
use tokio::sync::mpsc;

use crate::members::ids_of;
use crate::native::NativeRpc;
use crate::network::FIGURE2;
use crate::rpc::RaftRpc;
use crate::server::Server;
use crate::types::{Command, Node, ServiceSnapshot};

/// How often the applier looks whether the server was killed, while the service takes nothing.
const DELIVERY_PATIENCE: Duration = Duration::from_millis(100);

/// A server of openraft.
#[derive(Clone)]
pub struct Raft {
    server: Arc<Server>,
}

impl Raft {
    fn new(
        peers: Vec<ClientEnd>,
        me: usize,
        founders: &BTreeSet<usize>,
        persister: Arc<Persister>,
        apply: Sender<ApplyMsg>,
    ) -> Self {
        let (deliveries, queue) = unbounded();
        let server = Arc::new(Server::start(peers, me, ids_of(founders), persister, deliveries));
        let theirs = Arc::clone(&server);
        let builder = thread::Builder::new().name("applier".to_owned());
        let applier = builder.spawn(move || run_applier(&theirs, &queue, &apply));
        applier.expect("a server needs its threads");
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
        let founders = (0..peers.len()).collect();
        Self::new(peers, me, &founders, persister, apply)
    }

    fn make_with_voters(
        peers: Vec<ClientEnd>,
        me: usize,
        founders: BTreeSet<usize>,
        persister: Arc<Persister>,
        apply: Sender<ApplyMsg>,
    ) -> Option<Self> {
        Some(Self::new(peers, me, &founders, persister, apply))
    }

    fn services(&self) -> Vec<Service> {
        let server = Arc::clone(&self.server);
        if FIGURE2 {
            vec![RaftRpc::into_service(server)]
        } else {
            vec![NativeRpc::into_service(server)]
        }
    }

    /// Waits until openraft has chosen an index. If the caller holds a lock, that breaks rule L4.
    fn start(&self, command: Vec<u8>) -> Result<Started, NotLeader> {
        if !self.state().is_leader {
            return Err(NotLeader);
        }
        let (on_append, mut appended) = mpsc::unbounded_channel();
        let command = Command { bytes: command, on_append: Some(on_append) };
        let id = self.server.call(|node| async move {
            node.client_write_ff(command, None).await.ok()?;
            // If openraft refuses the command, it drops the sender with it.
            appended.recv().await
        });
        let id = id.ok_or(NotLeader)?;
        Ok(Started { index: id.index, term: id.leader_id.term })
    }

    fn state(&self) -> State {
        // This calls `labrt`, so it comes before the metrics, which have a lock of std.
        let is_killed = self.server.is_killed();
        let watch = self.server.node.metrics();
        let metrics = watch.borrow_watched();
        State { term: metrics.current_term, is_leader: !is_killed && metrics.state.is_leader() }
    }

    fn snapshot(&self, index: u64, data: Vec<u8>) {
        // If the entry is gone, a later snapshot has replaced it.
        if let Some(last_included) = self.server.log_store.id_at(index)
            && let Some(membership) = self.server.members.at(index)
        {
            self.server.snapshots.offer(ServiceSnapshot { last_included, membership, data });
            self.server.members.forget_before(index);
        }
    }

    fn kill(&self) {
        self.server.kill();
    }

    fn transfer_leadership(&self, to: usize) -> Result<(), Declined> {
        if !self.state().is_leader {
            return Err(Declined::NotLeader);
        }
        let begun = self.server.call(|node| async move {
            // openraft never ends a failed transfer, and nobody can replace the only voter (rule T2).
            if is_only_voter(&node) && !cfg!(feature = "endless-transfer") {
                return None;
            }
            node.trigger().transfer_leader(to as u64).await.ok()
        });
        begun.ok_or(Declined::Busy)
    }

    /// Only a leader answers: openraft has no message for a follower's read.
    fn confirm_read(&self) -> Result<u64, Declined> {
        let outcome = self.server.call(|node| async move {
            Some(node.get_read_linearizer(ReadPolicy::ReadIndex).await)
        });
        match outcome {
            Some(Ok(linearizer)) => Ok(linearizer.read_log_id().index()),
            Some(Err(error)) if error.forward_to_leader().is_none() => Err(Declined::Busy),
            _ => Err(Declined::NotLeader),
        }
    }

    fn change_voters(&self, goal: BTreeSet<usize>) -> Result<(), Declined> {
        self.server.change_voters(ids_of(&goal))
    }

    fn voters_at(&self, index: u64) -> Option<Voters> {
        self.server.members.voters_at(index)
    }
}

/// Whether `node` is the only voter, or is that on one side of a joint state.
fn is_only_voter(node: &Node) -> bool {
    let watch = node.metrics();
    let metrics = watch.borrow_watched();
    let sets = metrics.membership_config.membership().get_joint_config();
    sets.contains(&BTreeSet::from([metrics.id]))
}

/// The applier: passes the queued messages on, even if the service is slow.
fn run_applier(server: &Server, queue: &Receiver<ApplyMsg>, apply: &Sender<ApplyMsg>) {
    while let Ok(mut message) = queue.recv() {
        loop {
            if server.is_killed() {
                return;
            }
            match apply.send_timeout(message, DELIVERY_PATIENCE) {
                Ok(()) => break,
                Err(SendTimeoutError::Disconnected(_)) => return,
                Err(SendTimeoutError::Timeout(not_taken)) => message = not_taken,
            }
        }
    }
}

impl fmt::Debug for Raft {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Raft").finish_non_exhaustive()
    }
}
