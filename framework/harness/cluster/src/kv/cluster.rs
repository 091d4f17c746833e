//! Makes a cluster of key/value servers, and controls it.

use std::sync::Arc;

use lab_messages::Label;
use lab_rules::SnapshotSource;
use labapi::{KvServer, Persister, State};
use labrpc::ClientEnd;
use labrpc_host::Delay;
use labrt::time::Duration;
use labrt_host::{Clock, clock};

use crate::capability::Capability;
use crate::core::group::{Group, GroupKind};
use crate::core::lab::{Lab, Net};
use crate::submission::KvSubmission;

/// The delay of a message between servers under the virtual clock.
const LATENCY_MIN: Duration = Duration::from_micros(500);
const LATENCY_MAX: Duration = Duration::from_millis(2);

/// How many times slower the messages of clients are if the servers make no snapshots. That keeps the
/// number of operations close to that of the classic battery, where such a server saves a growing log.
const SLOWER_WITHOUT_SNAPSHOTS: u32 = 4;

/// The key that a client of [`KvSetup::run`] works on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Keys {
    /// The client has a key of its own, so it knows the expected value.
    Own,
    /// A random key. There are as many keys as clients.
    Random,
}

/// The options of a cluster, and the faults in [`KvSetup::run`].
#[derive(Clone, Copy, Debug)]
pub struct KvSetup {
    /// The number of servers.
    pub servers: usize,
    /// The network.
    pub net: Net,
    /// A service makes a snapshot if its saved Raft state is larger than this, in bytes.
    pub snapshot_above: Option<usize>,
    /// The number of clients that work at the same time.
    pub clients: u32,
    /// The keys that the clients work on.
    pub keys: Keys,
    /// Whether all servers crash after each iteration.
    pub crashes: bool,
    /// Whether the servers are divided into two random sides every second.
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

/// A group of key/value servers.
pub type KvCluster = Group<Kv>;

/// The kind of a [`KvCluster`].
pub struct Kv {
    pub(super) submission: KvSubmission,
    pub(super) client_latency: Option<Delay>,
    client_pause: Duration,
    make_server: Arc<MakeServer>,
    snapshot_above: Option<usize>,
}

/// The constructor of a server, with the parameters of [`KvServer::make`].
type MakeServer =
    dyn Fn(Vec<ClientEnd>, usize, Arc<Persister>, Option<usize>) -> Arc<dyn KvServer> + Send + Sync;

impl GroupKind for Kv {
    type Server = dyn KvServer;

    fn start(group: &KvCluster, server: usize) {
        let Kv { make_server, snapshot_above, .. } = &group.shared.kind;
        let make_server = make_server.clone();
        let snapshot_above = *snapshot_above;
        group.begin_incarnation(server, |_, _| {
            move |peers, persister| {
                let made = make_server(peers, server, persister, snapshot_above);
                let services = made.services();
                (made, services, Box::new(|| {}))
            }
        });
    }

    fn state(server: &dyn KvServer) -> State {
        server.state()
    }

    fn kill(server: &dyn KvServer) {
        server.kill();
    }
}

impl KvCluster {
    /// The longest pause of a client before an operation. In the classic battery, the clients share one
    /// machine, so on average each waits here for one round trip of every other. The wait is outside
    /// the clerk, because slower messages would make a short timeout of a correct clerk expire.
    #[doc(hidden)]
    pub fn client_pause(&self) -> Duration {
        self.shared.kind.client_pause
    }
}

impl Lab {
    /// Makes a group of key/value servers, starts them, and connects them.
    pub fn kv_cluster(&self, setup: KvSetup) -> KvCluster {
        self.kv_cluster_from(setup, Arc::new(self.submitted_kv().make_server))
    }

    fn submitted_kv(&self) -> KvSubmission {
        self.submission.kv.unwrap_or_else(|| {
            labrt_host::fail(
                "this battery was built without a key/value service\n\
                 `Submission::with_kv` in tests/tests/battery.rs binds one",
            )
        })
    }

    /// Like [`kv_cluster`](Self::kv_cluster), with the servers that `make_server` returns.
    #[doc(hidden)]
    pub fn kv_cluster_from(&self, setup: KvSetup, make_server: Arc<MakeServer>) -> KvCluster {
        self.set_network(setup.net, Delay::uniform(LATENCY_MIN, LATENCY_MAX));
        self.add_kv_group(None, setup, make_server)
    }

    /// Like [`kv_cluster_from`](Self::kv_cluster_from), for one of several groups. The network stays as it is.
    #[doc(hidden)]
    pub fn add_kv_group(
        &self,
        label: Option<Label>,
        mut setup: KvSetup,
        make_server: Arc<MakeServer>,
    ) -> KvCluster {
        if !self.supports(Capability::Snapshots) {
            setup.snapshot_above = None;
        }
        let submission = self.submitted_kv();
        let is_modelled = clock() == Some(Clock::Virtual) && setup.net == Net::Reliable;
        let KvSetup { snapshot_above, clients, .. } = setup;
        let times = snapshot_above.map_or(SLOWER_WITHOUT_SNAPSHOTS, |_| 1);
        let min = LATENCY_MIN * times;
        let max = LATENCY_MAX * times;
        let client_latency = is_modelled.then(|| Delay::uniform(min, max));
        let other_clients = if is_modelled { clients.saturating_sub(1) } else { 0 };
        let client_pause = 2 * other_clients * (min + max);
        let kv = Kv { submission, client_latency, client_pause, make_server, snapshot_above };
        // The harness cannot see when the service makes a snapshot.
        let cluster = self.add_group(kv, label, setup.servers, SnapshotSource::Submission);
        cluster.all().for_each(|server| cluster.start_server(server));
        cluster.connect_all();
        cluster
    }
}
