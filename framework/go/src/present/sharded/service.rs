//! The store, the groups and the clients of a sharded service.

use std::collections::BTreeMap;
use std::ops::Deref;
use std::sync::Arc;
use std::time::Duration;

use lab_cluster::{Clients, Flag, KvCluster, KvSetup, Lab, Net, Pending, VersionedClient};
use lab_history::versions::Operation;
use lab_messages::Label;
use lab_rules::Violation;
use labapi::{GroupId, KvServer, Persister};
use labrpc::ClientEnd;
use labrpc_host::{Delay, Hold, Message};
use labrt_host::Machine;
use parking_lot::Mutex;

use super::clerk::Clerk;
use super::configs::{Configs, Query};
use super::explanations::Explained;
use super::links::{Links, Roster, STORE};
use super::notes::{Notes, Role};
use crate::adapter::{Program, Server, ShardConfig};
use crate::present::history;
use crate::present::store::update_until;

/// The number of servers in each group.
pub(super) const GROUP_SIZE: usize = 3;
/// The time limit for each call of a clerk or a controller that no fault hinders. It is enough for several
/// elections, or for a lease to run out.
pub(super) const LIMIT: Duration = Duration::from_secs(30);
const NO_FAULT: &str = "no fault hinders it";

#[derive(Clone, Copy)]
pub(super) struct Setup {
    pub(super) net: Net,
    /// The shortest time that a message takes. The longest is four times that.
    pub(super) latency: Duration,
    /// The groups' `maxraftstate`.
    pub(super) snapshot_above: Option<usize>,
}

impl Setup {
    pub(super) const RELIABLE: Self =
        Self { net: Net::Reliable, latency: Duration::from_micros(500), snapshot_above: None };
    pub(super) const UNRELIABLE: Self = Self { net: Net::Unreliable, ..Self::RELIABLE };

    pub(super) const fn with_snapshots(self, above: usize) -> Self {
        Self { snapshot_above: Some(above), ..self }
    }
}

/// A sharded service. Clones are the same service.
#[derive(Clone)]
pub(super) struct Service {
    lab: Lab,
    snapshot_above: Option<usize>,
    groups: Arc<Mutex<BTreeMap<GroupId, KvCluster>>>,
    configs: Arc<Mutex<Configs>>,
    pub(super) roster: Roster,
    pub(super) clients: Clients,
    pub(super) notes: Notes,
}

impl Deref for Service {
    type Target = Lab;

    fn deref(&self) -> &Lab {
        &self.lab
    }
}

/// Makes a server of a store on `kvraft1`.
fn make_replica(
    peers: Vec<ClientEnd>,
    me: usize,
    persister: Arc<Persister>,
    snapshot_above: Option<usize>,
) -> Arc<dyn KvServer> {
    Arc::new(<Server as KvServer>::make(peers, me, persister, snapshot_above))
}

impl Service {
    /// Starts the store.
    pub(super) fn start(lab: &Lab, setup: Setup) -> Self {
        lab.set_network(setup.net, Delay::uniform(setup.latency, 4 * setup.latency));
        let roster = Roster::default();
        match Program::get().spec.description.store_replicas {
            0 => roster.add(STORE, &lab.add_store()),
            servers => {
                let setup = KvSetup { servers, ..KvSetup::BASIC };
                roster.add(
                    STORE,
                    &lab.add_kv_group(Some(Label::Store), setup, Arc::new(make_replica)),
                );
            }
        }
        let servers = roster.clone();
        let is_of_group = move |name: &str| servers.group_of(name).is_some_and(|id| id != STORE);
        let service = Self {
            lab: lab.clone(),
            snapshot_above: setup.snapshot_above,
            groups: Arc::default(),
            configs: Arc::default(),
            clients: Clients::for_groups(lab, is_of_group),
            notes: Notes::attach(lab, roster.clone()),
            roster,
        };
        let watched = service.clone();
        service.clients.limit_waits(LIMIT, move |hangs| watched.fail_for_wait(hangs));
        service
    }

    /// Starts a new group, and returns its ID. The first one is 1. Only one thread may add groups at a time.
    pub(super) fn add_group(&self) -> GroupId {
        let id = self.groups.lock().len() as GroupId + 1;
        let notes = self.notes.clone();
        let network = self.network().clone();
        let roster = self.roster.clone();
        let group = self.add_kv_group(
            Some(Label::Shards(id)),
            KvSetup { servers: GROUP_SIZE, snapshot_above: self.snapshot_above, ..KvSetup::BASIC },
            Arc::new(move |peers, me, persister, above| {
                notes.add_start(id, me);
                let notes = notes.clone();
                let on_restore = move |place| notes.add_restore(id, me, place);
                let machine = Machine::current().expect("a server is made on its machine");
                let links = Links::new(&network, &machine, &roster);
                Arc::new(Server::shardgrp(peers, me, persister, above, id, links, on_restore))
            }),
        );
        self.roster.add(id, &group);
        self.groups.lock().insert(id, group);
        id
    }

    pub(super) fn group(&self, id: GroupId) -> KvCluster {
        self.groups.lock()[&id].clone()
    }

    /// Describes what the scenario does now, in the picture and in the path of a shard.
    pub(super) fn tell(&self, text: impl Into<String>) {
        self.tell_shards(&self.notes.shards, text.into());
    }

