//! Starts the single server of lab 1, and checks the history of its clients at the end.

use std::sync::Arc;

use lab_messages::Label;
use lab_rules::{SnapshotSource, v_versions};
use labapi::{State, VersionedServer, VersionedStore};
use labrpc::ClientEnd;
use labrpc_host::Delay;
use labrt::time::Duration;
use labrt_host::Machine;

use super::fake_store::FakeStore;
use crate::core::group::{Group, GroupKind};
use crate::core::lab::{Lab, Net};
use crate::submission::KvSrvSubmission;
use crate::versions::{Clients, VersionedClient};

/// The delay of a message under the virtual clock.
const LATENCY_MIN: Duration = Duration::from_micros(500);
const LATENCY_MAX: Duration = Duration::from_millis(2);

/// The end through which the test repeats requests.
pub(super) const REPEATING_END: &str = "the network";

/// A key/value server with versions. It is a group of one, and its number is 0.
pub type SingleServer = Group<KvSrv>;

/// The kind of a [`SingleServer`].
pub struct KvSrv {
    pub(super) code: KvSrvSubmission,
    /// The fake store that replaces the submission's server and clerk in the tests of a lock.
    fake: Option<FakeStore>,
    pub(super) clients: Clients,
}

impl KvSrv {
    /// The clerk of the client that has this `end` to the server.
    pub(super) fn make_clerk(&self, end: ClientEnd) -> Box<dyn VersionedStore> {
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
        self.clients.log.lock().answered_count
    }

    fn check_at_end(group: &SingleServer) {
        let operations = group.shared.kind.clients.operations();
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

impl SingleServer {
    /// Makes a client.
    pub fn client(&self) -> VersionedClient {
        let (client, end) = self.add_client_with_end();
        let server = self.clone();
        self.shared.kind.clients.versioned(client, move || server.shared.kind.make_clerk(end))
    }

    /// Adds a client. Returns its number and its machine, and its end to the server.
    pub(super) fn add_client_with_end(&self) -> ((usize, Machine), ClientEnd) {
        let (number, machine) = self.add_client();
        let name = format!("client {number} -> {}", self.name(0));
        let end = self.network().make_end_on(&machine, &name, self.name(0));
        self.network().enable(&name, true);
        ((number, machine), end)
    }
}

impl Lab {
    /// If the submission must return `Maybe` after lost replies, checks that some put has.
    pub fn check_some_maybe(&self, server: &SingleServer) {
        if self.submission.owes_maybe {
            let operations = server.shared.kind.clients.operations();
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

    pub(super) fn single_server(&self, fake: Option<FakeStore>, net: Net) -> SingleServer {
        self.set_network(net, Delay::uniform(LATENCY_MIN, LATENCY_MAX));
        let server = self.add_single_server(None, fake);
        server.make_extra_end(REPEATING_END, 0);
        server.shared.kind.clients.watch(&server);
        server
    }

    /// Starts the submission's server of lab 1 as the store of a sharded service.
    #[doc(hidden)]
    pub fn add_store(&self) -> SingleServer {
        self.add_single_server(Some(Label::Store), None)
    }

    fn add_single_server(&self, label: Option<Label>, fake: Option<FakeStore>) -> SingleServer {
        let code = self.submitted_kvsrv();
        let kind = KvSrv { code, fake, clients: Clients::for_single_server(self) };
        let server = self.add_group(kind, label, 1, SnapshotSource::Submission);
        server.start_server(0);
        server.connect_all();
        server
    }
}
