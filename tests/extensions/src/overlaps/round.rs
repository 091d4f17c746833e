//! One round: the test freezes a leader's calls in some phase, and then injects random events. A
//! round checks only safety.

use std::time::Duration;

use lab_harness::cluster::Cluster;
use lab_harness::random::wide::dimensions::{SNAPSHOT_INTERVAL, SNAPSHOT_LAG};
use lab_harness::random::wide::round_trip;
use lab_harness::random::{Random, millis_up_to, pick};
use lab_harness::rules::{Occasion, seconds, servers};
use labrt::thread;
use rand::{RngExt, SeedableRng};

use super::calls::{Call, Calls};
use super::freeze::Freeze;
use crate::links::{Cuts, heal};
use crate::membership::targets::{Settled, outside_of};
use crate::messages::Late;

/// Most elections end in this time. No check depends on that.
const ELECTION_WAIT: Duration = Duration::from_millis(1200);

pub(super) struct Round<'a> {
    cluster: &'a Cluster,
    /// The leader at the beginning of the round.
    leader: usize,
    freeze: Freeze,
    calls: Calls<'a>,
    held: Option<Late>,
    /// Enough time for a few commits.
    moment: Duration,
    seeds: Random,
}

impl<'a> Round<'a> {
    /// Makes the random choices for a round. Needs two or more servers, all up and connected.
    pub(super) fn draw(
        cluster: &'a Cluster,
        settled: &Settled,
        kinds: &'a [Call],
        random: &mut Random,
    ) -> Self {
        let [seeds, mut random] = [(); 2].map(|()| Random::seed_from_u64(random.random()));
        let leader = settled.tenure.leader;
        let calls = Calls::new(cluster, kinds, pick(&mut random, &cluster.all_but(leader)));
        let freeze = Freeze::draw(cluster, settled, &mut random);
        let moment = Duration::from_millis(50) + 4 * round_trip(cluster);
        Self { cluster, leader, freeze, calls, held: None, moment, seeds }
    }

    pub(super) fn peer(&self) -> usize {
        self.calls.peer
    }

    /// Runs the round. Afterwards all servers are up and connected, but some messages may still be
    /// held.
    pub(super) fn run(&mut self) {
        self.step(0.3, Self::leave_peer_behind);
        self.step(0.15, Self::delay_applies);
        self.step(1.0, |it, _| it.held = Some(it.freeze.begin(it.cluster, it.moment)));
        // A long log at this leader makes the next leader's snapshot end inside it, not beyond it.
        self.step(0.15, |it, _| it.give_commands(it.leader, 2 * it.snapshot_distance()));
        self.step(1.0, Self::call_leader);
        self.step(0.35, Self::call_leader);
        self.calls.proceed(self.moment);
        // After a transfer, the peer is a candidate or a leader that has only just won.
        self.step(0.2, |it, random| it.calls.begin_any(it.calls.peer, random));

        let side = self.freeze.side();
        let is_split = self.step(0.85, |it, _| it.split(&side));
        self.step(0.25, Self::lose_held);
        self.step(0.4, Self::add_event);
        self.step(0.1, Self::release_held);
        if is_split {
            self.replace_leader(&side);
        }
        let mut next_side = Vec::new();
        if self.step(0.2, |it, random| next_side = it.shift_partition(random)) {
            self.replace_leader(&next_side);
        }

        heal(self.cluster);
        self.step(0.3, Self::release_held);
        self.step(0.25, |it, random| {
            let trigger = pick(random, &[Occasion::SnapshotArrives, Occasion::Acknowledgement]);
            it.cluster.wait_for_occasion(trigger, None, 3 * it.moment);
            it.add_event(random);
        });
    }

    /// Ends the round after the cluster has recovered. Sometimes the first leader gets the
    /// leadership back and a read, which exposes state left over from its earlier term.
    pub(super) fn finish(mut self, settled: &Settled) {
        self.step(0.3, |it, _| {
            it.calls.transfer(settled.tenure.leader, it.leader);
            it.cluster.wait_for_occasion(Occasion::NewLeader, None, it.moment);
            it.calls.read(&[it.leader]);
        });
        drop(self.held);
        thread::sleep(self.moment);
        self.calls.finish();
    }

    /// Takes a step with these `odds`, and returns whether it did. Each step has its own random numbers, so
    /// it keeps its choices when others are left out.
    fn step(&mut self, odds: f64, act: impl FnOnce(&mut Self, &mut Random)) -> bool {
        let random = &mut Random::seed_from_u64(self.seeds.random());
        let is_taken = random.random_bool(odds) && self.cluster.begin_step().is_none();
        if is_taken {
            act(self, random);
        }
        is_taken
    }

