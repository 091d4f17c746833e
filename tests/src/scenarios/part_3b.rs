//! Part 3B: a key/value service with snapshots.

use super::part_3a::{ALL_FAULTS, check_speed};
use super::*;

/// A server makes a snapshot when its saved Raft state is larger than this, in bytes.
const SNAPSHOT_ABOVE: usize = 1000;

/// Five clients, and servers that make snapshots.
const SNAPSHOTS: KvSetup =
    KvSetup { clients: 5, snapshot_above: Some(SNAPSHOT_ABOVE), ..KvSetup::BASIC };

const THREE_SERVERS: KvSetup = KvSetup { snapshot_above: Some(SNAPSHOT_ABOVE), ..KvSetup::THREE };

/// Goal: a server that was disconnected gets a snapshot, and then serves clients from it.
pub(crate) fn snapshot_rpc(lab: &Lab) {
    let cluster = lab.kv_cluster(THREE_SERVERS);
    let mut main = cluster.client(&cluster.everyone());
    main.put("a", "A");
    main.check_value("a", "A");

    // One server misses many operations.
    cluster.divide(&[&[0, 1], &[2]]);
    {
        let mut client = cluster.client(&[0, 1]);
        (0..50).for_each(|number| client.put(&number.to_string(), &number.to_string()));
        cluster.sleep_ms(1000);
        client.put("b", "B");
    }
    cluster.check_log_bytes(SNAPSHOT_ABOVE);

    // The server must catch up first, and only a snapshot has the missing operations.
    cluster.divide(&[&[0, 2], &[1]]);
    {
        let mut client = cluster.client(&[0, 2]);
        client.put("c", "C");
        client.put("d", "D");
        for (key, value) in [("a", "A"), ("b", "B"), ("1", "1"), ("49", "49")] {
            client.check_value(key, value);
        }
    }

    cluster.connect_all();
    main.put("e", "E");
    for (key, value) in [("c", "C"), ("e", "E"), ("1", "1")] {
        main.check_value(key, value);
    }
}

/// Goal: after eight hundred operations on one key, the log and the snapshot are small.
pub(crate) fn snapshot_size(lab: &Lab) {
    const SNAPSHOT_BYTES_MAX: usize = 500;
    let cluster = lab.kv_cluster(THREE_SERVERS);
    let mut client = cluster.client(&cluster.everyone());
    for _ in 0..200 {
        client.put("x", "0");
        client.check_value("x", "0");
        client.put("x", "1");
        client.check_value("x", "1");
    }
    cluster.check_log_bytes(SNAPSHOT_ABOVE);
    cluster.check_snapshot_bytes(SNAPSHOT_BYTES_MAX, "one key and one client");
}

/// Goal: snapshots do not slow operations down.
pub(crate) fn speed(lab: &Lab) {
    check_speed(lab, Some(SNAPSHOT_ABOVE));
}

/// Goal: all servers crash, and restart with their snapshots.
pub(crate) fn snapshot_recover(lab: &Lab) {
    KvSetup { clients: 1, crashes: true, ..SNAPSHOTS }.run(lab);
}

/// Goal: the same with twenty clients.
pub(crate) fn snapshot_recover_many_clients(lab: &Lab) {
    KvSetup { clients: 20, crashes: true, ..SNAPSHOTS }.run(lab);
}

/// Goal: five clients over a network that loses messages.
pub(crate) fn snapshot_unreliable(lab: &Lab) {
    KvSetup { net: Net::Unreliable, ..SNAPSHOTS }.run(lab);
}

/// Goal: the same while all servers crash.
pub(crate) fn snapshot_unreliable_recover(lab: &Lab) {
    KvSetup { net: Net::Unreliable, crashes: true, ..SNAPSHOTS }.run(lab);
}

/// Goal: the same, with partitions before each crash.
pub(crate) fn snapshot_unreliable_recover_concurrent_partition(lab: &Lab) {
    KvSetup { net: Net::Unreliable, crashes: true, partitions: true, ..SNAPSHOTS }.run(lab);
}

/// Goal: all of this at the same time. Fifteen clients work with seven servers on fifteen keys, and
/// their history is linearizable.
pub(crate) fn snapshot_unreliable_recover_concurrent_partition_linearizable(lab: &Lab) {
    KvSetup { snapshot_above: Some(SNAPSHOT_ABOVE), ..ALL_FAULTS }.run(lab);
}
