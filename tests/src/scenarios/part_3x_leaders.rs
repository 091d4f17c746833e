//! Part 3X: operations that wait at a server that is not the leader any more.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering};

use super::*;

/// The time in which a request reaches its server, and the entry reaches the connected servers:
/// several heartbeats.
const SPREAD_MS: u64 = 400;
/// The time limit for an election that only one of three servers can win, although the others also
/// campaign.
const LONE_ELECTION_LIMIT: Duration = Duration::from_secs(40);
/// The time limit for waiting operations after healing. The classic `one_partition` sleeps for one
/// second, and then waits for three.
const AFTER_HEALING: Duration = Duration::from_secs(4);

/// Goal: `start` of one server returns the same index twice. The operation that is applied there in
/// the end is neither the last one with this index, nor one that a handler waits for.
///
/// ```text
///        index 1  2  3
///   S1         1  2            leads; only S2 receives 1 and 2
///   S2         1  2
///   S3         3               wins with S4 and S5; only S1 receives 3, in the place of 1 and 2
///   S1         3               wins with S4 and S5; is disconnected before it can send
///   S2         1  2  5         wins with S4 and S5; commits 1, 2 and 5
///   S1         3  4            gets 4, at index 2
///   S1         1  2  5         hears from S2, and applies 2 at index 2
/// ```
pub(crate) fn reused_index(lab: &Lab) {
    let cluster = lab.kv_cluster(KvSetup::BASIC);
    // A clerk may ask for something else before its first operation, such as a session.
    let [first, second, third, fourth] = [(); 4].map(|()| {
        let mut client = cluster.client(&cluster.everyone());
        client.put("other", "");
        client
    });
    cluster.sleep_ms(SPREAD_MS);
    let s1 = cluster.leader_among(&cluster.everyone());
    let others = cluster.all_but(s1);
    let s2 = others[0];
    let rest = &others[1..];

    cluster.divide(&[&[s1, s2], rest]);
    let (one, pause_one) = append_at(&cluster, first, s1, 1);
    let (two, pause_two) = append_at(&cluster, second, s1, 2);
    cluster.sleep_ms(SPREAD_MS);

    let s3 = cluster.leader_among(rest);
    let voters: Vec<_> = rest.iter().copied().filter(|server| *server != s3).collect();
    cluster.divide(&[&[s1, s3], &[s2], &voters]);
    let (three, pause_three) = append_at(&cluster, third, s3, 3);
    cluster.sleep_ms(SPREAD_MS);

    // Only S1 can win: S1 has an entry that the voters lack.
    let entries =
        cluster.hold(move |message| message.is_of(Direction::Request, Kind::AppendEntries, s1));
    cluster.divide(&[&[s1, voters[0], voters[1]], &[s2], &[s3]]);
    let trio = [s1, voters[0], voters[1]];
    if cluster.winner_within(LONE_ELECTION_LIMIT, &trio) != s1 {
        cluster
            .not_reached(format!("server {s1} to win with the entry that it got from server {s3}"));
    }

    cluster.divide(&[&[s2, voters[0], voters[1]], &[s1], &[s3]]);
    let mut client = cluster.client(&[s2, voters[0], voters[1]]);
    client.append("k", &marker(5, 0));

    let (four, pause_four) = append_at(&cluster, fourth, s1, 4);
    // S1 learns of the new term only from the entries that it has to apply. A handler that checks
    // regularly whether S1 still leads learns it later.
    cluster.set_latency(cluster.name(s2), cluster.name(s1), Delay::NONE);
    cluster.connect_all();
    cluster.sleep_ms(1000);
    check_not_acknowledged(&cluster, &four, s1, 4);
    discard(entries); // S1's held requests belong to a term that is over.

    for operation in [&one, &two, &three, &four] {
        cluster.connect_client(operation.client, &cluster.everyone());
    }
    drop([pause_one, pause_two, pause_three, pause_four]);
    one.check_ends(AFTER_HEALING);
    // The first operation waited at the same server, and has ended. So the server does answer.
    let why = "it still waits; `start` may have returned its index again, for another operation";
    two.check_ends_or(AFTER_HEALING, Breach::REUSED_INDEX_HANGS, why);
    three.check_ends(AFTER_HEALING);
    four.check_ends(AFTER_HEALING);
    client.check_all_appends(1..6, 1);
}

/// A client appends at one server, and cannot try again: all its requests after the first one are
/// held.
fn append_at(
    cluster: &KvCluster,
    client: Client,
    server: usize,
    number: u32,
) -> (Background, labrpc_host::Hold) {
    cluster.connect_client(client.number, &[server]);
    let caller = client.number;
    let arrived = Flag::default();
    let passed = arrived.clone();
    let pause = cluster.hold(move |message| {
        message.is_request() && message.client() == Some(caller) && passed.set()
    });
    let append = Background::start(client, "the append", move |client| {
        client.append("k", &marker(number, 0));
    });
    while !arrived.is_set() {
        cluster.sleep_ms(5); // The client may first ask servers that it cannot reach.
    }
    cluster.sleep_ms(20);
    (append, pause)
}