    pub(super) fn crash(&self, id: GroupId) {
        self.tell(format!("group {id} crashes"));
        let group = self.group(id);
        group.all().for_each(|server| group.crash(server));
    }

    /// Starts all servers of a group with their saved state. Those that still run crash first.
    pub(super) fn restart(&self, id: GroupId) {
        self.tell(format!("group {id} restarts"));
        let group = self.group(id);
        group.restart_servers(&group.everyone());
    }

    /// Adds a client with the links to all servers. Its messages are noted if it has a `role`.
    pub(super) fn add_linked_client(&self, role: Option<Role>) -> ((usize, Machine), Arc<Links>) {
        let (number, machine) = self.add_client();
        if let Some(role) = role {
            self.notes.add_client(number, machine.id(), role);
        }
        let links = Links::new(self.network(), &machine, &self.roster);
        ((number, machine), links)
    }

    pub(super) fn client(&self) -> VersionedClient {
        let ((client, machine), links) = self.add_linked_client(Some(Role::Clerk));
        let service = self.clone();
        self.clients
            .versioned((client, machine), move || Box::new(Clerk::new(service, client, links)))
    }

    /// Lets `client` do `work` while the scenario goes on. Only `finish` limits its time.
    pub(super) fn begin(
        &self,
        client: VersionedClient,
        work: impl FnOnce(&mut VersionedClient) + Send + 'static,
    ) -> Pending<VersionedClient> {
        let clients = self.clients.clone();
        client.begin("an operation", move |it| clients.without_limit(it.number(), || work(it)))
    }

    /// Starts a client that updates random `keys` until `stop` is set, with pauses of up to `pause_ms`.
    pub(super) fn begin_updates(
        &self,
        keys: &[String],
        pause_ms: u64,
        stop: &Flag,
    ) -> Pending<VersionedClient> {
        let lab = self.lab.clone();
        let keys = keys.to_vec();
        let stop = stop.clone();
        self.begin(self.client(), move |client| update_until(&lab, client, &keys, pause_ms, &stop))
    }

    /// Waits for the operations of these clients, and checks their answers.
    pub(super) fn finish(&self, clients: impl IntoIterator<Item = Pending<VersionedClient>>) {
        clients.into_iter().for_each(|client| self.join(&client));
        self.check_history();
    }

    /// Waits for the work of a clerk or a controller, which no fault hinders any more.
    pub(super) fn join<T: Send + 'static>(&self, work: &Pending<T>) {
        if let Err(hangs) = work.wait(LIMIT, NO_FAULT) {
            self.fail_for_wait(*hangs);
        }
    }

    /// Fails the test if the current call of `work` has already taken longer than `limit`.
    pub(super) fn check_in_time(&self, work: &Pending<()>, limit: Duration) {
        if let Some(hangs) = work.lateness(limit, NO_FAULT) {
            self.fail_for_wait(hangs);
        }
    }

    /// Holds the messages of the calls of `client` for which `is_held` is true. It gets the called group.
    #[must_use = "dropping the hold ends it"]
    pub(super) fn hold(
        &self,
        client: usize,
        is_held: impl Fn(GroupId, &Message<'_>) -> bool + Send + Sync + 'static,
    ) -> Hold {
        let caller = format!("client {client}");
        let roster = self.roster.clone();
        self.network().hold(move |message| {
            message.caller() == caller
                && roster.group_of(message.called()).is_some_and(|id| is_held(id, message))
        })
    }

    pub(super) fn check_history(&self) {
        let operations = self.clients.operations();
        let Err(failure) = history::check(&operations) else { return };
        let (violation, evidence) = *failure;
        let blocked = evidence.as_ref().and_then(|it| history::blocked(&operations, it));
        let explained =
            blocked.and_then(|it| self.notes.record().explain_history(&violation, &operations, it));
        self.referee().with_findings(|findings| findings.evidence = evidence);
        self.fail_with(violation, explained);
    }

    fn fail_for_wait(&self, hangs: Violation) -> ! {
        let operations = self.clients.operations();
        let is_waiting =
            |it: &&Operation| it.returned.is_none() && Some(it.client) == hangs.waiting_client();
        let explained = match operations.iter().find(is_waiting) {
            Some(operation) => self.notes.record().explain_wait(&hangs, operation),
            None => self.notes.record().explain_loop(&hangs),
        };
        self.fail_with(hangs, explained)
    }

    pub(super) fn fail_with(&self, violation: Violation, explained: Option<Explained>) -> ! {
        match explained {
            // The store is the first group of the run, to which a violation refers by default.
            Some(Explained { violation, group: STORE }) => self.referee().fail(violation),
            Some(Explained { violation, group }) => self.group(group).fail_with(violation),
            None => self.referee().fail(violation),
        }
    }

    pub(super) fn propose(&self, config: &ShardConfig) {
        self.configs.lock().propose(config.clone());
    }

    pub(super) fn check_query(&self, query: &Query) {
        let result = self.configs.lock().add(query);
        match result {
            Ok(true) => self.notes.add_config(&query.config),
            Ok(false) => {}
            Err(violation) => {
                let steps = self.notes.record().publication(query.config.number);
                self.referee().fail(violation.after_steps(steps));
            }
        }
    }

    /// The latest configuration that a query has returned.
    pub(super) fn config(&self) -> ShardConfig {
        self.configs.lock().latest().cloned().expect("each scenario begins with a query")
    }
}
