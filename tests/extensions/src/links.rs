//! Cuts single links for a long time, and checks that a server without a majority keeps its term.

use std::time::Duration;

use lab_harness::cluster::Cluster;
use lab_harness::rules::{Act, Breach, seconds, servers};
use labrt::thread;

use crate::progress::term_max;

/// Enough time for two election timeouts of any design that passes part 2A.
pub(crate) const TWO_TIMEOUTS: Duration = Duration::from_secs(5);

/// The links that are cut, each from one server to another.
pub(crate) struct Cuts(Vec<(usize, usize)>);

impl Cuts {
    /// Cuts the links for which `is_cut` is true, and heals all others.
    pub(crate) fn make(cluster: &Cluster, mut is_cut: impl FnMut(usize, usize) -> bool) -> Self {
        cluster.network().mend_all();
        let mut cuts = Vec::new();
        let mut phrases = Vec::new();
        for from in cluster.all() {
            let mut peers = cluster.all_but(from);
            peers.retain(|to| is_cut(from, *to));
            if !peers.is_empty() {
                phrases.push(format!("server {from} does not reach {}", servers(&peers)));
            }
            cuts.extend(peers.into_iter().map(|to| (from, to)));
        }
        cluster.describe_phase(&if cuts.is_empty() {
            "all links work".to_owned()
        } else {
            phrases.join("; ")
        });
        Self::apply(cluster, cuts)
    }

    /// Cuts `side` off from the other servers. Earlier faults stay.
    pub(crate) fn around(cluster: &Cluster, side: &[usize]) -> Self {
        cluster.describe_phase(&format!("a partition cuts off {}", servers(side)));
        let links = cluster.all().flat_map(|from| cluster.all().map(move |to| (from, to)));
        Self::apply(
            cluster,
            links.filter(|(from, to)| side.contains(from) != side.contains(to)).collect(),
        )
    }

    /// Cuts `side` off from the other servers, and heals all other links.
    pub(crate) fn only_around(cluster: &Cluster, side: &[usize]) -> Self {
        Self::make(cluster, |from, to| side.contains(&from) != side.contains(&to))
    }

    /// Like `only_around`, but with a shorter description in the report, for large clusters.
    pub(crate) fn split(cluster: &Cluster, side: &[usize]) -> Self {
        let mut side = side.to_vec();
        side.sort_unstable();
        cluster.network().mend_all();
        Self::around(cluster, &side)
    }

    /// Cuts all links except those of `server`, which is then likely to win the next election.
    pub(crate) fn all_but_links_of(cluster: &Cluster, server: usize) -> Self {
        cluster.describe_phase(&format!("only the links of server {server} work"));
        cluster.network().mend_all();
        let others = cluster.all_but(server);
        let links = others.iter().flat_map(|from| others.iter().map(|to| (*from, *to)));
        Self::apply(cluster, links.filter(|(from, to)| from != to).collect())
    }

    fn apply(cluster: &Cluster, cuts: Vec<(usize, usize)>) -> Self {
        cuts.iter().for_each(|(from, to)| cluster.cut(*from, *to));
        Self(cuts)
    }

    /// Checks Q1 for this `time`: a server that hears from no majority must not raise its term. It
    /// may only finish a pre-vote that it has begun, or adopt the term of another server.
    pub(crate) fn check_terms_stay(&self, cluster: &Cluster, time: Duration) {
        let heard = |server: usize| -> Vec<usize> {
            let is_heard =
                |from: &usize| cluster.is_up(*from) && !self.0.contains(&(*from, server));
            cluster.all().filter(is_heard).collect()
        };
        let (able, unable): (Vec<usize>, Vec<usize>) =
            cluster.all().partition(|server| cluster.quorum().is_reached_by(heard(*server).len()));
        let before = term_max(cluster, &cluster.everyone());
        thread::sleep(time);
        for server in unable {
            let term = term_max(cluster, &[server]);
            if term_max(cluster, &able).max(before + 1) < term {
                cluster.fail_by(
                    Act::Request(server),
                    Breach::TERM_RAISED_ALONE,
                    format!("server {server} to begin no election: it has heard no majority for {}", seconds(time)),
                    format!("server {server} is in term {term}; no running server was beyond term {before} before"),
                );
            }
        }
    }
}

/// Starts the servers that are down, and ends all cuts and delays of links.
pub(crate) fn heal(cluster: &Cluster) {
    cluster.describe_phase("all servers are up and connected");
    let down: Vec<usize> = cluster.all().filter(|server| !cluster.is_running(*server)).collect();
    cluster.restart_servers(&down);
    cluster.network().mend_all();
}
