//! Part 5C: changes of the voters.
//!
//! A *target* is the set of voters that the test asks for. Each scenario ends with a *probe*: a
//! partition that checks which servers really form a quorum.

use lab_harness::cluster::Interval;
use lab_harness::messages::Envelope;
use lab_harness::rules::voters::ServerSet;

use super::*;
use crate::membership::probe::{
    ELECTION_TIME, check_no_quorum, check_quorum_commits, probe, restart_all,
};
use crate::membership::stories::{
    add_absent_spare, fork_steps, isolate_with_target, transfer_to_newcomer, undo_step,
};
use crate::membership::sweep::{Stopped, sweep};
use crate::membership::targets::{Operator, Settled, settle_target};

/// Starts a cluster of `servers` servers, of which the first `initial_voters` are voters.
fn found(lab: &Lab, initial_voters: usize, servers: usize, snapshots: Option<Interval>) -> Cluster {
    lab.lift_time_limits();
    let cluster = lab.cluster_with_voters(servers, (0..initial_voters).collect(), snapshots);
    cluster.network().set_long_delays(false);
    cluster
}

fn reach(cluster: &Cluster, target: impl IntoIterator<Item = usize>) -> Settled {
    settle_target(cluster, &target.into_iter().collect(), AGREEMENT_LIMIT)
}

fn reach_and_probe(lab: &Lab, cluster: &Cluster, target: impl IntoIterator<Item = usize>) {
    probe(cluster, &reach(cluster, target), AGREEMENT_LIMIT, &mut generator(lab));
}

fn involves(message: &Envelope<'_>, server: usize) -> bool {
    [message.caller(), message.called()].contains(&Some(server))
}

/// Goal: the quorums follow the voters up and down, and removed servers can return.
pub(crate) fn grow_and_shrink(lab: &Lab) {
    let cluster = &found(lab, 3, 5, None);
    for target in [0..3, 0..5, 1..5, 4..5, 2..5] {
        reach_and_probe(lab, cluster, target);
    }
}

/// Goal: a learner that never answers stops no command, and the next target configuration replaces the one
/// that waits for it.
pub(crate) fn absent_newcomer(lab: &Lab) {
    let cluster = &found(lab, 3, 5, None);
    let mut target = add_absent_spare(cluster, &reach(cluster, 0..3), 3, AGREEMENT_LIMIT);
    target.push(4);
    reach(cluster, target.clone());
    heal(cluster);
    reach_and_probe(lab, cluster, target);
}

/// Goal: removed servers disturb nobody. At no moment can both the old and the new voters go on alone.
pub(crate) fn replace_all(lab: &Lab) {
    let cluster = &found(lab, 3, 6, None);
    reach(cluster, 0..3);
    let mut settled = reach(cluster, 3..6);
    settled.tenure.check_lasts(cluster, 10 * SECOND);

    sweep(cluster, 4, |count| {
        let spares = settled.spares(cluster);
        let target = ServerSet::from_iter(spares.clone());
        let stopped = Stopped::after(cluster, &target, count, |_| true);
        Cuts::split(cluster, &spares);
        let passed_count = stopped.resume();
        Operator::new(cluster, &cluster.everyone(), Some(&target)).work_for(ELECTION_TIME);
        heal(cluster);
        settled = reach(cluster, target);
        passed_count
    });
    reach_and_probe(lab, cluster, settled.voters);
}

/// Goal: the leader of three or of two voters can be removed, at whichever moment it restarts.
pub(crate) fn remove_leader(lab: &Lab) {
    let cluster = &found(lab, 3, 3, None);
    for size in [3, 2] {
        sweep(cluster, 4, |count| {
            let settled = reach(cluster, 0..size);
            let leader = settled.tenure.leader;
            let stopped = Stopped::after(cluster, &settled.without(leader), count, |_| true);
            cluster.describe_phase(&format!("server {leader} restarts"));
            cluster.restart(leader);
            let passed_count = stopped.resume();
            reach(cluster, settled.without(leader));
            passed_count
        });
    }
    reach_and_probe(lab, cluster, 1..3);
}

