//! Part 4X: the cost of waiting and of many operations. Rules K7, K11, M8, M11.

use super::part_3x_costs::{
    FEW, MORE, REQUESTS_MAX, check_clerk_pauses, count_requests, make_links_fast,
    restart_without_leader, write_and_read,
};
use super::part_4b::begin;
use super::part_4x_configs::finish;
use super::*;

/// The most queries that a clerk or a server may send to the controller in a second. A query takes
/// 4 ms, so a pause of 3 ms stays within this limit.
const QUERIES_MAX: u64 = 150;

/// Goal: a clerk of the controller pauses while no server leads.
pub(crate) fn admin_pauses(lab: &Lab) {
    let cluster = lab.ctrler_cluster(3, Net::Reliable);
    let mut admin = cluster.admin();
    admin.join(&[1]);
    make_links_fast(&cluster);
    restart_without_leader(&cluster);
    let waiting = thread::spawn(move || admin.join(&[2]));
    check_clerk_pauses(&cluster);
    cluster.connect_all();
    waiting.join().expect("a client ends");
    cluster.check_configs();
}

/// Goal: a clerk and a group pause while the group that they need has no leader.
pub(crate) fn vain_attempts(lab: &Lab) {
    let (cluster, mut client) = begin(lab, ShardedSetup::TWO, &[A, B]);
    cluster.settle();
    check_polls(&cluster);
    make_links_fast(&cluster);

    cluster.tell(format!("group {B} has no leader"));
    restart_without_leader(cluster.group(B));
    let number = client.number;
    let before = cluster.query_count(client.number);
    let began = now();
    let waiting = cluster.start_append(client, KEYS[9]);
    let count = count_requests(cluster.group(B));
    let query_count = (cluster.query_count(number) - before) / (now() - began).as_secs().max(1);
    let limits = [(REQUESTS_MAX, count, "requests"), (QUERIES_MAX, query_count, "queries")];
    for (most, count, what) in limits {
        let what = format!("{what} of one clerk in a second, while the owner has no leader");
        cluster.check(check_at_most(most, count, Breach::SHARD_CLERK_FLOODS, &what));
    }
    cluster.group(B).connect_all();
    client = waiting.finish(Duration::from_secs(10));

    // Either the source or the destination may make the calls of a move. So group B lacks a leader
    // once as the destination, and once as the source.
    for receiver in [B, A] {
        cluster.tell(format!("group {B} has no leader"));
        restart_without_leader(cluster.group(B));
        cluster.move_shard(0, receiver);
        cluster.sleep_ms(500);
        let what =
            format!("calls of group {A} in a second for one shard, while group {B} has no leader");
        let count = count_requests(cluster.group(B));
        cluster.check(check_at_most(REQUESTS_MAX, count, Breach::GROUP_FLOODS, &what));
        cluster.group(B).connect_all();
        finish(&cluster, &[]);
    }
    cluster.round(&mut client);
}

/// No server may ask the controller all the time while nothing changes.
fn check_polls(cluster: &ShardedCluster) {
    let counts = || [0, 1, 2].map(|server| cluster.query_count_of_server(A, server));
    let began = now();
    let before = counts();
    cluster.sleep_ms(1000);
    for (server, (before, after)) in before.into_iter().zip(counts()).enumerate() {
        let what = format!("queries of server {server} of group {A} in a second without a change");
        let count = (after - before) / (now() - began).as_secs().max(1);
        cluster.check(check_at_most(QUERIES_MAX, count, Breach::GROUP_FLOODS, &what));
    }
}

/// Goal: with snapshots, a server of a group keeps nothing for each operation.
pub(crate) fn steady_memory(lab: &Lab) {
    let setup = ShardedSetup { groups: 1, ..ShardedSetup::TWO.with_snapshots(1000) };
    let (cluster, _) = begin(lab, setup, &[A]);
    lab.lift_time_limits();
    let mut clients = [(); 4].map(|()| cluster.client()).into();
    cluster.group(A).check_no_growth(FEW, MORE, |count| write_and_read(&mut clients, count));
}
