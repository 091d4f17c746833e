//! A leader that all servers follow, and the check that it stays.

use std::time::Duration;

use lab_harness::cluster::Cluster;
use lab_harness::rules::{Act, Breach};
use labapi::State;

use crate::links::{Cuts, TWO_TIMEOUTS, heal};
use crate::progress::states;

/// A leader with its term.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Tenure {
    pub(crate) leader: usize,
    pub(crate) term: u64,
}

impl Tenure {
    /// The tenure of `leader`, or `None` if that server does not claim to lead.
    pub(crate) fn observe(cluster: &Cluster, leader: usize) -> Option<Self> {
        let state = cluster.state(leader)?;
        state.is_leader.then_some(Self { leader, term: state.term })
    }

    /// The server with the highest term that claims to lead.
    pub(crate) fn latest(cluster: &Cluster) -> Option<Self> {
        cluster
            .all()
            .filter_map(|server| Self::observe(cluster, server))
            .max_by_key(|tenure| tenure.term)
    }

    /// Waits until all running servers have applied a new command of one leader. They must be connected.
    pub(crate) fn settle(cluster: &Cluster, limit: Duration) -> Self {
        const TRIES: usize = 5;
        let running_count = cluster.all().filter(|server| cluster.is_up(*server)).count();
        for _ in 0..TRIES {
            let before = Self::latest(cluster);
            cluster.agree_within(limit, running_count);
            if let Some(tenure) = before.filter(|it| it.holds(cluster)) {
                return tenure;
            }
        }
        cluster.not_reached("a leader that keeps its term during one agreement")
    }

    /// Whether the server still claims to lead this term.
    pub(crate) fn holds(self, cluster: &Cluster) -> bool {
        cluster.state(self.leader) == Some(State { term: self.term, is_leader: true })
    }

    /// Checks that the leader keeps its term now, and for this much more `time`. Its links to a
    /// majority must have worked since `settle`.
    pub(crate) fn check_lasts(self, cluster: &Cluster, time: Duration) {
        if cluster.wait_until(time, 50, || !self.holds(cluster)) {
            let Self { leader, term } = self;
            cluster.fail_by(
                Act::Nothing(leader),
                Breach::LEADER_DISTURBED,
                format!("leader {leader} to keep term {term}: its links to a majority have worked all the time"),
                states(cluster),
            );
        }
    }

    /// Checks that the leader stays while a follower is cut off with one partner after another. The
    /// follower reaches a majority only if it adds up the answers to different pre-votes. Needs
    /// five or more servers, all up and connected.
    pub(crate) fn check_outlasts_minorities(self, cluster: &Cluster) {
        let absent = cluster.after(self.leader, 1);
        for steps in 1..cluster.quorum().size() {
            // The follower is then cut off alone, so its pre-vote ends and the partner finds the
            // leader again.
            for side in [&[absent, cluster.after(absent, steps)][..], &[absent]] {
                Cuts::only_around(cluster, side);
                self.check_lasts(cluster, TWO_TIMEOUTS);
            }
        }
        heal(cluster);
        self.check_lasts(cluster, Duration::from_secs(1));
    }
}
