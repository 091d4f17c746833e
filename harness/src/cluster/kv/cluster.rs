//! Makes a cluster of key/value servers, and controls it.

use std::sync::Arc;
use std::sync::atomic::AtomicUsize;

use lab_picture::Standing;
use labapi::{KvServer, State};
use labrpc_host::Delay;
use labrt::time::Duration;
use labrt_host::{Clock, clock};
use parking_lot::Mutex;

use crate::cluster::leaders::latest_leader;
use crate::cluster::net::ClusterOf;
use crate::cluster::submission::KvSubmission;
use crate::cluster::{Net, Referee};
use crate::linearizability::History;
use crate::rules::{Breach, SnapshotSource, seconds, servers};

/// The delay of a message between servers under the virtual clock.
const LATENCY_MIN: Duration = Duration::from_micros(500);
const LATENCY_MAX: Duration = Duration::from_millis(2);

/// In a reliable network, messages of clients take longer the more clients there are. If the servers
/// make no snapshots, they take this many times as long. So the number of operations is similar to
/// that of the classic battery, where clients share one machine, and where such a server saves a
/// growing log.
const SLOWER_WITHOUT_SNAPSHOTS: u32 = 4;

const ELECTION_LIMIT: Duration = Duration::from_secs(5);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Keys {
    /// Its own key, so the client knows the expected value.
    Own,
    /// A random key. There are as many keys as clients.
    Random,
}

/// The options of a cluster, and the faults in [`KvSetup::run`].
#[derive(Clone, Copy, Debug)]
pub struct KvSetup {
    pub servers: usize,
    pub net: Net,
    /// A service makes a snapshot if its saved Raft state is larger than this, in bytes.
    pub snapshot_above: Option<usize>,
    pub clients: u32,
    pub keys: Keys,
    /// Whether all servers crash after each iteration.
    pub crashes: bool,
    pub partitions: bool,
}

impl KvSetup {
    /// Five servers without snapshots in a reliable network, one client with its own key, and no
    /// faults.
    pub const BASIC: Self = Self {
        servers: 5,
        net: Net::Reliable,
        snapshot_above: None,
        clients: 1,
        keys: Keys::Own,
        crashes: false,
        partitions: false,
    };

    /// Like [`KvSetup::BASIC`], with three servers.
    pub const THREE: Self = Self { servers: 3, ..Self::BASIC };
}

pub type KvCluster = ClusterOf<dyn KvServer, Kv>;

pub struct Kv {
    pub(super) submission: KvSubmission,
    pub(super) history: Mutex<History>,
    pub(super) client_count: AtomicUsize,
    pub(super) client_latency: Option<Delay>,
    snapshot_above: Option<usize>,
}

impl KvCluster {
    /// Makes a cluster, starts all servers, and connects them.
    pub(in crate::cluster) fn new(
        submission: KvSubmission,
        referee: Arc<Referee>,
        setup: KvSetup,
    ) -> Self {
        let is_modelled = clock() == Some(Clock::Virtual) && setup.net == Net::Reliable;
        let client_latency = is_modelled.then(|| {
            let times =
                setup.clients * setup.snapshot_above.map_or(SLOWER_WITHOUT_SNAPSHOTS, |_| 1);
            Delay::uniform(LATENCY_MIN * times, LATENCY_MAX * times)
        });
        let kv = Kv {
            submission,
            history: Mutex::default(),
            client_count: AtomicUsize::new(0),
            client_latency,
            snapshot_above: setup.snapshot_above,
        };
        let latency = Delay::uniform(LATENCY_MIN, LATENCY_MAX);
        let (servers, net) = (setup.servers, setup.net);
        // The harness cannot see when the service makes a snapshot.
        let cluster = Self::of(kv, servers, net, latency, SnapshotSource::Submission, referee);
        cluster.all().for_each(|server| cluster.start_server(server));
        cluster.connect_all();
        cluster
    }

    pub fn history(&self) -> History {
        self.shared.kind.history.lock().clone()
    }

    /// Starts `server` with the state that it last saved. If it still runs, it crashes first.
    /// Clients can reach it, but it is not connected to other servers.
    pub fn start_server(&self, server: usize) {
        let Kv { submission, snapshot_above, .. } = &self.shared.kind;
        let (make_server, snapshot_above) = (submission.make_server, *snapshot_above);
        self.begin_incarnation(server, |_, _| {
            move |peers, persister| {
                let made = make_server(peers, server, persister, snapshot_above);
                let services = made.services();
                (made, services, Box::new(|| {}))
            }
        });
    }

    pub fn connect_all(&self) {
        self.divide(&[&self.everyone()]);
    }

    /// Connects the servers of each side only with each other. The connections of clients do not
    /// change.
    pub fn divide(&self, sides: &[&[usize]]) {
        for (number, side) in sides.iter().enumerate() {
            sides[..number].iter().for_each(|other| self.link(side, other, false));
            self.link(side, side, true);
            let majority = self.len() < 2 * side.len();
            let standing = if majority { Standing::Connected } else { Standing::CutOff };
            for server in *side {
                self.referee().update(*server, |status| {
                    if status.standing != Standing::Crashed {
                        status.standing = standing;
                    }
                });
            }
        }
    }

    pub fn state(&self, server: usize) -> Option<State> {
        self.ask_state(server, |server| server.state())
    }

    /// Waits up to five seconds for a leader among these servers. If several claim to lead, returns
    /// the one with the highest term.
    pub fn leader_among(&self, among: &[usize]) -> usize {
        self.leader_within(ELECTION_LIMIT, among)
    }

    /// The same with another limit, for elections that not every server can win.
    pub fn leader_within(&self, limit: Duration, among: &[usize]) -> usize {
        self.wait_for(limit, 20, || self.leader_now(among)).unwrap_or_else(|| {
            self.fail_after(
                limit,
                Breach::NO_LEADER,
                format!("a leader among {} in under {}", servers(among), seconds(limit)),
                "none of them claims to lead",
            )
        })
    }

    /// The server with the highest term among those of `among` that claim to lead.
    pub fn leader_now(&self, among: &[usize]) -> Option<usize> {
        latest_leader(among, |server| self.state(server))
    }

    /// Asks all servers for their state. So a report can show it, and two leaders of one term are
    /// found.
    pub fn look_at_all(&self) {
        for server in self.all() {
            self.state(server);
        }
    }
}
