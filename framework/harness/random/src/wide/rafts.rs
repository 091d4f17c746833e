//! Raft without a key/value service, under extreme parameters. The test submits the commands, and
//! acts as the service that receives the applied entries.

use std::time::Duration;

use lab_cluster::{
    Capability, Cluster, Command, Flag, Interval, Lab, Net, Rafts, ServiceLag, discard,
};
use lab_rules::{Breach, counted, seconds};
use labapi::{Started, State};
use labrt::thread;
use rand::{RngExt, SeedableRng};

use super::dimensions::{
    BATCH, BUSY_TIME, COMMAND_GAP, DELIVERY_TIME, SERVERS, SIZE, SLOW_REPLY, SNAPSHOT_INTERVAL,
    SNAPSHOT_LAG, TEXT, UNEVEN_SNAPSHOTS,
};
use super::interlude::Interlude;
use super::limits::{self, draw_count, dwell, has_budget, has_large_requests, set_latency};
use super::steps::{leader_of, say};
use super::subject::{Clerk, Request, Subject, Work};
use super::trial::TrialKind;
use crate::Features;
use crate::draw::{Random, millis_up_to, pick};
use crate::logs::{LogLoad, check_raft_logs};

/// A stream of commands ends after this many, even if the first one is not applied yet.
const STREAM_MAX: u64 = 3000;
/// A batch may cause at most this many snapshots, because each snapshot contains all commands.
const SNAPSHOTS_MAX: u64 = 60;
const LARGE_COMMANDS_MAX: u32 = 1;

/// Runs one trial of a cluster of Rafts.
pub fn run_rafts(lab: &Lab) {
    run_rafts_as(lab, TrialKind::draw(lab));
}

/// Runs one trial of a cluster of Rafts, of the given kind.
pub fn run_rafts_as(lab: &Lab, trial: TrialKind) {
    RaftSubject::draw(lab, trial).play(lab, trial, &mut |_, _, _| {});
}

/// A cluster with drawn sizes and rates. Lab 5 adds its own calls and phases to it.
pub struct RaftSubject {
    cluster: Cluster,
    snapshots: Option<Interval>,
    lag: ServiceLag,
    /// Ends the work in the background.
    stop: Flag,
    large_count: u32,
    /// The number of commands in all batches and streams so far.
    given_count: u32,
}

impl RaftSubject {
    /// Starts a cluster with drawn parameters.
    pub fn draw(lab: &Lab, trial: TrialKind) -> Self {
        Self::draw_with(lab, trial, |servers, snapshots| {
            lab.cluster_with(servers, Net::Reliable, snapshots)
        })
    }

    /// Like `draw`, but `make` creates the cluster from the drawn number of servers and the drawn
    /// snapshot interval.
    pub(crate) fn draw_with(
        lab: &Lab,
        trial: TrialKind,
        make: impl FnOnce(usize, Option<Interval>) -> Cluster,
    ) -> Self {
        Self::draw_around(lab, |snapshots| make(trial.size(lab, &SERVERS) as usize, snapshots))
    }

    /// Like `draw_with`, but `make` gets only the snapshot interval, and chooses the number of
    /// servers itself.
    pub fn draw_around(lab: &Lab, make: impl FnOnce(Option<Interval>) -> Cluster) -> Self {
        let entries =
            if lab.supports(Capability::Snapshots) { lab.draw(&SNAPSHOT_INTERVAL) } else { 0 };
        let snapshots = (entries > 0)
            .then(|| Interval { entries, only: (lab.draw(&UNEVEN_SNAPSHOTS) > 0).then_some(0) });
        let cluster = make(snapshots);
        let lag = ServiceLag {
            delivery_time: Duration::from_millis(lab.draw(&DELIVERY_TIME)),
            snapshot_entries: snapshots.map_or(0, |_| lab.draw(&SNAPSHOT_LAG)),
        };
        cluster.set_service_lag(lag);
        cluster.network().set_long_delays(lab.chance(300));
        set_latency(lab);
        Self { cluster, snapshots, lag, stop: Flag::default(), large_count: 0, given_count: 0 }
    }

