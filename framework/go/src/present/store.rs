//! A cluster of `kvraft1` servers, and its clients.

use std::ops::Deref;
use std::time::Duration;

use lab_cluster::{Clients, Flag, KvCluster, KvSetup, Lab, Pending, VersionedClient, World};
use lab_rules::k_service::marker;

use super::history;
use crate::adapter::Client;

/// The time limit for an operation that reaches a majority. It is enough for several elections.
pub(super) const LIMIT: Duration = Duration::from_secs(20);
pub(super) const HAS_MAJORITY: &str = "it reaches a majority";

pub(super) struct Store {
    cluster: KvCluster,
    clients: Clients,
}

impl Deref for Store {
    type Target = KvCluster;

    fn deref(&self) -> &KvCluster {
        &self.cluster
    }
}

impl Store {
    /// Starts the servers, and runs `scenario`. The history of its clients must be linearizable.
    pub(super) fn run(lab: &Lab, setup: KvSetup, scenario: impl FnOnce(&Self)) {
        let cluster = lab.kv_cluster(setup);
        let store = Self { clients: Clients::for_group(&cluster), cluster };
        scenario(&store);
        store.check_history();
    }

    pub(super) fn check_history(&self) {
        if let Err(failure) = history::check(&self.clients.operations()) {
            let (violation, evidence) = *failure;
            self.referee().with_findings(|findings| findings.evidence = evidence);
            self.fail_with(violation);
        }
    }

    /// Runs `work`, which has no faults. If the leader stays, no put that takes effect may end as `Maybe`.
    pub(super) fn under_one_leader(&self, work: impl FnOnce()) {
        let leader = self.leader();
        let state = self.state(leader);
        work();
        self.check_history();
        if self.state(leader) == state {
            self.check(history::check_no_doubt(&self.clients.operations()));
        }
    }

    /// Makes a client that can reach these servers.
    pub(super) fn client(&self, to: &[usize]) -> VersionedClient {
        let (client, ends) = self.add_client_with_ends();
        self.connect_client(client.0, to);
        self.clients.versioned(client, move || Box::new(Client::versioned(ends)))
    }

    /// Lets a new client, which reaches these servers, do `work`. Each operation must end in time.
    pub(super) fn serve(
        &self,
        to: &[usize],
        work: impl FnOnce(&mut VersionedClient) + Send + 'static,
    ) {
        self.client(to).begin("an operation", work).finish(LIMIT, HAS_MAJORITY);
    }

    /// Starts a client that runs [`update_until`].
    pub(super) fn begin_updates(
        &self,
        keys: &[String],
        pause_ms: u64,
        stop: &Flag,
    ) -> Pending<VersionedClient> {
        // An update is two operations.
        let pause_ms = pause_ms + 2 * self.client_pause().as_millis() as u64;
        let cluster = self.cluster.clone();
        let keys = keys.to_vec();
        let stop = stop.clone();
        self.client(&self.everyone()).begin("an operation", move |client| {
            update_until(&cluster, client, &keys, pause_ms, &stop);
        })
    }

    /// Makes each server the leader in turn, so that its own copy of the `keys` answers a client.
    pub(super) fn read_each_replica(&self, keys: &[String]) {
        self.lead_in_turn(|majority| {
            let keys = keys.to_vec();
            self.serve(majority, move |client| {
                // A key of its own: a server that has missed one put also refuses the later ones.
                update(client, &format!("turn {}", client.number()), 0);
                keys.iter().for_each(|key| drop(client.get(key)));
            });
        });
    }
}

/// Reads the version of `key`, and puts a value that only this `count` of this client has.
pub(super) fn update(client: &mut VersionedClient, key: &str, count: u32) {
    let version = client.version(key);
    client.put(key, &marker(client.number() as u32, count), version);
}

/// Updates random `keys`, at least once and until `stop` is set, with pauses of up to `pause_ms`.
pub(super) fn update_until(
    world: &World,
    client: &mut VersionedClient,
    keys: &[String],
    pause_ms: u64,
    stop: &Flag,
) {
    for count in 0.. {
        let key = &keys[world.random(0..keys.len())];
        update(client, key, count);
        if stop.is_set() {
            // A later put may replace the value, so only a prompt read shows whether it took effect.
            client.get(key);
            break;
        }
        world.sleep_ms(world.random(0..=pause_ms));
    }
}

pub(super) fn keys(count: usize) -> Vec<String> {
    (0..count).map(|number| format!("k{number}")).collect()
}
