//! The scenario of most tests in part 3: clients read and write while servers are cut off, crash
//! and restart.

use std::ops::Range;

use lab_rules::k_service::marker;
use labrt::thread::{self, JoinHandle};

use super::client::Client;
use super::cluster::{Keys, KvCluster, KvSetup};
use crate::core::flag::Flag;
use crate::core::lab::Lab;

impl KvSetup {
    /// Runs five seconds of operations with the faults of this setup, and then checks the results.
    pub fn iterate(&self, cluster: &KvCluster, main: &mut Client) {
        let stop = Flag::default();
        let clients = (0..self.clients).map(|me| {
            let keys = self.keys;
            let keys_count = self.clients;
            let stop = stop.clone();
            cluster.spawn_client(move |cluster, client| match keys {
                Keys::Own => work_on_own_key(cluster, client, me, &stop),
                Keys::Random => work_on_random_keys(cluster, client, me, keys_count, &stop),
            })
        });
        let clients: Vec<_> = clients.collect();
        let partitions = self.partitions.then(|| {
            cluster.sleep_ms(1000); // Some operations come before the first partition.
            cluster.partition_until(&stop)
        });

        cluster.sleep_ms(5000);
        stop.set();

        self.end_round(cluster, partitions);

        for (me, client) in clients.into_iter().enumerate() {
            let appended = client.join().expect("a client ends");
            let key = &me.to_string();
            let value = main.get(key);
            if self.keys == Keys::Own {
                main.check_appends(key, &value, me as u32, appended);
            }
        }
        self.check_saved(cluster);
    }

    /// Heals the `partitions`, which must have been told to stop. If this setup has crashes, all
    /// servers then crash, and start again a second later.
    pub fn end_round(&self, cluster: &KvCluster, partitions: Option<JoinHandle<()>>) {
        if let Some(partitions) = partitions {
            partitions.join().expect("partitions end");
            cluster.connect_all();
            cluster.sleep_ms(1000);
        }
        if self.crashes {
            cluster.look_at_all();
            cluster.all().for_each(|server| cluster.crash(server));
            cluster.sleep_ms(1000);
            cluster.all().for_each(|server| cluster.start_server(server));
            cluster.connect_all();
        }
    }

    /// Checks that the saved logs are small, or that there is no snapshot if this setup wants none.
    pub fn check_saved(&self, cluster: &KvCluster) {
        match self.snapshot_above {
            Some(above) => cluster.check_log_bytes(above),
            None => cluster.check_no_snapshot(),
        }
    }

    /// Runs the classic `GenericTest`: three times five seconds of operations. Every append must be
    /// in the value once and in order, and the saved state must stay small. Every test checks at
    /// its end whether the history is linearizable.
    pub fn run(self, lab: &Lab) {
        let cluster = lab.kv_cluster(self);
        let mut main = cluster.client(&cluster.everyone());
        for _ in 0..3 {
            self.iterate(&cluster, &mut main);
        }
    }
}

/// Waits until all clients have ended, and returns their results.
pub fn join_all<T: Send + 'static>(clients: Vec<JoinHandle<T>>) -> Vec<T> {
    clients.into_iter().map(|client| client.join().expect("a client ends")).collect()
}

impl KvCluster {
    /// Runs `work` with a new client, in a new thread.
    pub fn spawn_client<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Self, &mut Client) -> T + Send + 'static,
    ) -> JoinHandle<T> {
        let cluster = self.clone();
        thread::spawn(move || work(&cluster, &mut cluster.client(&cluster.everyone())))
    }

    /// Divides the servers into two random sides, again every 1.0 to 1.2 s, until `stop` is set.
    /// The last partition stays.
    pub fn partition_until(&self, stop: &Flag) -> JoinHandle<()> {
        let cluster = self.clone();
        let stop = stop.clone();
        thread::spawn(move || {
            while !stop.is_set() {
                let (one, other): (Vec<_>, Vec<_>) =
                    cluster.all().partition(|_| cluster.chance(500));
                cluster.divide(&[&one, &other]);
                cluster.sleep_ms(cluster.random(1000..1200));
                cluster.look_at_all();
            }
        })
    }

    /// Lets several clients append `count` values each to the key `k` at the same time.
    pub fn append_at_once(&self, clients: u32, count: u32) -> Vec<JoinHandle<()>> {
        let append = |me| {
            self.spawn_client(move |_, client| {
                (0..count).for_each(|number| client.append("k", &marker(me, number)));
            })
        };
        (0..clients).map(append).collect()
    }
}

impl Client {
    /// Reads the key `k`, and checks that it has the `count` appends of each of these clients.
    pub fn check_all_appends(&mut self, clients: Range<u32>, count: u32) {
        let value = self.get("k");
        clients.for_each(|me| self.check_appends("k", &value, me, count));
    }
}

/// Appends and reads with equal probability. Each read must return everything that the client
/// wrote. Returns the number of writes.
fn work_on_own_key(cluster: &KvCluster, client: &mut Client, me: u32, stop: &Flag) -> u32 {
    let key = me.to_string();
    let mut expected = String::new();
    let mut writes = 0;
    client.put(&key, "");
    while !stop.is_set() {
        if cluster.chance(500) {
            let value = marker(me, writes);
            client.append(&key, &value);
            expected.push_str(&value);
            writes += 1;
        } else {
            client.check_value(&key, &expected);
        }
    }
    writes
}

/// Works on random keys: 50 % appends, 5 % puts and 45 % gets. Returns the number of writes.
fn work_on_random_keys(
    cluster: &KvCluster,
    client: &mut Client,
    me: u32,
    keys: u32,
    stop: &Flag,
) -> u32 {
    let mut writes = 0;
    while !stop.is_set() {
        let key = cluster.random(0..keys).to_string();
        let value = marker(me, writes);
        if cluster.chance(500) {
            client.append(&key, &value);
            writes += 1;
        } else if cluster.chance(100) {
            client.put(&key, &value);
            writes += 1;
        } else {
            client.get(&key);
        }
    }
    writes
}
