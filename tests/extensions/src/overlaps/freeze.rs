//! Stops the work of a leader in a random phase, without knowing the format of its messages.
//!
//! In any design, a phase ends with a request or a reply. So each link of the leader delivers a
//! random number of messages, or *hops*. With 0 the peer gets nothing, with 1 its reply is held,
//! with 2 it misses the outcome, and so on.

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use lab_harness::cluster::Cluster;
use lab_harness::random::{Random, pick};
use lab_harness::rules::{counted, servers};
use rand::RngExt;

use crate::membership::targets::Settled;
use crate::messages::{Late, hold_next};

pub(super) struct Freeze {
    leader: usize,
    /// The hops for each server. `None` if it stays connected to the leader.
    hops: Vec<Option<usize>>,
}

impl Freeze {
    pub(super) fn draw(cluster: &Cluster, settled: &Settled, random: &mut Random) -> Self {
        const HOPS: &[usize] = &[0, 0, 0, 0, 1, 1, 1, 1, 2, 3, 4, 5];
        let leader = settled.tenure.leader;
        // Independent draws would seldom leave all peers in the same phase.
        let common = pick(random, HOPS);
        let voter_odds = pick(random, &[0.0, 0.0, 0.4]);
        let draw_hops = |server| {
            let odds = if settled.voters.contains(&server) { voter_odds } else { 0.7 };
            let hops = if random.random_bool(0.85) { common } else { pick(random, HOPS) };
            (server != leader && !random.random_bool(odds)).then_some(hops)
        };
        Self { leader, hops: cluster.all().map(draw_hops).collect() }
    }

    /// Allows `peer` one more round trip, which it needs to tell the leader that its log is behind.
    pub(super) fn allow_repair(&mut self, peer: usize) {
        self.hops[peer] = self.hops[peer].map(|hops| hops + 2);
    }

    /// The leader, and the servers that stay connected to it.
    pub(super) fn side(&self) -> Vec<usize> {
        self.servers_with(None)
    }

    /// Holds the leader's messages beyond each link's hops, for the next `window`.
    pub(super) fn begin(&self, cluster: &Cluster, window: Duration) -> Late {
        self.describe(cluster, window);
        let leader = self.leader;
        let hops = self.hops.clone();
        let reply_counts: Vec<_> = cluster.all().map(|_| AtomicUsize::new(0)).collect();
        hold_next(cluster, window.as_millis() as u64, move |it| {
            let peer = match (it.caller(), it.called()) {
                (Some(one), Some(peer)) | (Some(peer), Some(one)) if one == leader => peer,
                _ => return false,
            };
            let hop = if it.is_request() {
                2 * reply_counts[peer].load(Ordering::SeqCst) + 1
            } else {
                2 * reply_counts[peer].fetch_add(1, Ordering::SeqCst) + 2
            };
            hops[peer].is_some_and(|most| most < hop)
        })
    }

    fn describe(&self, cluster: &Cluster, window: Duration) {
        for &hops in self.hops.iter().flatten().collect::<BTreeSet<_>>() {
            let leader = self.leader;
            let peers = servers(&self.servers_with(Some(hops)));
            let from = match hops {
                0 => String::new(),
                _ if hops % 2 == 0 => {
                    format!(", after {} on each link", counted(hops / 2, "reply", "replies"))
                }
                _ => format!(", from reply {} of each link on", hops / 2 + 1),
            };
            cluster.describe_phase(&format!(
                "for {} ms, the messages between server {leader} and {peers} are held{from}",
                window.as_millis()
            ));
        }
    }

    fn servers_with(&self, hops: Option<usize>) -> Vec<usize> {
        (0..self.hops.len()).filter(|server| self.hops[*server] == hops).collect()
    }
}
