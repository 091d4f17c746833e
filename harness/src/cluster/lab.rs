//! The beginning and the end of a scenario: the cluster, the time limit, the figures.

use std::sync::{Arc, OnceLock};

use lab_record::Figures;
use labrt::thread;
use labrt::time::Duration;

use super::kv::{KvCluster, KvSetup};
use super::net::{ClusterOf, Net};
use super::overload;
use super::rafts::{Cluster, Interval};
use super::referee::Referee;
use super::submission::Submission;
use crate::rules::{Breach, Violation, seconds};

/// The time limit of a test. The time begins just before the cluster is made.
///
/// The classic battery compares the time only at the end of a test. This one ends the test at the
/// limit, so a server that never answers is a failure and not a hang.
const TEST_LIMIT: Duration = Duration::from_secs(120);
/// How often the harness looks for calls and operations that hang, so that such a test ends early.
const LOOKS: u32 = 6;

pub struct Lab {
    submission: Submission,
    referee: Arc<Referee>,
    /// The cluster, and its figures when it had started.
    started: Arc<OnceLock<(AnyCluster, Figures)>>,
}

/// A cluster of either kind.
enum AnyCluster {
    Rafts(Cluster),
    Kv(KvCluster),
}

impl Lab {
    pub(crate) fn new(submission: Submission, referee: Arc<Referee>) -> Self {
        Self { submission, referee, started: Arc::default() }
    }

    pub(crate) fn referee(&self) -> &Referee {
        &self.referee
    }

    /// A cluster without snapshots. All servers are connected.
    pub fn cluster(&self, servers: usize, net: Net) -> Cluster {
        self.cluster_with(servers, net, None)
    }

    /// A cluster with a snapshot every ten entries. All servers are connected.
    pub fn snapshotting_cluster(&self, servers: usize, net: Net) -> Cluster {
        self.cluster_with(servers, net, Some(Interval { entries: 10, only: None }))
    }

    pub fn cluster_with(&self, servers: usize, net: Net, snapshots: Option<Interval>) -> Cluster {
        self.begin(AnyCluster::Rafts, |referee| {
            Cluster::new(self.submission, referee, servers, net, snapshots)
        })
    }

    pub fn kv_cluster(&self, setup: KvSetup) -> KvCluster {
        let Some(submission) = self.submission.kv else {
            labrt_host::fail(
                "this battery was built without a key/value service\n\
                 `Submission::with_kv` in tests/tests/battery.rs binds one",
            )
        };
        self.begin(AnyCluster::Kv, |referee| KvCluster::new(submission, referee, setup))
    }

    /// Starts the time limit, and measures from now on how much time other processes take.
    fn begin<S: ?Sized + Send + Sync + 'static, K>(
        &self,
        kind: fn(ClusterOf<S, K>) -> AnyCluster,
        make: impl FnOnce(Arc<Referee>) -> ClusterOf<S, K>,
    ) -> ClusterOf<S, K> {
        overload::watch(self.referee.overload.clone());
        let (referee, started) = (self.referee.clone(), self.started.clone());
        thread::spawn(move || {
            for _ in 0..LOOKS {
                thread::sleep(TEST_LIMIT / LOOKS);
                // No call to a server and no operation of a client may hang.
                let Some((cluster, _)) = started.get() else { continue };
                match cluster {
                    AnyCluster::Rafts(cluster) => cluster.check_all_answer(),
                    AnyCluster::Kv(cluster) => {
                        cluster.check_all_answer();
                        cluster.check_none_hangs();
                    }
                }
            }
            let too_long = Violation::new(
                Breach::TEST_TOO_LONG,
                format!("the test to be over in under {}", seconds(TEST_LIMIT)),
                "it is still going on",
            );
            referee.fail(too_long.within(TEST_LIMIT));
        });
        let cluster = make(self.referee.clone());
        self.started.get_or_init(|| (kind(cluster.clone()), cluster.cost(0)));
        cluster
    }

    /// Ends the scenario: stops the cluster and takes the figures.
    pub(crate) fn end(&self) {
        let Some((cluster, before)) = self.started.get() else { return };
        let after = match cluster {
            AnyCluster::Rafts(cluster) => {
                let cost = cluster.cost(cluster.applied().max_index());
                cluster.kill_all();
                cost
            }
            AnyCluster::Kv(cluster) => {
                let history = cluster.history();
                let over = history.operations().iter().filter(|it| it.returned.is_some());
                let cost = cluster.cost(over.count() as u64);
                cluster.check_linearizable();
                cluster.end_with(|server| server.kill());
                cost
            }
        };
        // The test can still fail up to here.
        self.referee.note(|notes| {
            notes.figures = Figures {
                time: after.time - before.time,
                rpc_count: after.rpc_count - before.rpc_count,
                byte_count: after.byte_count - before.byte_count,
                ..after
            };
        });
    }
}
