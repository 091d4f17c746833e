//! Randomized tests of `rsm` and `kvraft1`. The seed chooses the cluster, the clients and the faults, which
//! are those of the battery's lab 3.

use std::time::Duration;

use lab_cluster::{Flag, KvCluster, KvSetup, Lab, Pending};
use lab_harness::random::wide::dimensions::SERVERS;
use lab_harness::random::{Features, Plan, Random, check_service_logs, pick};
use lab_rules::counted;
use rand::{RngExt, SeedableRng};

use super::counters::Counters;
use super::store::{Store, keys, update};

const STEPS: usize = 30;
/// No step begins after this time.
const FAULTS_END: Duration = Duration::from_secs(15);
/// The time limit for each operation after all faults have ended.
const AFTER_HEALING: Duration = Duration::from_secs(15);
const HEALED: &str = "all faults have ended";

/// Goal: under any fault, each `OK` has its own result, and all servers execute the same operations.
pub(super) fn rsm_faults(lab: &Lab) {
    run_counters(lab, &Trial::draw(lab, &[None]));
}

/// Goal: the same while the servers make snapshots.
pub(super) fn rsm_faults_with_snapshots(lab: &Lab) {
    run_counters(lab, &Trial::draw(lab, SNAPSHOT_SIZES));
}

/// Goal: no fault lets a client get a wrong answer, and all operations end when the faults do.
pub(super) fn faults(lab: &Lab) {
    run_store(lab, &Trial::draw(lab, &[None]));
}

/// Goal: the same while the servers make snapshots.
pub(super) fn faults_with_snapshots(lab: &Lab) {
    run_store(lab, &Trial::draw(lab, SNAPSHOT_SIZES));
}

const SNAPSHOT_SIZES: &[Option<usize>] = &[Some(100), Some(300), Some(1000)];

struct Trial {
    setup: KvSetup,
    plan: Plan,
    /// The longest pause of each client between two operations.
    pauses_ms: Vec<u64>,
    key_count: usize,
    restarts_at_end: bool,
}

impl Trial {
    fn draw(lab: &Lab, snapshot_sizes: &[Option<usize>]) -> Self {
        let random = &mut Random::seed_from_u64(lab.random(0..u64::MAX));
        let servers = pick(random, &[3, 3, 3, 3, 3, 3, 4, 5, 5]);
        let snapshot_above = pick(random, snapshot_sizes);
        let features = Features { snapshots: snapshot_above.is_some(), clients: true };
        let client_count = random.random_range(1..=5);
        let trial = Self {
            setup: KvSetup { servers, snapshot_above, ..KvSetup::BASIC },
            plan: Plan::draw(random, features, STEPS),
            pauses_ms: (0..client_count).map(|_| pick(random, &[200, 400, 400, 1500])).collect(),
            key_count: pick(random, &[1, 1, 3]),
            restarts_at_end: random.random_bool(0.5),
        };
        let above =
            snapshot_above.map_or(String::new(), |it| format!(", snapshots above {it} bytes,"));
        let clients = counted(client_count, "client", "clients");
        lab.note_parameter(&SERVERS, servers as u64);
        lab.describe_setup(format!("this run has {servers} servers{above} and {clients}"));
        trial
    }

    /// Injects the faults while `clients` work, and waits for their last operations.
    fn disturb<T: Send + 'static>(
        &self,
        cluster: &KvCluster,
        clients: Vec<Pending<T>>,
        stop: &Flag,
    ) {
        self.plan.inject(cluster, &Vec::from_iter(clients.iter().map(|it| it.client)), FAULTS_END);
        stop.set();
        clients.into_iter().for_each(|client| drop(client.finish(AFTER_HEALING, HEALED)));
        if self.restarts_at_end && cluster.allows_restarts() && cluster.begin_step().is_none() {
            cluster.describe_step("all faults have ended; then all servers restart");
            cluster.restart_servers(&cluster.everyone());
        }
    }

    fn check_logs(&self, cluster: &KvCluster) {
        if let Some(above) = self.setup.snapshot_above {
            check_service_logs(cluster, &running(cluster), above, AFTER_HEALING);
        }
    }
}

/// A crash that a fault has scheduled may come after all others have ended.
fn running(cluster: &KvCluster) -> Vec<usize> {
    cluster.all().filter(|server| cluster.is_running(*server)).collect()
}

fn run_counters(lab: &Lab, trial: &Trial) {
    let counters = Counters::start(lab, trial.setup);
    let stop = Flag::default();
    let begin = |&pause_ms: &u64| {
        let cluster = KvCluster::clone(&counters);
        let stop = stop.clone();
        counters.begin("an operation", move |client| {
            while !stop.is_set() {
                // A single call at any server also reaches the leaders that were replaced.
                if cluster.chance(400) {
                    client.submit(cluster.random(cluster.all()));
                } else {
                    client.increment(&cluster.everyone());
                }
                cluster.sleep_ms(cluster.random(0..pause_ms));
            }
        })
    };
    trial.disturb(&counters, trial.pauses_ms.iter().map(begin).collect(), &stop);

    counters.begin_increments(&counters.everyone(), 1).finish(AFTER_HEALING, HEALED);
    counters.check_caught_up(&running(&counters));
    trial.check_logs(&counters);
}

fn run_store(lab: &Lab, trial: &Trial) {
    Store::run(lab, trial.setup, |store| {
        let keys = keys(trial.key_count);
        let stop = Flag::default();
        let begin = |&pause_ms: &u64| store.begin_updates(&keys, pause_ms, &stop);
        trial.disturb(store, trial.pauses_ms.iter().map(begin).collect(), &stop);
        store.check_history();

        let all = keys.clone();
        store.serve(&store.everyone(), move |client| {
            (0..).zip(all).for_each(|(count, key)| update(client, &key, count));
        });
        trial.check_logs(store);
        if running(store) == store.everyone() && store.begin_step().is_none() {
            store.describe_step("all faults have ended; then each server must show that it works");
            store.read_each_replica(&keys);
        }
    });
}
