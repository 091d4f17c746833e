//! The tests of `shardkv1`. Their parts have MIT's names.

use lab_harness::cluster::Capability::{ControllerRecovery, Snapshots};
use lab_harness::cluster::Lab;
use lab_harness::{Approach, Test};

use super::{ports_5a, ports_recovery, randomized, stale_clients, stale_controllers};
use crate::present::table::{Rules, port, targeted};

const fn random(name: &'static str, title: &'static str, rules: Rules, run: fn(&Lab)) -> Test {
    targeted(name, title, rules, run).with_approach(Approach::Random { trials: 6 })
}

#[rustfmt::skip]
pub(crate) const SHARDKV1: &[Test] = &[
    port("5A::init_query", "the first configuration", &["G3", "G1"], ports_5a::init_query),
    port("5A::static_one_shard_group", "one group, whose leader crashes", &["K7", "K2"],
        ports_5a::static_one_shard_group),
    port("5A::join_basic", "a group joins", &["M3", "M4"], ports_5a::join_basic),
    port("5A::delete_basic", "a group deletes the shards that have left", &["M12", "M9"],
        ports_5a::delete_basic).needing(&[Snapshots]),
    port("5A::join_leave_basic", "groups join and leave", &["M4", "M3", "M11"], ports_5a::join_leave_basic),
    port("5A::many_join_leave_reliable", "many groups join and leave", &["M4", "M11"],
        ports_5a::many_join_leave_reliable),
    port("5A::many_join_leave_unreliable", "unreliable net, many groups join and leave", &["M5", "G1", "M11"],
        ports_5a::many_join_leave_unreliable),
    port("5A::shutdown", "all groups restart", &["M1", "M9"], ports_5a::shutdown),
    port("5A::progress_shutdown", "reads while other groups are down", &["M13", "K7"],
        ports_5a::progress_shutdown),
    port("5A::progress_join", "reads while other shards move", &["M13"], ports_5a::progress_join),
    port("5A::one_concurrent_clerk_reliable", "one client during changes", &["M3", "M11"],
        ports_5a::one_concurrent_clerk_reliable),
    port("5A::many_concurrent_clerk_reliable", "many clients during changes", &["M3", "M11", "V5"],
        ports_5a::many_concurrent_clerk_reliable),
    port("5A::one_concurrent_clerk_unreliable", "unreliable net, one client during changes", &["M5", "V5", "M11"],
        ports_5a::one_concurrent_clerk_unreliable),
    port("5A::many_concurrent_clerk_unreliable", "unreliable net, many clients during changes", &["M5", "V5", "M11"],
        ports_5a::many_concurrent_clerk_unreliable),
    port("5B::join_leave", "changes while a group is down", &["M8", "M4"],
        ports_recovery::join_leave).needing(&[ControllerRecovery]),
    port("5B::recover_ctrler", "a new controller finishes a change", &["M8", "M5"],
        ports_recovery::recover_ctrler).needing(&[ControllerRecovery]),
    port("5C::concurrent_reliable", "controllers compete", &["G1", "M5"],
        ports_recovery::concurrent_reliable).needing(&[ControllerRecovery]),
    port("5C::acquire_lock_concurrent_unreliable", "unreliable net, controllers compete", &["G1", "M5"],
        ports_recovery::acquire_lock_concurrent_unreliable).needing(&[ControllerRecovery]),
    port("5C::partition_controller_join", "a controller is cut off during a join", &["M8", "M5"],
        ports_recovery::partition_controller_join).needing(&[ControllerRecovery]),
    port("5C::partition_recovery_reliable_no_clerk", "replaced controllers come back", &["M5", "M8", "G3"],
        ports_recovery::partition_recovery_reliable_no_clerk).needing(&[ControllerRecovery]),
    port("5C::partition_recovery_unreliable_no_clerk", "unreliable net, replaced controllers come back", &["M5", "M8", "G3"],
        ports_recovery::partition_recovery_unreliable_no_clerk).needing(&[ControllerRecovery]),
    port("5C::partition_recovery_reliable_clerks", "replaced controllers come back, many clients", &["M5", "M8", "V5"],
        ports_recovery::partition_recovery_reliable_clerks).needing(&[ControllerRecovery]),
    port("5C::partition_recovery_unreliable_clerks", "unreliable net, replaced controllers come back, many clients", &["M5", "M8", "V5"],
        ports_recovery::partition_recovery_unreliable_clerks).needing(&[ControllerRecovery]),
    targeted("5X::former_owner", "requests to a group that has given the shard away", &["M3"],
        stale_clients::former_owner),
    targeted("5X::restored_owners", "owners after a restart from a snapshot", &["M9", "M3"],
        stale_clients::restored_owners).needing(&[Snapshots]),
    targeted("5X::installed_owners", "owners after a leader's snapshot", &["M9", "M3"],
        stale_clients::installed_owners).needing(&[Snapshots]),
    targeted("5X::departed_group", "requests to a group that is gone", &["M11"],
        stale_clients::departed_group),
    targeted("5X::moved_before_reply", "a put whose shard moves before its reply arrives", &["V5", "M7"],
        stale_clients::moved_before_reply),
    targeted("5X::slow_move", "a move that lasts 30 s", &["M11", "M8"], stale_clients::slow_move),
    targeted("5X::lost_replies", "a controller loses its replies", &["G1", "M5"],
        stale_controllers::lost_replies),
    targeted("5X::rival_controllers", "two configurations for one number", &["G1", "M4"],
        stale_controllers::rival_controllers).needing(&[ControllerRecovery]),
    targeted("5X::late_move", "a paused controller goes on after its change was finished", &["M5", "M8"],
        stale_controllers::late_move).needing(&[ControllerRecovery]),
    targeted("5X::late_publication", "a paused controller goes on after one more change", &["M5", "G3"],
        stale_controllers::late_publication).needing(&[ControllerRecovery]),
    targeted("5X::late_recovery", "a controller is paused in `InitController`", &["M5", "M8", "G3"],
        stale_controllers::late_recovery).needing(&[ControllerRecovery]),
    targeted("5X::late_move_after_restart", "a paused controller goes on after the groups have restarted", &["M9", "M5"],
        stale_controllers::late_move_after_restart).needing(&[ControllerRecovery, Snapshots]),
    random("5R::faults", "random faults, changes and clients", &["M9", "M3", "M5"], randomized::faults),
    random("5R::paused_controllers", "random faults, and controllers that compete and pause", &["M5", "M9", "M8"],
        randomized::paused_controllers).needing(&[ControllerRecovery]),
];
