//! Makes the servers of a shard controller.

use lab_messages::Label;
use lab_rules::SnapshotSource;
use lab_rules::g_history::ConfigHistory;
use labapi::{CtrlerServer, State};
use labrpc_host::Delay;
use labrt::time::Duration;
use parking_lot::Mutex;

use crate::core::group::{Group, GroupKind};
use crate::core::lab::{Lab, Net};
use crate::submission::CtrlerSubmission;

/// The delay of a message in lab 4, under the virtual clock.
pub(crate) fn latency() -> Delay {
    Delay::uniform(Duration::from_micros(500), Duration::from_millis(2))
}

/// The servers of a shard controller.
pub type CtrlerCluster = Group<Ctrler>;

/// The kind of a [`CtrlerCluster`].
pub struct Ctrler {
    pub(crate) submission: CtrlerSubmission,
    pub(super) history: Mutex<ConfigHistory>,
}

impl GroupKind for Ctrler {
    type Server = dyn CtrlerServer;

    fn start(group: &CtrlerCluster, server: usize) {
        let make_server = group.shared.kind.submission.make_server;
        group.begin_incarnation(server, |_, _| {
            move |peers, persister| {
                let made = make_server(peers, server, persister);
                let services = made.services();
                (made, services, Box::new(|| {}))
            }
        });
    }

    fn state(server: &dyn CtrlerServer) -> State {
        server.state()
    }

    fn kill(server: &dyn CtrlerServer) {
        server.kill();
    }

    fn applied_count(&self) -> u64 {
        self.history.lock().request_count() as u64
    }
}

impl Lab {
    /// Makes the servers of a controller, starts them, and connects them. A scenario ends with
    /// [`CtrlerCluster::check_configs`].
    pub fn ctrler_cluster(&self, servers: usize, net: Net) -> CtrlerCluster {
        self.add_ctrler(None, servers, net)
    }

    pub(crate) fn add_ctrler(
        &self,
        label: Option<Label>,
        servers: usize,
        net: Net,
    ) -> CtrlerCluster {
        let Some(submission) = self.submission.ctrler else {
            labrt_host::fail(
                "this battery was built without a shard controller\n\
                 `Submission::with_ctrler` in tests/tests/battery.rs binds one",
            )
        };
        self.set_network(net, latency());
        let ctrler = Ctrler { submission, history: Mutex::default() };
        let cluster = self.add_group(ctrler, label, servers, SnapshotSource::Submission);
        cluster.restart_servers(&cluster.everyone());
        cluster
    }
}
