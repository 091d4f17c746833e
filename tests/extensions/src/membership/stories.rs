//! Fault schedules around one configuration change. Each begins with settled voters, and with all
//! servers up and connected.

use std::time::Duration;

use lab_harness::Quorum;
use lab_harness::cluster::{Cluster, discard};
use lab_harness::messages::{Envelope, Kind};
use lab_harness::rules::servers;
use lab_harness::rules::voters::{ServerSet, can_commit_alone};
use labrpc_host::Hold;
use labrt_host::now;

use super::probe::{ELECTION_TIME, check_no_quorum, check_quorum_commits};
use super::sweep::Stopped;
use super::targets::{Operator, Settled, settle_target};
use crate::links::{Cuts, TWO_TIMEOUTS, heal};

/// Long enough for a change on ordinary links, but usually too short for a leader to notice that it
/// has lost its quorum.
pub(crate) const STEP_TIME: Duration = Duration::from_millis(400);

pub(crate) fn crash_all(cluster: &Cluster, which: &[usize]) {
    if !which.is_empty() {
        cluster.describe_phase(&format!("crash of {}", servers(which)));
    }
    which.iter().for_each(|server| cluster.crash(*server));
}

/// Cuts `side` off, and gives `target` to its leader. If no correct design could commit there,
/// checks that the submission does not.
pub(crate) fn isolate_with_target(
    cluster: &Cluster,
    settled: &Settled,
    side: &[usize],
    target: &ServerSet,
) {
    Cuts::split(cluster, side);
    if can_commit_alone(&side.iter().copied().collect(), &settled.voters, target) {
        give_target(cluster, side, target, ELECTION_TIME);
    } else {
        describe_target(cluster, side, target);
        check_no_quorum(cluster, side, Some(target));
    }
}

/// Crashes all voters but a bare majority, and sets a target that adds `spare`, a non-voter that is
/// cut off. Commands must still commit. Returns that majority.
pub(crate) fn add_absent_spare(
    cluster: &Cluster,
    settled: &Settled,
    spare: usize,
    limit: Duration,
) -> Vec<usize> {
    let leader = settled.tenure.leader;
    let target = settled.with(spare);
    let mut majority = [vec![leader], settled.followers()].concat();
    let down = majority.split_off(Quorum::new(majority.len()).size());
    Cuts::split(cluster, &[spare]);
    // A design may keep its non-voters up to date. After this restart, the next leader has never
    // heard from `spare`.
    cluster.describe_phase(&format!("server {leader} restarts"));
    cluster.restart(leader);
    crash_all(cluster, &down);
    check_quorum_commits(cluster, &majority, None, limit);
    give_target(cluster, &majority, &target, TWO_TIMEOUTS);
    check_quorum_commits(cluster, &majority, Some(&target), limit);
    majority
}

/// The leader is cut off, and removes a follower. The others overwrite that change, so the former leader
/// must forget both the change and its target. There must be three or more voters.
pub(crate) fn undo_step(cluster: &Cluster, settled: &Settled, limit: Duration) {
    let leader = settled.tenure.leader;
    let followers = settled.followers();
    isolate_with_target(cluster, settled, &[leader], &settled.without(followers[0]));
    check_quorum_commits(cluster, &followers, None, limit);
    heal(cluster);
    check_quorum_commits(cluster, &[leader], None, limit);
    settle_target(cluster, &settled.voters, limit);

    let half = [&[leader], &followers[1..settled.voters.len() / 2]].concat();
    Cuts::split(cluster, &half);
    check_no_quorum(cluster, &half, None);
    heal(cluster);
    check_quorum_commits(cluster, &Vec::from_iter(settled.voters.clone()), None, limit);

    // The former leader is now likely to lead again, and must not resume its old target.
    Cuts::all_but_links_of(cluster, leader);
    cluster.wait_until(TWO_TIMEOUTS, 100, || cluster.leader_now(&[leader]).is_some());
    Operator::new(cluster, &[leader], None).work_for(STEP_TIME);
}

