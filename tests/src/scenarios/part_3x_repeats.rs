//! Part 3X: requests that arrive more than once.

use std::collections::BTreeMap;

use parking_lot::Mutex;

use super::*;

/// The time limit for the answer of a leader with a majority.
const ANSWER_LIMIT: Duration = Duration::from_secs(5);
/// The time limit for an operation whose server crashes during it.
const AFTER_RESTART: Duration = Duration::from_secs(10);

/// Goal: requests arrive again up to three seconds after they were answered. Their clients have
/// continued meanwhile, and leaders have changed. Each request is applied once.
pub(crate) fn late_duplicates(lab: &Lab) {
    let cluster =
        lab.kv_cluster(KvSetup { snapshot_above: Some(1000), clients: 3, ..KvSetup::BASIC });
    let delay = Delay::uniform(Duration::ZERO, Duration::from_secs(3));
    cluster.network().set_duplicates(Some(Duplicates { per_mille: 300, delay }));
    let mut main = cluster.client(&cluster.everyone());

    let clients = cluster.append_at_once(3, 150);
    for _ in 0..4 {
        cluster.sleep_ms(1000);
        let leader = cluster.leader_among(&cluster.everyone());
        if lab.allows_restarts() {
            cluster.crash(leader);
            cluster.sleep_ms(1000);
            cluster.start_server(leader);
        } else {
            cluster.isolate(leader);
        }
        cluster.connect_all();
    }
    join_all(clients);
    cluster.sleep_ms(3000);

    main.check_all_appends(0..3, 150);
}

/// Goal: clients repeat many operations after these were applied, because nearly every other reply
/// is lost. Each operation takes effect once.
pub(crate) fn lost_replies(lab: &Lab) {
    let cluster = lab.kv_cluster(KvSetup { clients: 3, ..KvSetup::THREE });
    let mut main = cluster.client(&cluster.everyone());
    main.put("k", "");
    let was_repeated = repeat_put(&cluster, &mut main);
    lose_every_other_reply(&cluster);

    let clients = cluster.append_at_once(3, 30);
    join_all(clients);
    main.check_all_appends(0..3, 30);
    // An append may take another path if it creates its key.
    let new_keys = (0..6).map(|number| (format!("new {number}"), marker(3, number)));
    new_keys.clone().for_each(|(key, value)| main.append(&key, &value));
    new_keys.for_each(|(key, value)| main.check_value(&key, &value));
    if !was_repeated {
        cluster.check_linearizable();
        cluster.not_reached("a put that is applied while its reply is held");
    }
}

/// Makes a client repeat its put after `main` has read and replaced the value. Returns whether the
/// test reached that point.
fn repeat_put(cluster: &KvCluster, main: &mut Client) -> bool {
    let client = cluster.client(&[cluster.leader_among(&cluster.everyone())]);
    let number = client.number;
    let replies = cluster.hold(move |to| !to.is_request() && to.client() == Some(number));
    let put = Background::start(client, "the put", |client| client.put("p", "old"));
    // A clerk may need some calls before its put, for example to open a session.
    let was_applied = (0..4).any(|_| {
        replies.release_all();
        replies.wait(1, ANSWER_LIMIT).is_some() && main.get("p") == "old"
    });
    main.put("p", "new");
    cluster.connect_client(put.client, &cluster.everyone());
    discard(replies);
    put.check_ends(ANSWER_LIMIT);
    if was_applied && main.get("p") == "old" {
        let seen =
            "its value was read and replaced. After the client repeated the put, it was back";
        cluster.fail(Breach::APPLIED_TWICE, "a put to take effect once", seen);
    }
    was_applied
}

/// Drops nearly every other reply of each server to each client, and the first one.
fn lose_every_other_reply(cluster: &KvCluster) {
    let counts: Mutex<BTreeMap<(Party, Party), u32>> = Mutex::default();
    let lost = cluster.hold(move |message| {
        message.client().is_some() && !message.is_request() && {
            let link = (message.called_party(), message.calling_party());
            let mut counts = counts.lock();
            let count = counts.entry(link).or_default();
            *count += 1;
            // A client may send two requests for each try, and would then always lose the same one.
            // So every fifth reply breaks the pattern.
            *count % 2 == 1 && !count.is_multiple_of(5)
        }
    });
    thread::spawn(move || {
        loop {
            // There may be no reply for a while.
            let _ = lost.wait(1, Duration::from_secs(1));
            drop_all(&lost);
        }
    });
}

/// Goal: an append is applied, and is the last one in a snapshot. All servers crash before the
/// client has its answer. After the restart, the client repeats the request, and the servers
/// recognise it with the help of their snapshots.
pub(crate) fn crash_before_reply(lab: &Lab) {
    const ROUNDS: u32 = 8;
    // The servers make a snapshot after every command, so the log is empty.
    let cluster = lab.kv_cluster(KvSetup { snapshot_above: Some(1), ..KvSetup::THREE });
    let mut main = cluster.client(&cluster.everyone());
    let mut has_lost_answer = false;
    for round in 0..ROUNDS {
        let leader = cluster.leader_among(&cluster.everyone());
        let client = cluster.client(&[leader]);
        let number = client.number;
        let replies = cluster.hold(move |to| !to.is_request() && to.client() == Some(number));
        let append = Background::start(client, "the append", move |client| {
            client.append("k", &marker(0, round));
        });
        // The reply shows that the leader has applied the append. A read would show it, too, but
        // would cause a later snapshot. If the leader was just replaced, its reply is a refusal.
        let has_replied = replies.wait(1, ANSWER_LIMIT).is_some();
        has_lost_answer |= has_replied && cluster.leader_now(&cluster.everyone()) == Some(leader);
        cluster.sleep_ms(cluster.random(0..300)); // The others apply it, too.

        cluster.all().for_each(|server| cluster.crash(server));
        discard(replies);
        cluster.all().for_each(|server| cluster.start_server(server));
        cluster.connect_all();
        cluster.connect_client(append.client, &cluster.everyone());
        append.check_ends(AFTER_RESTART);
        main.check_all_appends(0..1, round + 1);
    }
    if !has_lost_answer {
        cluster.not_reached("a leader that answers an append");
    }
}

/// Goal: the data with which a server recognises repeated requests does not grow with their number.
/// Ten clients with 250 operations each may leave a snapshot as large as ten clients with one
/// operation. A server that keeps all request numbers needs more than twice as much, even with a
/// byte or two for each.
pub(crate) fn duplicate_table(lab: &Lab) {
    const CLIENTS: usize = 10;
    const OPERATIONS: u32 = 250;
    /// Enough for the number of the client, the number of the request, and the answer.
    const BYTES_PER_CLIENT_MAX: usize = 100;
    let cluster =
        lab.kv_cluster(KvSetup { snapshot_above: Some(1000), clients: 2, ..KvSetup::THREE });
    let put_often = |_| {
        cluster.spawn_client(|_, client| {
            (0..OPERATIONS).for_each(|number| client.put("k", &number.to_string()));
        })
    };
    let clients: Vec<_> = (0..CLIENTS).map(put_often).collect();
    join_all(clients);
    cluster.check_snapshot_bytes(
        500 + CLIENTS * BYTES_PER_CLIENT_MAX,
        &format!("one key and the last request of each of {CLIENTS} clients"),
    );
    // Reads fill the log too.
    let mut reader = cluster.client(&cluster.everyone());
    (0..OPERATIONS).for_each(|_| drop(reader.get("k")));
    cluster.check_log_bytes(1000);
}