    /// Runs one trial of this kind.
    pub fn play(&mut self, lab: &Lab, trial: TrialKind, interlude: Interlude<'_, Self>) {
        trial.size(lab, &SIZE);
        trial.run_with(lab, self, interlude);
    }

    /// The servers.
    pub fn cluster(&self) -> &Cluster {
        &self.cluster
    }

    /// Runs `count` steps of random faults while commands are submitted, and then heals all faults.
    pub fn storm_with_work(&mut self, count: usize, random: &mut Random) {
        self.begin_work(random);
        self.storm(&self.cluster.clone(), count, random);
        self.cluster.network().set_duplicates(None);
        self.end_work();
    }

    /// The timeout for progress. A slow service may first have to receive the whole log.
    pub fn patience(&self) -> Duration {
        let entries = self.given_count + self.cluster.applied().max_index() as u32;
        limits::patience(&self.cluster) + self.lag.delivery_time * entries
    }

    fn draw_command(&mut self, random: &mut Random) -> Command {
        let cluster = &self.cluster;
        let mut bytes = cluster.draw(&SIZE) as usize;
        if has_large_requests(cluster) {
            self.large_count += 1;
            if self.large_count > LARGE_COMMANDS_MAX {
                bytes = SIZE.values[0].0 as usize;
            }
        }
        let mut command = cluster.random_command().to_vec();
        let is_text = cluster.draw(&TEXT) == 0;
        if !is_text {
            command.insert(0, pick(random, &[0, b'\n', b'"', 0xc1, 0xff]));
            command.extend([0xff, b',', b'\n', 0]);
        }
        command.resize(bytes.max(command.len()), if is_text { b'.' } else { 0 });
        command.into()
    }

    /// Submits a command to every server that may be a leader, including those that are cut off.
    fn give(cluster: &Cluster, command: &Command) {
        for server in cluster.all().filter(|server| cluster.is_serving(*server)) {
            cluster.start(server, command);
        }
    }

    fn batch_count(&self) -> u64 {
        let most = self.snapshots.map_or(u64::MAX, |it| it.entries * SNAPSHOTS_MAX);
        draw_count(&self.cluster, &BATCH).min(most)
    }

    /// Submits a batch of commands to these `leaders`, without waiting for any to commit.
    pub fn give_batch(&mut self, leaders: &[usize], random: &mut Random) {
        let cluster = self.cluster.clone();
        let count = self.batch_count();
        let gap = Duration::from_micros(cluster.draw(&COMMAND_GAP));
        say(&cluster, format!("a batch of {} begins", counted(count, "command", "commands")));
        for _ in (0..count).take_while(|number| *number < 5 || has_budget(&cluster)) {
            self.given_count += 1;
            for leader in leaders {
                cluster.start(*leader, &self.draw_command(random));
            }
            if !gap.is_zero() {
                thread::sleep(gap);
            }
        }
    }

    /// Submits a steady stream of commands until some are applied. A leader must commit without
    /// waiting for a pause in the stream.
    fn stream(&mut self) {
        let gap = Duration::from_micros(self.cluster.draw(&COMMAND_GAP).max(1000));
        say(&self.cluster, format!("commands come every {gap:?}, until the servers agree on one"));
        let cluster = self.cluster.clone();
        let stop = Flag::default();
        let leader = leader_of(&cluster, &cluster.everyone());
        let streaming = cluster.clone();
        let stopped = stop.clone();
        let stream = thread::spawn(move || {
            let mut count = 0;
            let mut leader = leader;
            while count < STREAM_MAX && !stopped.is_set() {
                if streaming.start(leader, &streaming.random_command()).is_none() {
                    leader = streaming.leader_now(&streaming.everyone()).unwrap_or(leader);
                }
                count += 1;
                thread::sleep(gap);
            }
            count
        });
        // Any command of the stream counts: a slow service may never reach the newest one.
        let before = cluster.applied().max_index();
        let is_applied = || before + 3 <= cluster.applied().max_index();
        let limit = self.patience();
        if !cluster.wait_until(limit, 20, is_applied) {
            let expected = format!("commands to be committed while more come every {gap:?}");
            let seen = format!("no server has applied index {}", before + 3);
            cluster.fail_after(limit, Breach::NEVER_COMMITTED, expected, seen);
        }
        stop.set();
        self.given_count += stream.join().expect("the stream ends") as u32;
    }

