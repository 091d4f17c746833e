//! The key/value service under extreme parameters.

use std::time::Duration;

use lab_cluster::{Kv, KvCluster, KvSetup, Lab};
use labrt::thread;
use labrt_host::{Clock, clock};
use rand::RngExt;
use rand::seq::IndexedRandom;

use super::clients::Clients;
use super::dimensions::{SERVERS, SIZE};
use super::lasting::{OUTAGE_MAX, fault_time};
use super::limits::{
    check_service_logs, dwell, latency, patience, round_trip, set_latency, snapshot_above,
};
use super::restarts;
use super::steps::{leader_of, say};
use super::subject::{Clerk, Subject, Work};
use super::trial::TrialKind;
use crate::Features;
use crate::draw::{Random, pick};

/// Runs one trial of a key/value service.
pub fn run_service(lab: &Lab) {
    run_service_as(lab, TrialKind::draw(lab));
}

/// Runs one trial of a key/value service, of the given kind.
pub fn run_service_as(lab: &Lab, trial: TrialKind) {
    trial.size(lab, &SIZE);
    let servers = trial.size(lab, &SERVERS) as usize;
    let snapshot_above = snapshot_above(lab);
    let cluster = lab.kv_cluster(KvSetup { servers, snapshot_above, ..KvSetup::BASIC });
    set_latency(lab);
    let served = cluster.clone();
    let clients = Clients::new(lab, move || {
        let client = served.client(&served.everyone());
        if clock() == Some(Clock::Virtual) {
            let name = format!("client {}", client.number);
            served
                .all()
                .for_each(|to| served.set_latency(&name, served.name(to), latency(&served)));
        }
        client
    });
    let mut service = Service { cluster, clients };
    trial.run(lab, &mut service);
    if let Some(random) = &mut restarts::draw(lab, trial) {
        let Service { cluster, mut clients } = service;
        let work = |random: &mut Random| clients.check_progress(patience(lab), random);
        restarts::run(&cluster, random, work, |_| {});
    }
}

struct Service {
    cluster: KvCluster,
    clients: Clients,
}

impl Subject for Service {
    type Kind = Kv;

    fn choose_group(&self, _: &mut Random) -> KvCluster {
        self.cluster.clone()
    }

    fn features(&self) -> Features {
        Features { snapshots: snapshot_above(&self.cluster).is_some(), clients: true }
    }

    fn begin_work(&mut self, random: &mut Random) {
        self.clients.begin_work(random);
    }

    fn end_work(&mut self) {
        self.clients.end_work(patience(&self.cluster));
    }

    fn check_progress(&mut self, cluster: &KvCluster, _: &[usize], random: &mut Random) {
        self.clients.check_progress(patience(cluster), random);
    }

    fn check_batch(&mut self, cluster: &KvCluster, _: &[usize], _: &mut Random) {
        self.clients.check_batch(usize::MAX, patience(cluster));
    }

    fn check_logs(&self, cluster: &KvCluster, connected: &[usize]) {
        check_service_logs(cluster, connected);
    }

    /// Drops all replies to one clerk for a long time, although its write takes effect. Other
    /// writes and a restart may happen before its retry gets a reply.
    fn own_phase(&mut self, cluster: &KvCluster, random: &mut Random) {
        let client = self.clients.take();
        let number = client.number;
        let name = format!("client {}", client.number);
        say(cluster, format!("all replies to {name} are lost"));
        cluster.all().for_each(|server| cluster.network().cut(cluster.name(server), &name));
        let waiting = self.clients.start_append(client, pick(random, &self.clients.shared_keys()));
        thread::sleep(Duration::from_millis(500) + 6 * round_trip(cluster));
        if random.random_bool(0.7) {
            say(cluster, format!("{name} reaches no server"));
            cluster.connect_client(number, &[]);
        }
        if random.random_bool(0.6) {
            self.check_batch(cluster, &cluster.everyone(), random);
        }
        dwell(cluster, fault_time(cluster).min(OUTAGE_MAX));
        self.check_progress(cluster, &cluster.everyone(), random);
        if random.random_bool(0.4) {
            let leader = leader_of(cluster, &cluster.everyone());
            say(cluster, format!("leader {leader} restarts"));
            cluster.restart_servers(&[leader]);
        }
        say(cluster, format!("the links of {name} work again"));
        cluster.network().mend_all();
        cluster.connect_client(number, &cluster.everyone());
        self.clients.finish(vec![waiting], patience(cluster));
    }

    fn start_client(&mut self, clerk: Clerk, work: Work) -> Option<usize> {
        Some(self.clients.start(clerk, work))
    }

    fn busy_count(&mut self) -> usize {
        self.clients.busy_count(patience(&self.cluster))
    }

    fn disturb(&mut self, cluster: &KvCluster, server: usize, random: &mut Random) {
        let Some(client) = self.clients.working_numbers().choose(random).copied() else { return };
        cluster.describe_step(&format!("client {client} reaches only server {server}"));
        for other in cluster.all_but(server) {
            cluster.network().cut(&format!("client {client}"), cluster.name(other));
        }
    }

    fn check_all(&mut self, random: &mut Random) {
        self.clients.check_all(patience(&self.cluster), random);
    }
}