/// Goal: no target configuration gives a leader a quorum that it does not have. It cannot shed the voters that it
/// has lost, count its learners, or count itself while it leaves.
pub(crate) fn lonely_leader(lab: &Lab) {
    let cluster = &found(lab, 5, 5, None);
    for (size, follower_count) in [(5, 0), (5, 1), (3, 0)] {
        let settled = reach(cluster, 0..size);
        let followers = settled.followers();
        let spares = settled.spares(cluster);
        let side = [&[settled.tenure.leader], &followers[..follower_count], &spares].concat();
        isolate_with_target(cluster, &settled, &side, &side.iter().copied().collect());
        heal(cluster);
    }
    let settled = reach(cluster, 0..4);
    let side = [settled.tenure.leader, settled.followers()[0]];
    isolate_with_target(cluster, &settled, &side, &settled.without(side[0]));
    heal(cluster);
    reach_and_probe(lab, cluster, 0..3);
}

/// Goal: two leaders' configuration changes never both commit. The first version of the thesis
/// allowed that.
pub(crate) fn two_changes(lab: &Lab) {
    let cluster = &found(lab, 4, 6, None);
    for head_start in [0, lab.random(1..6)] {
        for spares in [Some([4, 5]), None] {
            fork_steps(cluster, &reach(cluster, 0..4), spares, head_start);
            heal(cluster);
        }
    }
    reach_and_probe(lab, cluster, 0..5);
}

/// Goal: a server forgets a configuration change when its entry is overwritten, and a target when
/// its leadership ends.
pub(crate) fn undone_change(lab: &Lab) {
    let cluster = &found(lab, 4, 4, None);
    undo_step(cluster, &reach(cluster, 0..4), AGREEMENT_LIMIT);
    heal(cluster);
    reach_and_probe(lab, cluster, 0..3);
}

/// Goal: a change survives a restart of all servers at any moment. If the leader crashes, the
/// others keep committing, even if they need the vote of a learner that has not heard that it was
/// added. A transfer to such a learner does no harm either.
pub(crate) fn interrupted_change(lab: &Lab) {
    const SPARE: usize = 3;
    let cluster = &found(lab, 3, 4, None);
    let target = &ServerSet::from_iter(0..4);
    sweep(cluster, 6, |count| {
        reach(cluster, 0..3);
        let stopped = Stopped::after(cluster, target, count, |_| true);
        restart_all(cluster);
        let passed_count = stopped.resume();
        reach(cluster, 0..4);
        passed_count
    });
    sweep(cluster, 6, |count| {
        let settled = reach(cluster, 0..3);
        let leader = settled.tenure.leader;
        let stopped = Stopped::after(cluster, target, count, |it| involves(it, SPARE));
        Cuts::make(cluster, |from, to| [(leader, SPARE), (SPARE, leader)].contains(&(from, to)));
        let passed_count = stopped.resume();
        Operator::new(cluster, &[leader], Some(target))
            .work_for(Duration::from_millis(lab.random(0..250)));
        crash(cluster, leader);
        check_quorum_commits(cluster, &settled.followers(), None, AGREEMENT_LIMIT);
        heal(cluster);
        reach(cluster, 0..4);
        passed_count
    });
    sweep(cluster, 6, |count| {
        let passed_count = transfer_to_newcomer(cluster, &reach(cluster, 0..3), SPARE, count);
        reach(cluster, 0..4);
        passed_count
    });
    reach_and_probe(lab, cluster, 0..4);
}

/// Goal: a snapshot from any moment of a change carries the voters at its index, both to a follower
/// and through a restart.
pub(crate) fn voters_in_snapshot(lab: &Lab) {
    let cluster = &found(lab, 3, 5, Some(Interval { entries: 1, only: None }));
    let target = &ServerSet::from_iter(0..5);
    sweep(cluster, 6, |count| {
        let absent = reach(cluster, 0..3).followers()[0];
        Cuts::split(cluster, &[absent]);
        let stopped = Stopped::after(cluster, target, count, move |it| !involves(it, absent));
        cluster.describe_phase(&format!("the links of server {absent} work again"));
        cluster.network().mend_all();
        cluster.sleep_ms(300);
        restart_all(cluster);
        let passed_count = stopped.resume();
        reach(cluster, 0..5);
        passed_count
    });

    // A follower may save the voters of a snapshot, but still count the initial voters. A restart
    // would hide that bug, so this part has none.
    let followers = reach(cluster, 0..3).followers();
    Cuts::split(cluster, &followers[..1]);
    Stopped::after(cluster, target, usize::MAX, |_| true).resume();
    heal(cluster);
    reach(cluster, 0..5);
    Cuts::split(cluster, &followers);
    check_no_quorum(cluster, &followers, None);
    heal(cluster);
    reach_and_probe(lab, cluster, 0..5);
}