    /// Lets the servers outside `side` elect a leader and commit, if they can. A stale read at
    /// `side` would then show.
    fn replace_leader(&mut self, side: &[usize]) {
        let cluster = self.cluster;
        let others = outside_of(self.cluster, side);
        if others.is_empty() {
            return;
        }
        let winner = cluster.leader_now(&others);
        let wait = || cluster.wait_for_occasion(Occasion::NewLeader, None, ELECTION_WAIT);
        // A single voter wins without a message.
        let Some(winner) = winner.or_else(wait).or_else(|| cluster.leader_now(&others)) else {
            return;
        };
        self.step(0.3, |it, random| it.calls.begin_any(winner, random));
        self.step(0.9, |it, _| it.calls.write(winner));
        self.calls.proceed(self.moment);
        self.step(0.9, |it, _| it.calls.read(side));
        self.step(0.5, Self::release_held);
        self.step(0.8, |it, _| it.outrun_logs(winner));
        self.step(0.2, Self::add_event);
    }

    fn call_leader(&mut self, random: &mut Random) {
        self.calls.begin_any(self.leader, random);
    }

    fn add_event(&mut self, random: &mut Random) {
        let cluster = self.cluster;
        let leader = self.leader;
        let peer = self.calls.peer;
        match random.random_range(0..9) {
            0..4 => self.call_leader(random),
            4 => self.calls.begin_any(peer, random),
            5 => self.outrun_logs(leader),
            _ => {
                let others = cluster.all_but(leader);
                let everyone = cluster.everyone();
                let leader = [leader];
                let peer = [peer];
                let hit = pick(random, &[&leader[..], &peer, &others, &everyone]);
                cluster.describe_phase(&format!("restart of {}", servers(hit)));
                cluster.restart_servers(hit);
            }
        }
        self.calls.proceed(self.moment / 2);
    }

    /// Cuts the peer off while the leader commits. The round's calls then find a peer that needs
    /// entries or a snapshot, and may have begun a pre-vote.
    fn leave_peer_behind(&mut self, random: &mut Random) {
        self.split(&[self.calls.peer]);
        self.outrun_logs(self.leader);
        self.cluster.sleep_ms(pick(random, &[0, 0, 700]));
        self.freeze.allow_repair(self.calls.peer);
        heal(self.cluster);
    }

    /// Keeps the service of the leader or the peer busy. In some designs, a configuration takes
    /// effect only when it is applied.
    fn delay_applies(&mut self, random: &mut Random) {
        let server = pick(random, &[self.leader, self.calls.peer]);
        let time = millis_up_to(random, 1500);
        self.cluster.describe_phase(&format!(
            "the service of server {server} is busy for {}",
            seconds(time)
        ));
        self.cluster.keep_service_busy(server, time);
    }

    /// Gives `leader` enough commands for a snapshot beyond the logs of the servers that it does not reach.
    fn outrun_logs(&self, leader: usize) {
        self.give_commands(leader, self.snapshot_distance());
        thread::sleep(self.moment);
    }

    /// A number of commands after which a service has made its next snapshot.
    fn snapshot_distance(&self) -> u64 {
        let drawn = |parameter| self.cluster.drawn(parameter).unwrap_or(0);
        3 + drawn(&SNAPSHOT_INTERVAL) + drawn(&SNAPSHOT_LAG)
    }

    fn give_commands(&self, leader: usize, count: u64) {
        self.cluster.describe_phase(&format!("server {leader} gets {count} commands"));
        self.cluster.start_many(leader, count);
    }

    /// Cuts the latest leader off with some others, so the rest may need the servers that were away.
    fn shift_partition(&self, random: &mut Random) -> Vec<usize> {
        let latest = self.cluster.leader_now(&self.cluster.everyone()).unwrap_or(self.leader);
        let mut side = self.cluster.everyone();
        side.retain(|server| random.random_bool(0.2) || *server == latest);
        self.split(&side);
        side
    }

    fn split(&self, side: &[usize]) {
        if side.len() < self.cluster.len() {
            Cuts::split(self.cluster, side);
        }
    }

    fn release_held(&mut self, _: &mut Random) {
        if let Some(held) = self.held.take() {
            held.release();
            thread::sleep(round_trip(self.cluster));
        }
    }

    fn lose_held(&mut self, _: &mut Random) {
        if let Some(held) = self.held.take() {
            self.cluster.describe_phase("any held messages are lost");
            held.lose();
        }
    }
}
