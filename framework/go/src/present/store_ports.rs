//! The ports of MIT's tests of `kvraft1`. The history of each must be linearizable.

use std::time::Duration;

use lab_cluster::{Flag, Keys, KvSetup, Lab, Net};
use lab_rules::k_service::{check_speed, marker};
use lab_rules::{Act, Breach, seconds};
use labapi::PutOutcome::Maybe;
use labrt_host::now;

use super::store::{HAS_MAJORITY, LIMIT, Store, keys, update};

const SNAPSHOTS: Option<usize> = Some(1000);
const MANY_CLIENTS: KvSetup = KvSetup { clients: 5, ..KvSetup::BASIC };
const CRASHES: KvSetup = KvSetup { crashes: true, ..MANY_CLIENTS };
const ALL_FAULTS: KvSetup = KvSetup { net: Net::Unreliable, partitions: true, ..CRASHES };
const LARGE: KvSetup = KvSetup { clients: 15, servers: 7, keys: Keys::Random, ..ALL_FAULTS };
const THREE_WITH_SNAPSHOTS: KvSetup = KvSetup { snapshot_above: SNAPSHOTS, ..KvSetup::THREE };

/// MIT's `GenericTest`: three rounds in which the clients update one key, or random ones, for a second.
fn generic(lab: &Lab, setup: KvSetup) {
    Store::run(lab, setup, |store| {
        let rounds = || (0..3).for_each(|_| round(store, setup));
        if setup.net == Net::Reliable && !setup.crashes && !setup.partitions {
            store.under_one_leader(rounds);
        } else {
            rounds();
        }
    });
}

fn round(store: &Store, setup: KvSetup) {
    let keys = keys(if setup.keys == Keys::Random { 100 } else { 1 });
    let stop = Flag::default();
    let clients: Vec<_> =
        (0..setup.clients).map(|_| store.begin_updates(&keys, 0, &stop)).collect();
    store.sleep_ms(1000);
    stop.set();

    // The last operations of the clients meet the partitions.
    let heal = Flag::default();
    let partitions = setup.partitions.then(|| store.partition_until(&heal));
    let limit = if setup.partitions { 3 * LIMIT } else { LIMIT };
    clients.into_iter().for_each(|client| drop(client.finish(limit, HAS_MAJORITY)));
    heal.set();
    store.check_history();

    setup.end_round(store, partitions);
    setup.check_saved(store);
}

/// Checks the average time of a thousand puts of one client.
fn check_time(lab: &Lab, setup: KvSetup) {
    const PUTS: u32 = 1000;
    Store::run(lab, setup, |store| {
        store.under_one_leader(|| {
            let mut client = store.client(&store.everyone());
            client.get("k"); // The clerk finds the leader.
            let begin = now();
            (0..PUTS).for_each(|count| _ = client.put("k", &marker(0, count), count.into()));
            let all = now() - begin;
            client.get("k");
            // A request and its reply take at most 10 ms on average.
            store.check(check_speed(PUTS, all, Duration::from_millis(10)));
        });
    });
}

/// Goal: an operation takes a small fraction of a heartbeat interval.
pub(super) fn speed(lab: &Lab) {
    check_time(lab, KvSetup::THREE);
}

/// Goal: snapshots do not slow operations down.
pub(super) fn speed_with_snapshots(lab: &Lab) {
    check_time(lab, THREE_WITH_SNAPSHOTS);
}

/// Goal: a majority continues without its leader, and a minority completes no operation. The put that waits
/// there ends soon after all servers are connected again.
pub(super) fn one_partition(lab: &Lab) {
    Store::run(lab, KvSetup { net: Net::Unreliable, ..KvSetup::BASIC }, |store| {
        store.serve(&store.everyone(), |client| update(client, "k", 0));
        let leader = store.leader();
        let mut majority = store.all_but(leader);
        let minority = [majority.split_off(store.quorum().size()), vec![leader]].concat();
        store.divide(&[&majority, &minority]);
        store.serve(&majority, |client| update(client, "k", 0));

        let put = store.client(&minority).begin("the put", |client| {
            // `Maybe` claims nothing, so MIT's test tries again.
            while client.put("k", "the minority's", 2) == Maybe && client.version("k") == 2 {}
        });
        let get = store.client(&minority).begin("the get", |client| drop(client.get("k")));
        store.sleep_ms(1000);
        if let Some(done) = [&put, &get].into_iter().find(|it| it.is_done()) {
            store.fail_by(
                Act::Answer { client: done.client, until: now() },
                Breach::MINORITY_SERVES,
                format!("client {} to wait: it reaches two servers of five", done.client),
                format!("it was done by {}", seconds(now())),
            );
        }
        store.serve(&majority, |client| update(client, "k", 0));

        store.connect_all();
        [&put, &get].iter().for_each(|it| store.connect_client(it.client, &store.everyone()));
        let why = "all servers are connected again";
        put.finish(Duration::from_secs(4), why);
        get.finish(LIMIT, why).get("k");
    });
}

