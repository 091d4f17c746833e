//! Part 4A: the shard controller. Each step of MIT's two long tests is a test of its own.
//!
//! The harness checks every answer at once. At the end, `check_configs` finds the change that made
//! each configuration, and compares its moves with the true minimum.

use labapi::{GroupId, SHARD_COUNT};

use super::*;

/// Runs `scenario` with three servers in a reliable network, and checks all configurations.
fn run(lab: &Lab, scenario: impl FnOnce(&CtrlerCluster, &mut Admin)) {
    let cluster = lab.ctrler_cluster(3, Net::Reliable);
    scenario(&cluster, &mut cluster.admin());
    cluster.check_configs();
}

/// Ten clients do `work` at the same time, each with its own number.
fn at_once(cluster: &CtrlerCluster, work: fn(&mut Admin, GroupId)) {
    let spawn = |number| {
        let mut admin = cluster.admin();
        thread::spawn(move || work(&mut admin, number))
    };
    join_all((0..10).map(spawn).collect());
}

fn join_and_leave(admin: &mut Admin) {
    admin.query(None);
    for group in [1, 2] {
        admin.join(&[group]);
        admin.query(None);
    }
    for group in [1, 2] {
        admin.leave(&[group]);
        admin.query(None);
    }
}

/// Goal: groups join and leave with their servers, and always share all shards.
pub(crate) fn join_leave(lab: &Lab) {
    run(lab, |_, admin| join_and_leave(admin));
}

/// Goal: old configurations stay the same while each server in turn is down. Number 5 does not exist yet.
pub(crate) fn old_configurations(lab: &Lab) {
    run(lab, |cluster, admin| {
        join_and_leave(admin);
        for server in cluster.all() {
            cluster.crash(server);
            (0..=5).for_each(|number| drop(admin.query(Some(number))));
            cluster.restart_servers(&[server]);
        }
    });
}

/// Goal: a move changes one owner, and makes a configuration even if that owner stays the same.
pub(crate) fn moves(lab: &Lab) {
    let halves = |low: GroupId, high: GroupId| -> [GroupId; SHARD_COUNT] {
        std::array::from_fn(|shard| if shard < SHARD_COUNT / 2 { low } else { high })
    };
    let move_all = |admin: &mut Admin, owners: [GroupId; SHARD_COUNT]| {
        for (shard, owner) in owners.into_iter().enumerate() {
            admin.move_shard(shard, owner);
            admin.query(None);
        }
    };
    run(lab, |cluster, admin| {
        admin.join(&[503]);
        admin.join(&[504]);
        let owners = halves(503, 504);
        move_all(admin, owners);
        // MIT's test checks only this.
        let found = admin.query(None).shards;
        if found != owners {
            let expected = format!("the owners {owners:?} after a move of each shard");
            cluster.fail(Breach::MOVE_LOST, expected, format!("they are {found:?}"));
        }
        // Each shard gets a new owner in at least one of the rounds.
        move_all(admin, halves(504, 503));
        admin.leave(&[503]);
        admin.leave(&[504]);
    });
}

/// Goal: concurrent joins and leaves take effect one after the other.
pub(crate) fn concurrent(lab: &Lab) {
    run(lab, |cluster, _| {
        at_once(cluster, |admin, number| {
            let group = 100 + 10 * number;
            admin.join(&[group + 1000]);
            admin.join(&[group]);
            admin.leave(&[group + 1000]);
            admin.query(None);
        });
    });
}

/// Goal: each of fifteen joins moves the fewest shards.
pub(crate) fn minimal_joins(lab: &Lab) {
    run(lab, |_, admin| (1..=15).for_each(|group| admin.join(&[group])));
}

/// Goal: each of fifteen leaves moves the fewest shards.
pub(crate) fn minimal_leaves(lab: &Lab) {
    run(lab, |_, admin| {
        admin.join(&Vec::from_iter(1..=15));
        (11..=15).chain(1..=10).for_each(|group| admin.leave(&[group]));
    });
}

/// Goal: the same with three groups, where the shares are not equal.
pub(crate) fn minimal_again(lab: &Lab) {
    run(lab, |_, admin| {
        (1..=3).for_each(|group| admin.join(&[group]));
        admin.leave(&[1]);
    });
}

/// Goal: several groups join or leave in one configuration.
pub(crate) fn multi_join_leave(lab: &Lab) {
    run(lab, |_, admin| {
        admin.join(&[1, 2]);
        admin.query(None);
        admin.join(&[3]);
        admin.query(None);
        admin.leave(&[1, 3]);
        admin.query(None);
        admin.leave(&[2]);
    });
}

/// Goal: the same with ten clients at once.
pub(crate) fn multi_concurrent(lab: &Lab) {
    run(lab, |cluster, _| {
        at_once(cluster, |admin, number| {
            let group = 1000 + number;
            admin.join(&[group, group + 1000, group + 2000]);
            admin.leave(&[group + 1000, group + 2000]);
            admin.query(None);
        });
    });
}

/// Goal: a join of several groups moves the fewest shards.
pub(crate) fn multi_minimal_joins(lab: &Lab) {
    run(lab, |_, admin| {
        for groups in [9..=10, 7..=8, 4..=6, 1..=3, 11..=15] {
            admin.join(&Vec::from_iter(groups));
        }
    });
}

/// Goal: a leave of several groups moves the fewest shards.
pub(crate) fn multi_minimal_leaves(lab: &Lab) {
    run(lab, |_, admin| {
        admin.join(&Vec::from_iter(1..=15));
        for groups in [11..=15, 1..=3, 4..=6, 7..=8] {
            admin.leave(&Vec::from_iter(groups));
        }
    });
}

/// Goal: the next leader has the same configurations.
pub(crate) fn same_after_crash(lab: &Lab) {
    run(lab, |cluster, admin| {
        admin.join(&[1, 2, 3]);
        admin.join(&[4, 5, 6, 7]);
        admin.leave(&[2]);
        cluster.check_configs();
        cluster.crash(cluster.leader());
    });
}
