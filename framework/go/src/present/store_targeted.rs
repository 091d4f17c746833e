//! Targeted tests of `kvraft1`. The history of each must be linearizable.

use std::time::Duration;

use lab_cluster::{Flag, KvSetup, Lab};
use labrt_host::Stalls;

use super::store::{HAS_MAJORITY, LIMIT, Store, keys, update};

/// Goal: at each version of a key, only the put with that version changes it, and every put returns.
pub(super) fn every_version(lab: &Lab) {
    Store::run(lab, KvSetup::THREE, |store| {
        store.under_one_leader(|| store.serve(&store.everyone(), lab_tests::check_every_version));
    });
}

/// Goal: a put that has taken effect is not reported as refused. No message is lost: the leader answers that
/// it has lost its leadership, and its successor has committed the entry.
pub(super) fn deposed_before_reply(lab: &Lab) {
    Store::run(lab, KvSetup::THREE, |store| {
        // A Raft may send the entry only after an earlier reply, so not every round gets there.
        let reached = (0..3).filter(|round| depose_during_put(store, *round)).count();
        if reached == 0 {
            store.not_reached("a put that reaches the followers before its leader answers");
        }
    });
}

/// Returns whether the put has taken effect before the clerk's second try.
fn depose_during_put(store: &Store, round: u32) -> bool {
    let mut client = store.client(&store.everyone());
    update(&mut client, "other", round); // The clerk finds the leader.
    let version = client.version("k");
    let leader = store.leader();
    let others = store.all_but(leader);
    let number = client.number();

    // The followers store the entry, and the leader does not learn of that.
    let acknowledgements = store.hold(move |it| !it.is_request() && it.caller() == Some(leader));
    let value = format!("round {round}");
    let put = client.begin("the put", move |it| _ = it.put("k", &value, version));
    store.sleep_ms(150);
    // Only the first request of the put can arrive, until its entry is committed.
    let retries = store.hold(move |it| it.is_request() && it.client() == Some(number));
    store.isolate(leader);
    let mut rival = store.client(&others);
    update(&mut rival, "other", round);
    let has_taken_effect = version < rival.version("k");

    // The former leader learns of the new term from replies, and gets no entries.
    let entries = store.hold(move |it| it.is_request() && it.called() == Some(leader));
    lab_cluster::discard(acknowledgements);
    store.connect_all();
    store.sleep_ms(500);
    drop([retries, entries]);
    put.finish(LIMIT, HAS_MAJORITY).get("k");
    has_taken_effect
}

/// Goal: a leader that does not know of its successor answers no read.
pub(super) fn stale_leader(lab: &Lab) {
    Store::run(lab, KvSetup::THREE, |store| {
        for _ in 0..3 {
            let mut reader = store.client(&store.everyone());
            update(&mut reader, "k", 0);
            let leader = store.leader();
            store.connect_client(reader.number(), &[leader]);
            store.isolate(leader);
            store.serve(&store.all_but(leader), |client| update(client, "k", 0));

            let read = reader.begin("the get", |it| drop(it.get("k")));
            store.sleep_ms(1000);
            store.connect_all();
            store.connect_client(read.client, &store.everyone());
            read.finish(LIMIT, HAS_MAJORITY);
        }
    });
}

/// Goal: a server has all values and versions after it has installed a snapshot, and after a restart. Only a
/// leader answers, so each server has to lead.
pub(super) fn every_replica(lab: &Lab) {
    Store::run(lab, KvSetup { snapshot_above: Some(500), ..KvSetup::THREE }, |store| {
        let keys = keys(4);
        store.serve(&store.everyone(), |client| update(client, "k0", 0));
        store.sleep_ms(500); // The followers execute the put too.
        // gob leaves out an empty value, so a careless `Restore` keeps the old one. That round comes last,
        // because a report can follow only a value with a text.
        for clears in [false, true] {
            let away = (store.leader() + 1) % store.len();
            store.divide(&[&[away], &store.all_but(away)]);
            let written = keys.clone();
            store.serve(&store.all_but(away), move |client| {
                if clears {
                    let version = client.version("k0");
                    client.put("k0", "", version);
                } else {
                    (0..).zip(&written).for_each(|(count, key)| update(client, key, count));
                }
                // These entries push the others into a snapshot.
                (0..20).for_each(|count| update(client, "filler", 100 + count));
            });
            store.connect_all();
            store.read_each_replica(&keys);
            store.check_history();

            store.restart_servers(&store.everyone());
            store.read_each_replica(&keys);
            store.check_history();
        }
    });
}

/// Goal: no handler sees half the work of another thread, wherever one is stalled. A snapshot that is made
/// meanwhile has all executed operations.
pub(super) fn stalled_handlers(lab: &Lab) {
    let setup = KvSetup { snapshot_above: Some(300), clients: 3, ..KvSetup::THREE };
    Store::run(lab, setup, |store| {
        let keys = keys(2);
        let stop = Flag::default();
        // The stalls are longer than an agreement, and much shorter than any election timeout.
        store.stall_all(Some(Stalls { one_in: 4, longest: Duration::from_millis(40) }));
        let clients: Vec<_> =
            (0..setup.clients).map(|_| store.begin_updates(&keys, 0, &stop)).collect();
        store.sleep_ms(10_000);
        stop.set();
        store.stall_all(None);
        clients.into_iter().for_each(|client| drop(client.finish(LIMIT, HAS_MAJORITY)));

        if lab.allows_restarts() {
            store.restart_servers(&store.everyone());
        }
        store.read_each_replica(&keys);
    });
}