    /// Submits one command and no other, and briefly drops the leader's messages. A leader that
    /// keeps its term must still commit the command.
    fn lone_command(&mut self, random: &mut Random) {
        let cluster = self.cluster.clone();
        let leader = leader_of(&cluster, &cluster.everyone());
        let (are_requests, messages) =
            pick(random, &[(true, "requests of"), (false, "replies to")]);
        let time = millis_up_to(random, 100) + limits::round_trip(&cluster);
        say(
            &cluster,
            format!("one command; the {messages} leader {leader} are lost for {}", seconds(time)),
        );
        let lost =
            cluster.hold(move |it| it.is_request() == are_requests && it.caller() == Some(leader));
        let started = cluster.start(leader, &cluster.random_command());
        thread::sleep(time);
        discard(lost);
        let Some(Started { index, term }) = started else { return };
        let is_replaced = || cluster.state(leader) != Some(State { term, is_leader: true });
        let is_over = || index <= cluster.applied().max_index() || is_replaced();
        if !cluster.wait_until(self.patience(), 50, is_over) {
            let expected =
                format!("leader {leader} to commit index {index} without another command");
            let seen = format!("it still leads term {term}, and no server has applied that index");
            cluster.fail_after(self.patience(), Breach::NEVER_COMMITTED, expected, seen);
        }
    }

    /// Stops one server's service from receiving applied entries for a long time, while commands
    /// are submitted.
    fn busy_service(&mut self, random: &mut Random) {
        let cluster = self.cluster.clone();
        let leader = leader_of(&cluster, &cluster.everyone());
        let server = pick(random, &[leader, cluster.after(leader, 1)]);
        let time = Duration::from_millis(cluster.draw(&BUSY_TIME));
        say(&cluster, format!("the service of server {server} is busy for {}", seconds(time)));
        cluster.keep_service_busy(server, time);
        self.give_batch(&[leader], random);
        thread::sleep(time);
    }

    /// Cuts the leader off, and gives it a batch that it can never commit.
    fn lost_batch(&mut self, random: &mut Random) {
        let cluster = self.cluster.clone();
        let leader = leader_of(&cluster, &cluster.everyone());
        let others = cluster.all_but(leader);
        say(&cluster, format!("leader {leader} is cut off"));
        cluster.divide(&[&[leader], &others]);
        self.give_batch(&[leader], random);
        if cluster.quorum().is_reached_by(others.len()) {
            self.check_batch(&cluster, &others, random);
            if random.random_bool(0.5) {
                // The next leader's `next_index` then starts far beyond the point where the logs
                // match.
                let next = leader_of(&cluster, &others);
                say(&cluster, format!("leader {next} restarts"));
                cluster.start_server(next);
            }
        } else {
            dwell(&cluster, Duration::from_secs(1));
        }
        say(&cluster, "all servers are connected");
        cluster.connect_all();
    }
}

impl Subject for RaftSubject {
    type Kind = Rafts;

    fn choose_group(&self, _: &mut Random) -> Cluster {
        self.cluster.clone()
    }

    fn features(&self) -> Features {
        Features { snapshots: self.snapshots.is_some(), clients: false }
    }