/// Fails the test if `append` was acknowledged, but a read does not find its value.
fn check_not_acknowledged(cluster: &KvCluster, append: &Background, server: usize, number: u32) {
    if !append.is_done() {
        return;
    }
    let value = cluster.client(&cluster.everyone()).get("k");
    let appended = marker(number, 0);
    if !value.contains(&appended) {
        let lost = Violation::new(
            Breach::ANSWERED_FOR_ANOTHER,
            format!("`{appended}` acknowledged by server {server} only if it was applied"),
            format!("it was acknowledged, and a later read returned `{value}`"),
        );
        let answer = Act::Answer { client: append.client, until: now() };
        cluster.fail_with(lost.about_write(&appended).by(answer));
    }
}

/// Goal: five clients wait at a leader that is disconnected. The others elect a new leader, which
/// gets no operations. So no other entry ever takes the place of the waiting ones. Still, all five
/// clients must learn soon after healing that they have to ask another server.
pub(crate) fn deposed_leader(lab: &Lab) {
    let cluster = lab.kv_cluster(KvSetup { clients: 5, ..KvSetup::BASIC });
    let mut main = cluster.client(&cluster.everyone());
    main.put("k", "");
    for round in 0..3 {
        let leader = cluster.leader_among(&cluster.everyone());
        let others: Vec<_> = cluster.all().filter(|server| *server != leader).collect();
        cluster.divide(&[&[leader], &others]);
        let waiting: Vec<_> = (0..5)
            .map(|me| {
                let client = cluster.client(&[leader]);
                Background::start(client, "the append", move |client| {
                    client.append("k", &marker(me, round));
                })
            })
            .collect();
        cluster.leader_among(&others);
        for append in &waiting {
            append.check_waits(Duration::from_millis(300), "its server reaches no other");
        }

        cluster.connect_all();
        for append in &waiting {
            cluster.connect_client(append.client, &cluster.everyone());
        }
        waiting.iter().for_each(|append| append.check_ends(AFTER_HEALING));
        main.check_all_appends(0..5, round + 1);
    }
}

/// Goal: a client first asks the server that answered its last request. It leaves that server if it
/// no longer gets results from it.
pub(crate) fn remembered_leader(lab: &Lab) {
    let cluster = lab.kv_cluster(KvSetup::BASIC);
    stay_with_leader(&cluster);

    let mut client = cluster.client(&cluster.everyone());
    client.put("k", "");
    let leader = cluster.leader_among(&cluster.everyone());
    cluster.divide(&[&[leader], &cluster.all_but(leader)]);
    let put = Background::start(client, "the put", |client| client.put("k", "new"));
    cluster.check_clients_move_on(leader, || put.is_done());
    cluster.connect_all();
    put.check_ends(AFTER_HEALING);
}

fn stay_with_leader(cluster: &KvCluster) {
    const CLIENTS: u32 = 8;
    const APPENDS: u32 = 10;
    /// The limit for requests to other servers than the leader: one for every two operations. A
    /// client that always begins with the same server needs two for each operation, on average.
    const STRAYS_MAX: u64 = (CLIENTS * APPENDS / 2) as u64;
    let count = Arc::new(AtomicU64::new(0));
    let leads = Arc::new(AtomicUsize::new(0));
    let counted = count.clone();
    let known = leads.clone();
    let last_called = parking_lot::Mutex::new(BTreeMap::new());
    cluster.watch(move |message| {
        // A client may stay with a follower that forwards its requests (thesis, section 6.2).
        let last = last_called.lock().insert(message.calling_party(), message.called());
        let is_stray =
            ![last.flatten(), Some(known.load(Ordering::Relaxed))].contains(&message.called());
        let strays = message.client().is_some() && is_stray;
        counted.fetch_add(strays.into(), Ordering::Relaxed);
    });
    for round in 0..5 {
        let leader = cluster.leader_among(&cluster.everyone());
        leads.store(leader, Ordering::Relaxed);
        let state = cluster.state(leader);
        let clients = (0..CLIENTS).map(|_| cluster.client(&cluster.everyone()));
        let mut clients: Vec<_> = clients.collect();
        // From this, each client learns which server leads.
        clients.iter_mut().for_each(|client| client.put("k", ""));
        let before = count.load(Ordering::Relaxed);
        for number in 0..APPENDS {
            for client in &mut clients {
                client.append("k", &marker(round, number));
            }
        }
        let strays = count.load(Ordering::Relaxed) - before;
        if cluster.state(leader) != state {
            continue; // Another leader was elected meanwhile.
        }
        if strays > STRAYS_MAX {
            cluster.report(Violation::new(Breach::LEADER_NOT_REMEMBERED,
                format!(
                    "clients that know leader {leader} to send at most {STRAYS_MAX} requests to others \
                     for {} operations",
                    CLIENTS * APPENDS
                ),
                format!("there were {strays}"),));
        }
        return;
    }
    cluster.not_reached("a leader that keeps its leadership for eighty operations");
}
