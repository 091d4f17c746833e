//! The tests of `rsm` and `kvraft1`. Parts 3A and 3B are the key/value service without and with snapshots,
//! as in the battery. Part 3S is the state machine below it.

use lab_harness::cluster::Capability::{Persistence, Snapshots};
use lab_harness::cluster::Lab;
use lab_harness::rules::Breach;
use lab_harness::{Approach, Test};

use super::{randomized, rsm_ports, rsm_targeted, store_ports, store_targeted};

pub(super) type Rules = &'static [&'static str];

pub(super) const fn targeted(
    name: &'static str,
    title: &'static str,
    rules: Rules,
    run: fn(&Lab),
) -> Test {
    Test::new(name, title, rules, run).failing_for(&[]).naming_costs()
}

pub(super) const fn port(
    name: &'static str,
    title: &'static str,
    rules: Rules,
    run: fn(&Lab),
) -> Test {
    targeted(name, title, rules, run).with_approach(Approach::Classic)
}

const fn random(name: &'static str, title: &'static str, rules: Rules, run: fn(&Lab)) -> Test {
    targeted(name, title, rules, run).with_approach(Approach::Random { trials: 12 })
}

#[rustfmt::skip]
pub(crate) const RSM: &[Test] = &[
    port("3S::basic", "ten increments in turn", &["K2", "K5"], rsm_ports::basic),
    port("3S::concurrent", "fifty increments at once", &["K2"], rsm_ports::concurrent),
    port("3S::leader_failure", "the leader is cut off", &["K2"], rsm_ports::leader_failure),
    port("3S::leader_partition", "operations wait at a leader that is cut off", &["K2", "K9"],
        rsm_ports::leader_partition),
    port("3S::restart_replay", "all servers restart", &["K2", "P1"], rsm_ports::restart_replay)
        .needing(&[Persistence]),
    port("3S::shutdown", "all servers stop while operations wait", &["K2"], rsm_ports::shutdown),
    port("3S::restart_submit", "restarts, and a shutdown while operations wait", &["K2", "P1"],
        rsm_ports::restart_submit).needing(&[Persistence]),
    port("3B::rsm_snapshot", "snapshots of the counter, and a restart", &["K8", "N2"],
        rsm_ports::snapshot).needing(&[Persistence, Snapshots]),
    targeted("3X::early_result", "a result that comes while `Submit` is stalled", &["K2"],
        rsm_targeted::early_result),
    targeted("3X::same_index", "two leaders use one index for their first operations", &["K2", "K4"],
        rsm_targeted::same_index),
    targeted("3X::replayed_operations", "the first operations after a restart", &["K2"],
        rsm_targeted::replayed_operations).needing(&[Persistence]),
    targeted("3X::deposed_leader", "operations that wait at a leader that was replaced", &["K2"],
        rsm_targeted::deposed_leader),
    targeted("3X::stalled_snapshots", "snapshots while threads are stalled", &["K8"],
        rsm_targeted::stalled_snapshots).needing(&[Persistence, Snapshots]),
    random("3R::rsm_faults", "random faults, with the counter", &["K2", "K4"], randomized::rsm_faults),
    random("3R::rsm_faults_with_snapshots", "random faults, with the counter and snapshots",
        &["K8", "K2"], randomized::rsm_faults_with_snapshots).needing(&[Snapshots]),
];

