//! Uses partitions to check that the servers' real quorums match the voters that `voters_at`
//! returns.

use std::time::Duration;

use lab_harness::cluster::Cluster;
use lab_harness::random::Random;
use lab_harness::rules::voters::{ServerSet, in_words};
use lab_harness::rules::{Act, Breach, counted, seconds};
use rand::RngExt;
use rand::seq::SliceRandom;

use super::targets::{Operator, Settled, outside_of};
use crate::links::{Cuts, heal};
use crate::progress::{states, term_max};
use crate::tenure::Tenure;

/// Servers that believe that they are a quorum usually elect a leader within this time. No test
/// requires that.
pub(crate) const ELECTION_TIME: Duration = Duration::from_secs(2);

/// Separates a bare majority of the voters from all other servers. The majority must commit, and
/// the rest must not. All servers must be up and connected.
pub(crate) fn probe(cluster: &Cluster, settled: &Settled, limit: Duration, random: &mut Random) {
    let majority = settled.bare_majority(random);
    let rest = outside_of(cluster, &majority);
    if !rest.is_empty() {
        Cuts::split(cluster, &rest);
    }
    if random.random_bool(0.4) {
        restart_all(cluster);
    }
    check_no_quorum(cluster, &rest, None);
    check_quorum_commits(cluster, &majority, None, limit);
    heal(cluster);
}

pub(crate) fn restart_all(cluster: &Cluster) {
    cluster.describe_phase("all servers restart");
    cluster.restart_servers(&cluster.everyone());
}

/// Checks that all these `voters` apply a new command within `limit`. Meanwhile each leader gets
/// `target`, if there is one.
pub(crate) fn check_quorum_commits(
    cluster: &Cluster,
    voters: &[usize],
    target: Option<&ServerSet>,
    limit: Duration,
) {
    let wanted = ServerSet::from_iter(voters.iter().copied());
    let mut operator = Operator::new(cluster, &cluster.everyone(), target);
    let is_done = |it: &mut Operator<'_>| {
        it.commands.iter().any(|command| command.delivered_by(cluster).is_superset(&wanted))
    };
    if !operator.work_until(limit, is_done) {
        let commands = counted(operator.commands.len(), "command", "commands");
        cluster.fail_after(
            limit,
            Breach::QUORUM_STUCK,
            format!("all of {wanted:?} to apply a new command in under {}", seconds(limit)),
            format!("`start` accepted {commands} in that time; {}", states(cluster)),
        );
    }
}

/// Checks that `side` neither wins a new election nor applies a new command. `side` must just have
/// been cut off, and no safe change toward `target` may make it a quorum.
pub(crate) fn check_no_quorum(cluster: &Cluster, side: &[usize], target: Option<&ServerSet>) {
    check_no_quorum_for(cluster, side, target, ELECTION_TIME);
}

fn check_no_quorum_for(
    cluster: &Cluster,
    side: &[usize],
    target: Option<&ServerSet>,
    time: Duration,
) {
    let own = ServerSet::from_iter(side.iter().copied());
    let voters = in_words(&cluster.voters());
    let reason = format!("that side is cut off, and is no quorum of {voters}");
    let others = outside_of(cluster, side);
    let rival = if cluster.has_quorum(&others) {
        format!(
            "\nso {own:?} has acted as a quorum, and shares no server with the quorum {:?} of {voters}",
            ServerSet::from_iter(others)
        )
    } else {
        String::new()
    };
    let before = term_max(cluster, &cluster.everyone());
    Operator::new(cluster, side, target).work_until(time, |operator| {
        if let Some(Tenure { leader, term }) = operator.leaders.iter().find(|it| before < it.term) {
            let expected = format!("no election among {own:?}: {reason}");
            let seen = format!("server {leader} leads term {term}, which began after the cut{rival}");
            cluster.fail_by(Act::Election(*leader), Breach::NO_QUORUM_ELECTS, expected, seen);
        }
        for command in &operator.commands {
            if let Some(&server) = command.delivered_by(cluster).first() {
                let index = command.index;
                let at = seconds(command.at);
                let expected = format!("no commit among {own:?}: {reason}");
                let seen = format!("server {server} applied index {index}, whose command came at {at}, after the cut{rival}");
                cluster.fail_by(Act::Applied { server, index }, Breach::NO_QUORUM_COMMITS, expected, seen);
            }
        }
        false
    });
}

/// A server that may count the wrong voters.
pub(crate) struct Suspect {
    pub(crate) server: usize,
    /// The voter that is most likely missing from this server's configuration.
    pub(crate) may_miss: usize,
}

/// Cuts `suspect` off with all non-voters and up to half of the voters, and checks that this side
/// is no quorum. It may act as one if `suspect` uses an earlier or an overwritten configuration.
pub(crate) fn probe_minority(
    cluster: &Cluster,
    settled: &Settled,
    suspect: Suspect,
    random: &mut Random,
) {
    let mut side = Vec::from_iter(settled.voters.clone());
    side.shuffle(random);
    // A leader on that side would keep the suspect from starting an election.
    side.sort_by_key(|&it| {
        (it != suspect.server, it == suspect.may_miss, it == settled.tenure.leader)
    });
    side.truncate(side.len() / 2);
    side.extend(settled.spares(cluster));
    if side.contains(&suspect.server) {
        Cuts::split(cluster, &side);
        check_no_quorum_for(cluster, &side, None, ELECTION_TIME * 3 / 5);
        heal(cluster);
    }
}
