//! Part 3X: many faults at the same time, with few keys, so that clients notice errors.

use std::collections::VecDeque;

use super::*;

/// The key that all clients work on.
const HOT: &str = "hot";

/// Goal: eight clients append to, replace and read one key, while the partitions change every
/// second. The history is linearizable.
pub(crate) fn hot_key(lab: &Lab) {
    const CLIENTS: u32 = 8;
    let cluster =
        lab.kv_cluster(KvSetup { snapshot_above: Some(1000), clients: CLIENTS, ..KvSetup::BASIC });
    let stop = Flag::default();
    let clients = spawn_clients(&cluster, CLIENTS, 1, &stop);
    cluster.sleep_ms(500);
    let partitions = cluster.partition_until(&stop);
    cluster.sleep_ms(10_000);
    stop.set();
    partitions.join().expect("partitions end");
    cluster.connect_all();
    join_all(clients);
}

/// Goal: an old leader does not know that it was replaced. A client reads from it again and again
/// while the others continue. It never gets an old value.
pub(crate) fn stale_leader(lab: &Lab) {
    let cluster = lab.kv_cluster(KvSetup { clients: 2, ..KvSetup::BASIC });
    let mut writer = cluster.client(&cluster.everyone());
    writer.put("k", "0");
    for round in 1..=3_u32 {
        let leader = cluster.leader_among(&cluster.everyone());
        let others: Vec<_> = cluster.all().filter(|server| *server != leader).collect();
        let stop = Flag::default();
        let mut reader = cluster.client(&[leader]);
        let reader_number = reader.number;
        let stopped = stop.clone();
        let reading = thread::spawn(move || {
            while !stopped.is_set() {
                reader.get("k");
            }
        });
        cluster.divide(&[&[leader], &others]);

        cluster.leader_among(&others);
        cluster.connect_client(writer.number, &others);
        writer.put("k", &round.to_string());
        cluster.sleep_ms(1000);

        stop.set();
        cluster.connect_all();
        cluster.connect_client(reader_number, &cluster.everyone());
        cluster.connect_client(writer.number, &cluster.everyone());
        reading.join().expect("a client ends");
        writer.check_value("k", &round.to_string());
    }
}

/// Goal: one or two of five servers are down at any time, over a network that loses messages, with
/// many snapshots. No operation is lost or applied twice.
pub(crate) fn restart_storm(lab: &Lab) {
    const CLIENTS: u32 = 8;
    const CRASHES: u32 = 20;
    let cluster = lab.kv_cluster(KvSetup {
        net: Net::Unreliable,
        snapshot_above: Some(200),
        clients: CLIENTS,
        ..KvSetup::BASIC
    });
    let stop = Flag::default();
    let clients = spawn_clients(&cluster, CLIENTS, 0, &stop);
    let mut down = VecDeque::new();
    for _ in 0..CRASHES {
        // This is long enough for an election, and for operations after it.
        cluster.sleep_ms(cluster.random(500..1500));
        let stay_down = cluster.random(0..2);
        start_first(&cluster, &mut down, stay_down);
        let up: Vec<_> = cluster.all().filter(|server| !down.contains(server)).collect();
        // In half of the cases, the leader crashes. Clients see the state of another server only
        // when it leads.
        let server = match cluster.leader_now(&up) {
            Some(leader) if cluster.chance(500) => leader,
            _ => up[cluster.random(0..up.len())],
        };
        cluster.crash(server);
        down.push_back(server);
    }
    start_first(&cluster, &mut down, 0);
    stop.set();
    let appended = join_all(clients);

    let mut main = cluster.client(&cluster.everyone());
    let value = main.get(HOT);
    for (me, count) in (0..CLIENTS).zip(appended) {
        main.check_appends(HOT, &value, me, count);
    }
}

/// Goal: the service does not deadlock by waiting for its own threads under its lock (L4). The test
/// provokes that in three ways: a follower returns and applies many operations at once, a leader
/// has many waiting handlers, and a leader applies operations whose handlers have given up.
///
/// A wait under a lock alone is no failure here. If a Raft has no locks, its `start` may wait a
/// moment for the thread that owns the state.
pub(crate) fn no_wait_under_lock(lab: &Lab) {
    const CLIENTS: u32 = 8;
    let cluster = lab.kv_cluster(KvSetup {
        net: Net::Unreliable,
        snapshot_above: Some(5000),
        clients: CLIENTS,
        ..KvSetup::THREE
    });
    let stop = Flag::default();
    let clients = spawn_clients(&cluster, CLIENTS, 0, &stop);
    for round in 0..6 {
        cluster.sleep_ms(500);
        let leader = cluster.leader_now(&cluster.everyone()).unwrap_or_default();
        // The follower that returns applies many operations at once, and the leader has waiting
        // handlers.
        let away = (leader + round % 3) % cluster.len();
        let others: Vec<_> = cluster.all().filter(|server| *server != away).collect();
        cluster.divide(&[&others, &[away]]);
        cluster.sleep_ms(1000);
        cluster.connect_all();
    }
    for _ in 0..8 {
        // The leader stays, but commits so late that its handlers have given up, or are about to.
        let leader = cluster.leader_now(&cluster.everyone()).unwrap_or_default();
        let replies =
            cluster.hold(move |message| !message.is_request() && message.caller() == Some(leader));
        cluster.stall(leader, Some(Stalls { one_in: 2, longest: Duration::from_millis(100) }));
        cluster.sleep_ms(cluster.random(500..2500));
        drop(replies);
        cluster.sleep_ms(500);
        cluster.stall(leader, None);
    }
    stop.set();
    join_all(clients);
}

/// Starts the servers that have been down the longest, until only `left` are down.
fn start_first(cluster: &KvCluster, down: &mut VecDeque<usize>, left: usize) {
    while left < down.len() {
        let server = down.pop_front().expect("there are more");
        cluster.start_server(server);
    }
    cluster.connect_all();
}

/// Clients that write and read one key until `stop` is set. Each returns the number of its writes.
///
/// Half of the operations are appends, and `puts` of 100 replace the value. Replacements are rare,
/// and come after a read. Otherwise they would remove appends that no client has read, and the
/// linearizability check would take too long.
fn spawn_clients(cluster: &KvCluster, count: u32, puts: u32, stop: &Flag) -> Vec<JoinHandle<u32>> {
    let client = |me| {
        let stop = stop.clone();
        cluster.spawn_client(move |cluster, client| {
            let mut writes = 0;
            while !stop.is_set() {
                let drawn = cluster.random(0..100);
                if 50 + puts <= drawn {
                    let value = client.get(HOT);
                    client.check_applied_once(&value);
                    continue;
                }
                let written = marker(me, writes);
                if drawn < 50 {
                    client.append(HOT, &written);
                } else {
                    client.get(HOT);
                    client.put(HOT, &written);
                }
                writes += 1;
            }
            writes
        })
    };
    (0..count).map(client).collect()
}