#[rustfmt::skip]
pub(crate) const KVRAFT1: &[Test] = &[
    port("3A::basic", "one client", &["K1", "K9"], store_ports::basic)
        .failing_for(&[Breach::UNWANTED_SNAPSHOT]),
    port("3A::speed", "ops complete fast enough", &["K10", "K7"], store_ports::speed),
    port("3A::concurrent", "many clients", &["K2", "K5"], store_ports::concurrent),
    port("3A::unreliable", "unreliable net, many clients", &["V5", "K7"], store_ports::unreliable),
    port("3A::one_partition", "progress in majority, none in minority, completion after heal",
        &["K1", "K2", "K7"], store_ports::one_partition),
    port("3A::many_partitions_one_client", "partitions, one client", &["K2", "K7"],
        store_ports::many_partitions_one_client),
    port("3A::many_partitions_many_clients", "partitions, many clients", &["K2", "V5"],
        store_ports::many_partitions_many_clients),
    port("3A::persist_one_client", "restarts, one client", &["K9", "P1"],
        store_ports::persist_one_client).needing(&[Persistence]),
    port("3A::persist_concurrent", "restarts, many clients", &["K2", "K9"],
        store_ports::persist_concurrent).needing(&[Persistence]),
    port("3A::persist_concurrent_unreliable", "unreliable net, restarts, many clients", &["V5", "K9"],
        store_ports::persist_concurrent_unreliable).needing(&[Persistence]),
    port("3A::persist_partition", "restarts, partitions, many clients", &["K2", "K4"],
        store_ports::persist_partition).needing(&[Persistence]),
    port("3A::persist_partition_unreliable", "unreliable net, restarts, partitions, many clients",
        &["K2", "V5"], store_ports::persist_partition_unreliable).needing(&[Persistence]),
    port("3A::persist_partition_unreliable_linearizable",
        "unreliable net, restarts, partitions, random keys, many clients", &["K1", "K2", "V5"],
        store_ports::persist_partition_unreliable_linearizable).needing(&[Persistence]),
    port("3B::snapshot_rpc", "InstallSnapshot RPC", &["K8", "N6"], store_ports::snapshot_rpc)
        .needing(&[Snapshots]),
    port("3B::snapshot_size", "snapshot size is reasonable", &["K8", "N10"], store_ports::snapshot_size)
        .needing(&[Snapshots]),
    port("3B::speed", "ops complete fast enough, with snapshots", &["K10", "K8"],
        store_ports::speed_with_snapshots).needing(&[Snapshots]),
    port("3B::snapshot_recover", "restarts, snapshots, one client", &["K8", "N2"],
        store_ports::snapshot_recover).needing(&[Persistence, Snapshots]),
    port("3B::snapshot_recover_many_clients", "restarts, snapshots, many clients", &["K8", "N2"],
        store_ports::snapshot_recover_many_clients).needing(&[Persistence, Snapshots]),
    port("3B::snapshot_unreliable", "unreliable net, snapshots, many clients", &["K8", "N6"],
        store_ports::snapshot_unreliable).needing(&[Snapshots]),
    port("3B::snapshot_unreliable_recover", "unreliable net, restarts, snapshots, many clients",
        &["K8", "N2"], store_ports::snapshot_unreliable_recover).needing(&[Persistence, Snapshots]),
    port("3B::snapshot_unreliable_recover_concurrent_partition",
        "unreliable net, restarts, partitions, snapshots, many clients", &["K2", "K8", "N6"],
        store_ports::snapshot_unreliable_recover_concurrent_partition).needing(&[Persistence, Snapshots]),
    port("3B::snapshot_unreliable_recover_concurrent_partition_linearizable",
        "unreliable net, restarts, partitions, snapshots, random keys, many clients", &["K1", "K2", "K8"],
        store_ports::snapshot_unreliable_recover_concurrent_partition_linearizable)
        .needing(&[Persistence, Snapshots]),
    targeted("3X::every_version", "wrong versions, and unusual keys and values", &["V2", "V1"],
        store_targeted::every_version),
    targeted("3X::deposed_before_reply", "a put that takes effect after its leader was replaced",
        &["V5", "K2"], store_targeted::deposed_before_reply),
    targeted("3X::stale_leader", "reads at a leader that was replaced", &["K1"],
        store_targeted::stale_leader),
    targeted("3X::every_replica", "each server answers from a restored state", &["K8"],
        store_targeted::every_replica).needing(&[Persistence, Snapshots]),
    targeted("3X::stalled_handlers", "handlers that are stalled between two critical sections",
        &["K2", "K5", "K8"], store_targeted::stalled_handlers),
    random("3R::faults", "random faults and clients", &["K1", "K2", "V5"], randomized::faults),
    random("3R::faults_with_snapshots", "random faults and clients, snapshots", &["K8", "K2"],
        randomized::faults_with_snapshots).needing(&[Snapshots]),
];
