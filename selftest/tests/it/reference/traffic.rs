//! The cost and the time of commands (rules B4, R3, K10).

use lab_harness::cluster::{Cluster, Lab, Net};
use labrpc_host::Delay;

use super::{ms, passes};

/// Five servers whose messages take no time, and their leader.
fn instant_cluster(lab: &Lab) -> (Cluster, usize) {
    let cluster = lab.cluster(5, Net::Reliable);
    cluster.network().set_latency(Delay::NONE);
    cluster.agree(5);
    let leader = cluster.check_one_leader();
    (cluster, leader)
}

/// Checks that `work` causes at most this many RPCs and bytes.
fn assert_costs_at_most(cluster: &Cluster, calls_max: u64, bytes_max: u64, work: impl FnOnce()) {
    let network = cluster.network();
    let before = (network.total_count(), network.total_bytes());
    work();
    let calls = network.total_count() - before.0;
    let bytes = network.total_bytes() - before.1;
    assert!(calls <= calls_max && bytes <= bytes_max, "{calls} calls with {bytes} bytes");
}

#[test]
fn a_burst_of_starts_causes_few_messages() {
    passes(|lab| {
        let (cluster, leader) = instant_cluster(lab);
        assert_costs_at_most(&cluster, 4 * 50 + 50, 350_000, || {
            for _ in 0..50 {
                cluster.start(leader, &cluster.random_text(1000));
            }
            assert!(cluster.all().all(|server| cluster.applies_within(server, 51, ms(2000))));
        });
    });
}

#[test]
fn a_burst_of_starts_causes_few_messages_on_an_unreliable_network() {
    passes(|lab| {
        let (cluster, leader) = instant_cluster(lab);
        cluster.network().set_reliable(false);
        assert_costs_at_most(&cluster, 700, 900_000, || {
            for _ in 0..50 {
                cluster.start(leader, &cluster.random_text(1000));
                cluster.sleep_ms(1);
            }
            cluster.sleep_ms(1000);
        });
    });
}

#[test]
fn a_burst_that_does_not_fit_into_one_message_arrives() {
    passes(|lab| {
        let (cluster, leader) = instant_cluster(lab);
        cluster.start_many(leader, 250);
        assert!(cluster.all().all(|server| cluster.applies_within(server, 251, ms(2000))));
    });
}

#[test]
fn a_leader_commits_at_once() {
    passes(|lab| {
        let (cluster, leader) = instant_cluster(lab);
        for index in 2..22 {
            cluster.start_many(leader, 1);
            cluster.sleep_ms(1);
            assert_eq!(cluster.applied().last_applied(leader), index, "after a millisecond");
        }
    });
}