    fn begin_work(&mut self, random: &mut Random) {
        const COMMANDS_MAX: usize = 20;
        self.stop = Flag::default();
        let cluster = self.cluster.clone();
        let stop = self.stop.clone();
        let mut random = Random::seed_from_u64(random.random());
        let pause_ms = pick(&mut random, &[100, 400, 2000]);
        thread::spawn(move || {
            for _ in (0..COMMANDS_MAX).take_while(|_| !stop.is_set()) {
                Self::give(&cluster, &cluster.random_command());
                thread::sleep(millis_up_to(&mut random, pause_ms) + Duration::from_millis(20));
            }
        });
    }

    fn end_work(&mut self) {
        self.stop.set();
    }

    fn check_progress(&mut self, cluster: &Cluster, connected: &[usize], _: &mut Random) {
        if connected.len() == cluster.len() {
            cluster.check_catches_up_in_silence(self.patience());
        }
        cluster.agree_within(self.patience(), connected.len());
    }

    fn check_batch(&mut self, cluster: &Cluster, connected: &[usize], random: &mut Random) {
        // A server whose replies are slow may still lead.
        self.give_batch(&[leader_of(cluster, &cluster.connected())], random);
        cluster.agree_within(self.patience(), connected.len());
    }

    fn check_logs(&self, cluster: &Cluster, connected: &[usize]) {
        if let Some(interval) = self.snapshots
            && !has_large_requests(cluster)
        {
            let lag = self.lag.snapshot_entries;
            let command_bytes = cluster.draw(&SIZE) as usize;
            let load = LogLoad { interval, lag, command_bytes };
            check_raft_logs(cluster, connected, load, self.patience());
        }
    }

    fn check_slow_servers(&mut self) {
        let reply_time = Duration::from_millis(self.cluster.draw(&SLOW_REPLY));
        let round_trips = 20 + self.given_count;
        self.cluster.check_catches_up_in_silence(self.patience() + reply_time * round_trips);
    }

    fn own_phase(&mut self, _: &Cluster, random: &mut Random) {
        match random.random_range(0..4) {
            0 if !has_large_requests(&self.cluster) => self.stream(),
            1 => self.busy_service(random),
            2 => self.lone_command(random),
            _ => self.lost_batch(random),
        }
    }

    /// Starts a simulated client. Raft has no reads, so they do nothing. A write submits one
    /// command to each leader, and then sleeps for about as long as a commit takes.
    fn start_client(&mut self, _: Clerk, work: Work) -> Option<usize> {
        let cluster = self.cluster.clone();
        let stop = self.stop.clone();
        thread::spawn(move || {
            work(&mut |request| {
                if request == Request::Write && !stop.is_set() {
                    Self::give(&cluster, &cluster.random_command());
                    thread::sleep(cluster.with_random(|random| millis_up_to(random, 30)));
                }
            });
        });
        None
    }

    fn busy_count(&mut self) -> usize {
        0
    }

    fn disturb(&mut self, cluster: &Cluster, server: usize, random: &mut Random) {
        let time = Duration::from_millis(random.random_range(0..3000));
        let text = format!("the service of server {server} is busy for {}", seconds(time));
        cluster.describe_step(&text);
        cluster.keep_service_busy(server, time);
    }

    fn check_followers(&self) {
        self.cluster.check_catches_up_in_silence(self.patience());
    }

    fn open_schedule(&mut self, _: &mut Random) -> Cluster {
        self.stop = Flag::default();
        self.cluster.clone()
    }

    fn check_all(&mut self, random: &mut Random) {
        let cluster = self.cluster.clone();
        // The same command is submitted twice, and must be applied at two indexes.
        let command = self.draw_command(random);
        self.check_progress(&cluster, &cluster.everyone(), random);
        if !has_large_requests(&cluster) {
            let first = cluster.one_within(self.patience(), &command, cluster.len());
            cluster
                .check_follows(cluster.one_within(self.patience(), &command, cluster.len()), first);
        }
    }
}