/// Adds `spare` to the voters, and asks the leader to hand over to it. After `count` requests with
/// entries, the next ones do not reach `spare`, so its log may lack its own promotion. Returns how
/// many had passed.
///
/// No transfer has to succeed here, and a solution without part 5B declines it.
pub(crate) fn transfer_to_newcomer(
    cluster: &Cluster,
    settled: &Settled,
    spare: usize,
    count: usize,
) -> usize {
    let leader = settled.tenure.leader;
    let target = settled.with(spare);
    let carries_log = move |it: &Envelope<'_>| {
        it.is_request()
            && it.called() == Some(spare)
            && matches!(it.kind(), Some(Kind::AppendEntries | Kind::InstallSnapshot))
    };
    let stopped = Stopped::after(cluster, &target, count, carries_log);
    // The other voters can commit the promotion without `spare`.
    Operator::new(cluster, &[leader], Some(&target)).work_for(STEP_TIME / 2);
    cluster.describe_phase(&format!("server {leader} is asked to hand over to server {spare}"));
    cluster.transfer_leadership(leader, spare);
    cluster.sleep_ms(1000);
    stopped.resume()
}

/// With four voters, two leaders each make a change that the other does not hear of. Each adds one
/// of the `spares`, or else removes a voter. After the second leader has won, `head_start` more
/// messages arrive before it is cut off.
///
/// Only safety is checked: the harness compares the applied entries.
pub(crate) fn fork_steps(
    cluster: &Cluster,
    settled: &Settled,
    spares: Option<[usize; 2]>,
    head_start: usize,
) {
    let first = settled.tenure.leader;
    let mut others = settled.followers();
    let target = spares.map_or_else(|| settled.without(others[0]), |it| settled.with(it[0]));
    let mut first_side: Vec<usize> = [first].into_iter().chain(spares.map(|it| it[0])).collect();
    let election = hold_among(cluster, others.clone());
    Cuts::split(cluster, &first_side);
    describe_target(cluster, &first_side, &target);
    // If the logs fork at the change itself, a failure can name the quorums of both branches.
    Operator::new(cluster, &first_side, Some(&target))
        .with_commands_after(STEP_TIME / 2)
        .work_for(STEP_TIME);
    crash_all(cluster, &[first]);

    let Some(second) = step_through(cluster, &election, &others, head_start) else {
        return discard(election);
    };
    others.retain(|server| *server != second);
    let target = spares.map_or_else(|| settled.without(first), |it| settled.with(it[1]));
    let side: Vec<usize> = [second, others[0]].into_iter().chain(spares.map(|it| it[1])).collect();
    Cuts::split(cluster, &side);
    discard(election);
    give_target(cluster, &side, &target, 2 * STEP_TIME);
    crash_all(cluster, &[second]);

    first_side.push(others[1]);
    cluster.describe_phase(&format!("server {first} restarts"));
    cluster.restart(first);
    Operator::new(cluster, &first_side, None).work_until(TWO_TIMEOUTS, |operator| {
        operator.commands.iter().any(|it| !it.delivered_by(cluster).is_empty())
    });
}

fn hold_among(cluster: &Cluster, servers: Vec<usize>) -> Hold {
    cluster.hold(move |it| {
        [it.caller(), it.called()].iter().all(|end| end.is_some_and(|end| servers.contains(&end)))
    })
}

/// Releases the held messages one by one until a server has won, and then `more` further messages.
/// Returns the winner, or `None` if time runs out.
pub(crate) fn step_through(
    cluster: &Cluster,
    election: &Hold,
    among: &[usize],
    more: usize,
) -> Option<usize> {
    cluster.describe_phase("the messages of the next election arrive one by one");
    let end = now() + TWO_TIMEOUTS;
    let release_one = || {
        election.release(election.wait(1, end.checked_sub(now())?)?.first()?.call());
        cluster.sleep_ms(2);
        Some(())
    };
    loop {
        release_one()?;
        if let Some(winner) = cluster.winner_now(among) {
            (0..more).try_for_each(|_| release_one())?;
            return Some(winner);
        }
    }
}

fn give_target(cluster: &Cluster, side: &[usize], target: &ServerSet, time: Duration) {
    describe_target(cluster, side, target);
    Operator::new(cluster, side, Some(target)).work_for(time);
}

pub(crate) fn describe_target(cluster: &Cluster, side: &[usize], target: &ServerSet) {
    let side = ServerSet::from_iter(side.iter().copied());
    cluster.describe_phase(&format!(
        "each leader among {side:?} gets the target configuration {target:?}"
    ));
}
