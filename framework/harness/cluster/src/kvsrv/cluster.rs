//! Starts the single server of lab 1, and checks the history of its clients at the end.

use std::collections::BTreeMap;
use std::sync::Arc;

use lab_rules::{Breach, SnapshotSource, v_versions};
use labapi::{State, VersionedServer, VersionedStore};
use labrpc::ClientEnd;
use labrpc_host::Delay;
use labrt::thread;
use labrt::time::Duration;
use parking_lot::Mutex;

use super::fake_store::FakeStore;
use crate::core::group::{Group, GroupKind};
use crate::core::lab::{Lab, Net};
use crate::submission::KvSrvSubmission;
use crate::versions::client_log::ClientLog;

/// The delay of a message under the virtual clock.
const LATENCY_MIN: Duration = Duration::from_micros(500);
const LATENCY_MAX: Duration = Duration::from_millis(2);

/// The end through which the test repeats requests.
pub(crate) const REPEATING_END: &str = "the network";

/// A key/value server with versions. It is a group of one, and its number is 0.
pub type SingleServer = Group<KvSrv>;

/// The kind of a [`SingleServer`].
pub struct KvSrv {
    pub(crate) code: KvSrvSubmission,
    /// The fake store that replaces the submission's server and clerk in the tests of a lock.
    fake: Option<FakeStore>,
    pub(crate) log: Mutex<ClientLog>,
    /// The current call of each client.
    pub(crate) waits: Mutex<BTreeMap<usize, Wait>>,
}

/// A call that has not returned.
#[derive(Clone)]
pub(crate) struct Wait {
    pub(crate) since: Duration,
    pub(crate) what: String,
    /// The violation if it never returns.
    pub(crate) breach: Breach,
}

impl KvSrv {
    /// The clerk of the client that has this `end` to the server.
    pub(crate) fn make_clerk(&self, end: ClientEnd) -> Box<dyn VersionedStore> {
        match &self.fake {
            Some(fake) => fake.handle(end),
            None => (self.code.make_clerk)(end),
        }
    }
}

impl GroupKind for KvSrv {
    type Server = dyn VersionedServer;

    const HAS_RAFT: bool = false;

    fn start(group: &SingleServer, server: usize) {
        let KvSrv { code, fake, .. } = &group.shared.kind;
        let make_server = code.make_server;
        let fake = fake.clone();
        group.begin_incarnation(server, |_, _| {
            move |_, _| {
                let made = fake.map_or_else(make_server, |fake| Arc::new(fake));
                let services = made.services();
                (made, services, Box::new(|| {}))
            }
        });
    }

    fn applied_count(&self) -> u64 {
        self.log.lock().answered_count
    }

    fn check_at_end(group: &SingleServer) {
        let operations = group.shared.kind.log.lock().history.operations.clone();
        if let Err(failure) = v_versions::check_linearizable(&operations) {
            let (violation, evidence) = *failure;
            group.referee().with_findings(|findings| findings.evidence = Some(evidence));
            group.fail_with(violation);
        }
        group.check(v_versions::check_successes_reported(&operations));
    }

    fn state(_: &dyn VersionedServer) -> State {
        State { term: 0, is_leader: false }
    }

    fn kill(_: &dyn VersionedServer) {}
}

impl Lab {
    /// If the submission must return `Maybe` after lost replies, checks that some put has.
    pub fn check_some_maybe(&self, server: &SingleServer) {
        if self.submission.owes_maybe {
            let operations = server.shared.kind.log.lock().history.operations.clone();
            server.check(v_versions::check_some_maybe(&operations));
        }
    }

    /// Starts the submission's server of lab 1. Its clients have the submission's clerk.
    pub fn kvsrv(&self, net: Net) -> SingleServer {
        self.single_server(None, net)
    }

    fn submitted_kvsrv(&self) -> KvSrvSubmission {
        self.submission.kvsrv.unwrap_or_else(|| {
            labrt_host::fail(
                "this battery was built without the crate of lab 1\n\
                 `Submission::with_kvsrv` in tests/tests/battery.rs binds it",
            )
        })
    }

    pub(crate) fn single_server(&self, fake: Option<FakeStore>, net: Net) -> SingleServer {
        let code = self.submitted_kvsrv();
        self.set_network(net, Delay::uniform(LATENCY_MIN, LATENCY_MAX));
        let kind = KvSrv { code, fake, log: Mutex::default(), waits: Mutex::default() };
        let server = self.add_group(kind, None, 1, SnapshotSource::Submission);
        server.start_server(0);
        server.connect_all();
        server.make_extra_end(REPEATING_END, 0);
        server.record_messages();
        let watched = server.clone();
        thread::spawn(move || watched.watch_waits());
        server
    }
}