/// Goal: a server that was disconnected gets a snapshot, and is then needed for a majority.
pub(super) fn snapshot_rpc(lab: &Lab) {
    Store::run(lab, THREE_WITH_SNAPSHOTS, |store| {
        store.serve(&store.everyone(), |client| update(client, "a", 0));

        store.divide(&[&[0, 1], &[2]]);
        store.serve(&[0, 1], |client| {
            (0..).zip(keys(50)).for_each(|(count, key)| update(client, &key, count))
        });
        store.sleep_ms(1000);
        store.serve(&[0, 1], |client| update(client, "b", 0));
        THREE_WITH_SNAPSHOTS.check_saved(store);

        // The server must catch up first, and only a snapshot has the missing operations.
        store.divide(&[&[0, 2], &[1]]);
        store.serve(&[0, 2], |client| {
            update(client, "c", 0);
            ["a", "b", "k1", "k49"].iter().for_each(|key| drop(client.get(key)));
        });

        store.connect_all();
        store.serve(&store.everyone(), |client| {
            update(client, "e", 0);
            ["c", "e", "k1"].iter().for_each(|key| drop(client.get(key)));
        });
    });
}

/// Goal: after eight hundred operations on one key, the log and the snapshot are small.
pub(super) fn snapshot_size(lab: &Lab) {
    Store::run(lab, THREE_WITH_SNAPSHOTS, |store| {
        store.serve(&store.everyone(), |client| {
            (0..400).for_each(|count| update(client, "x", count))
        });
        THREE_WITH_SNAPSHOTS.check_saved(store);
        store.check_snapshot_bytes(500, "one key");
    });
}

/// Goal: one client reads the values that it has written.
pub(super) fn basic(lab: &Lab) {
    generic(lab, KvSetup::BASIC);
}

/// Goal: five clients compete for one key.
pub(super) fn concurrent(lab: &Lab) {
    generic(lab, MANY_CLIENTS);
}

/// Goal: the same over a network that loses requests and replies.
pub(super) fn unreliable(lab: &Lab) {
    generic(lab, KvSetup { net: Net::Unreliable, ..MANY_CLIENTS });
}

/// Goal: the operation of one client ends while the partitions change.
pub(super) fn many_partitions_one_client(lab: &Lab) {
    generic(lab, KvSetup { partitions: true, ..KvSetup::BASIC });
}

/// Goal: the same with five clients.
pub(super) fn many_partitions_many_clients(lab: &Lab) {
    generic(lab, KvSetup { partitions: true, ..MANY_CLIENTS });
}

/// Goal: the value of one client survives when all servers crash.
pub(super) fn persist_one_client(lab: &Lab) {
    generic(lab, KvSetup { clients: 1, ..CRASHES });
}

/// Goal: the same with five clients.
pub(super) fn persist_concurrent(lab: &Lab) {
    generic(lab, CRASHES);
}

/// Goal: the same over a network that loses messages.
pub(super) fn persist_concurrent_unreliable(lab: &Lab) {
    generic(lab, KvSetup { net: Net::Unreliable, ..CRASHES });
}

/// Goal: partitions before each crash.
pub(super) fn persist_partition(lab: &Lab) {
    generic(lab, KvSetup { partitions: true, ..CRASHES });
}

/// Goal: the same over a network that loses messages.
pub(super) fn persist_partition_unreliable(lab: &Lab) {
    generic(lab, ALL_FAULTS);
}

/// Goal: the same with fifteen clients, seven servers and a hundred keys.
pub(super) fn persist_partition_unreliable_linearizable(lab: &Lab) {
    generic(lab, LARGE);
}

/// Goal: all servers crash, and restart with their snapshots.
pub(super) fn snapshot_recover(lab: &Lab) {
    generic(lab, KvSetup { snapshot_above: SNAPSHOTS, clients: 1, ..CRASHES });
}

/// Goal: the same with twenty clients.
pub(super) fn snapshot_recover_many_clients(lab: &Lab) {
    generic(lab, KvSetup { snapshot_above: SNAPSHOTS, clients: 20, ..CRASHES });
}

/// Goal: snapshots over a network that loses messages.
pub(super) fn snapshot_unreliable(lab: &Lab) {
    generic(lab, KvSetup { snapshot_above: SNAPSHOTS, net: Net::Unreliable, ..MANY_CLIENTS });
}

/// Goal: the same while all servers crash.
pub(super) fn snapshot_unreliable_recover(lab: &Lab) {
    generic(lab, KvSetup { snapshot_above: SNAPSHOTS, partitions: false, ..ALL_FAULTS });
}

/// Goal: the same, with partitions before each crash.
pub(super) fn snapshot_unreliable_recover_concurrent_partition(lab: &Lab) {
    generic(lab, KvSetup { snapshot_above: SNAPSHOTS, ..ALL_FAULTS });
}

/// Goal: the same with fifteen clients, seven servers and a hundred keys.
pub(super) fn snapshot_unreliable_recover_concurrent_partition_linearizable(lab: &Lab) {
    generic(lab, KvSetup { snapshot_above: SNAPSHOTS, ..LARGE });
}
