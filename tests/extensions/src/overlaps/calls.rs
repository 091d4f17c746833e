//! Begins the writes, reads, transfers and configuration changes of a round, without waiting for
//! their results.

use std::time::Duration;

use lab_harness::cluster::Cluster;
use lab_harness::random::{Random, pick};
use lab_harness::rules::servers;
use lab_harness::rules::voters::{ServerSet, members};
use labrt::thread;
use rand::RngExt;

use crate::membership::targets::Operator;
use crate::reads::Readers;

#[derive(Clone, Copy)]
pub(super) enum Call {
    Write,
    Read,
    Transfer,
    Change,
}

pub(super) struct Calls<'a> {
    cluster: &'a Cluster,
    kinds: &'a [Call],
    /// The server that most transfers and changes of the round are about, so that they collide.
    pub(super) peer: usize,
    reads: Vec<Readers>,
    change: Option<Operator<'a>>,
}

impl<'a> Calls<'a> {
    pub(super) fn new(cluster: &'a Cluster, kinds: &'a [Call], peer: usize) -> Self {
        Self { cluster, kinds, peer, reads: Vec::new(), change: None }
    }

    pub(super) fn begin_any(&mut self, server: usize, random: &mut Random) {
        let any = pick(random, &self.cluster.all_but(server));
        let peer = pick(random, &[self.peer, self.peer, any]);
        match pick(random, self.kinds) {
            Call::Write => self.write(server),
            Call::Read => self.read(&[server]),
            Call::Transfer => self.transfer(server, peer),
            Call::Change => self.change(server, peer, random),
        }
    }

    pub(super) fn write(&self, server: usize) {
        self.cluster.describe_phase(&format!("server {server} gets a command"));
        self.cluster.start_many(server, 1);
    }

    pub(super) fn read(&mut self, at: &[usize]) {
        self.cluster.describe_phase(&format!("a read at {}", servers(at)));
        self.reads.push(Readers::start(self.cluster, at.to_vec(), Duration::ZERO, 1));
        // The reads have their own threads, which must begin before the next step.
        thread::sleep(Duration::from_micros(50));
    }

    pub(super) fn transfer(&self, from: usize, to: usize) {
        self.cluster.describe_phase(&format!("server {from} is asked to hand over to server {to}"));
        self.cluster.transfer_leadership(from, to);
    }

    /// Gives `server` a target configuration that adds or removes `peer`, or `server` itself, or
    /// both.
    fn change(&mut self, server: usize, peer: usize, random: &mut Random) {
        let changed = match random.random_range(0..10) {
            0..6 => ServerSet::from([peer]),
            6..9 => ServerSet::from([server]),
            _ => ServerSet::from([server, peer]),
        };
        let mut target = &members(&self.cluster.voters()) ^ &changed;
        if target.is_empty() {
            target.insert(peer);
        }
        let text = format!("if server {server} leads, it gets the target configuration {target:?}");
        self.cluster.describe_phase(&text);
        let operator = Operator::new(self.cluster, &[server], Some(&target));
        self.change.insert(operator.with_commands_after(Duration::from_millis(50))).call();
    }

    /// Lets `time` pass. The last change is repeated meanwhile, because a design may need several calls.
    pub(super) fn proceed(&mut self, time: Duration) {
        match self.change.take() {
            Some(mut operator) => operator.work_for(time),
            None => thread::sleep(time),
        }
    }

    /// Checks that each read returns in time.
    pub(super) fn finish(self) {
        self.reads.into_iter().for_each(|reads| reads.finish(self.cluster));
    }
}
