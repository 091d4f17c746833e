//! The probe: a short run of three servers, whose messages show what their fields mean. It gives no
//! verdict, so it needs no checkers.
//!
//! In each round, a leader commits some commands. Then it is isolated, and the previous leader
//! rejoins and catches up. So terms, indexes and server numbers soon differ from each other.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use labapi::{ApplyMsg, Persister, Raft};
use labrpc::{ClientEnd, MethodName, Place, Transport};
use labrt_host::{Machine, RunConfig, sleep};
use parking_lot::Mutex;

use crate::adapter::Server;
use crate::fields::{Observations, Repetition, Sample, ServerState, TICK};

const COMMANDS_PER_ROUND: [usize; 5] = [7, 4, 5, 6, 3];
/// This index lies in the fourth round, so the server that rejoins in the last round needs the
/// snapshot.
const SNAPSHOT_INDEX: u64 = 21;
const SNAPSHOT: &[u8] = b"the probe's snapshot";
const IDLE_TICKS: usize = 45;
const TIMEOUT_TICKS: usize = 800;
const SEEDS: [u64; 3] = [1, 2, 3];

/// Runs the probe, and returns the observations of the run that got furthest. A bug of the solution
/// may end a run early, so this tries several seeds.
pub(super) fn observe(has_snapshots: bool) -> Observations {
    let mut best = Observations::default();
    for seed in SEEDS {
        let probe = Arc::new(Probe::default());
        probe.observed.lock().snapshot = has_snapshots.then(|| (SNAPSHOT_INDEX, SNAPSHOT.to_vec()));
        let mut config = RunConfig::virtual_time(seed);
        config.limits.virtual_time = Duration::from_secs(60);
        config.limits.steps = 3_000_000;
        let shared_probe = probe.clone();
        let outcome = labrt_host::run(&config, move || shared_probe.run());
        probe.servers.lock().clear();
        let observed = std::mem::take(&mut *probe.observed.lock());
        if let Ok(Some(())) = outcome.result {
            return observed;
        }
        best = std::cmp::max_by_key(best, observed, |it| it.rounds);
    }
    best
}

fn command_for(round: usize, number: usize) -> Vec<u8> {
    format!("probe {round}.{number}").into_bytes()
}

#[derive(Default)]
struct Probe {
    servers: Mutex<Vec<(Machine, Server)>>,
    persisters: [Arc<Persister>; 3],
    states: Mutex<[ServerState; 3]>,
    observed: Mutex<Observations>,
    /// The server that has just rejoined. Its requests are dropped until there is a new leader.
    /// Otherwise a bug in voting could elect it, and its short log would end the run.
    muted: Mutex<Option<usize>>,
    /// The requests so far. A retry may have old values, so only the first of equal requests is a
    /// sample.
    known: Mutex<BTreeSet<(usize, usize, Vec<u8>)>>,
}

struct Link {
    probe: Arc<Probe>,
    from: usize,
    to: usize,
}

impl Transport for Link {
    fn call(&self, method: MethodName, args: Vec<u8>, _: Place) -> Option<Vec<u8>> {
        let Self { ref probe, from, to } = *self;
        let states = *probe.states.lock();
        let is_new = probe.known.lock().insert((from, to, args.clone()));
        if states[from].is_isolated || states[to].is_isolated || *probe.muted.lock() == Some(from) {
            sleep(2 * TICK);
            return None;
        }
        let sample = Sample { method: method.method, from, to, args, ..Sample::default() };
        if is_new { probe.record(sample) } else { probe.deliver(sample) }
    }
}

impl Probe {
    fn run(self: &Arc<Self>) -> Option<()> {
        for me in 0..3 {
            self.start_server(me)?;
        }
        for (round, count) in COMMANDS_PER_ROUND.into_iter().enumerate() {
            let leader = self.stable_leader()?;
            for number in 0..count {
                let command = command_for(round, number);
                let given = command.clone();
                let started = self.ask(leader, move |server| server.start(given))?.ok()?;
                self.observed.lock().commands.insert(command, started);
                // Waiting makes an entry travel alone, which gives more samples. The other entries
                // are not awaited, which saves time.
                if number < 2 || number + 1 == count {
                    self.wait_until(|all| {
                        all.iter().all(|it| it.is_isolated || started.index <= it.applied)
                    })?;
                }
            }
            self.idle()?;
            self.observed.lock().rounds += 1;
            if round == 0 {
                let saves_nothing = self.persisters.iter().all(|it| it.raft_state_bytes() == 0);
                self.observed.lock().saves_nothing = saves_nothing;
            }
            if round == 2 {
                self.repeat_old_requests(leader);
            }
            if round + 1 == COMMANDS_PER_ROUND.len() {
                self.repeat_recent_requests(round);
                break;
            }
            *self.muted.lock() = self.states.lock().iter().position(|it| it.is_isolated);
            for (server, state) in self.states.lock().iter_mut().enumerate() {
                state.is_isolated = server == leader;
            }
        }
        Some(())
    }

    fn start_server(self: &Arc<Self>, me: usize) -> Option<()> {
        let machine = Machine::new(format!("server {me}"));
        let end = |to| ClientEnd::new(Arc::new(Link { probe: self.clone(), from: me, to }));
        let peers = (0..3).map(end).collect();
        let persister = self.persisters[me].clone();
        let server = machine.call("make", move || Server::raft(peers, me, persister))?;
        self.servers.lock().push((machine.clone(), server.clone()));
        let probe = self.clone();
        machine.dispatch("service", move || {
            let has_snapshots = probe.observed.lock().snapshot.is_some();
            for message in server.applied() {
                probe.states.lock()[me].applied = message.index();
                if has_snapshots
                    && matches!(message, ApplyMsg::Command { index: SNAPSHOT_INDEX, .. })
                {
                    // `Snapshot` runs in its own thread, in case the solution holds its lock while
                    // it sends on the apply channel.
                    let server = server.clone();
                    labrt::thread::spawn(move || {
                        server.snapshot(SNAPSHOT_INDEX, SNAPSHOT.to_vec())
                    });
                }
            }
        });
        Some(())
    }

    fn stable_leader(&self) -> Option<usize> {
        let leader = |all: &[ServerState]| {
            let term =
                all.iter().filter(|server| !server.is_isolated).map(|server| server.term).max()?;
            all.iter().position(|it| it.is_leader && !it.is_isolated && it.term == term)
        };
        // The server that rejoins still believes that it leads, so give it time to step down.
        self.idle()?;
        self.wait_until(|all| leader(all).is_some())?;
        *self.muted.lock() = None;
        self.idle()?;
        leader(&*self.states.lock())
    }

    /// Sends the first request of each method again, now with an outdated term. The receiver must
    /// refuse it, which shows what a refusal looks like.
    fn repeat_old_requests(&self, leader: usize) {
        let mut old = self.observed.lock().samples.clone();
        let mut methods = BTreeSet::new();
        old.retain(|it| methods.insert(it.method));
        for sample in old {
            let states = *self.states.lock();
            let follower = (0..3).find(|it| *it != leader && !states[*it].is_isolated);
            let to = if sample.from == leader { follower.unwrap_or(leader) } else { leader };
            self.record(Sample { to, repetition: Some(Repetition::Stale), reply: None, ..sample });
        }
    }

    /// Repeats requests to learn the status codes for a known entry, for a heartbeat, and for a log
    /// that is too short. This must come last, because the isolated server learns a new term.
    fn repeat_recent_requests(&self, round: usize) -> Option<()> {
        let samples = self.observed.lock().samples.clone();
        let carries = |sample: &Sample, number| {
            let command = command_for(round, number);
            sample.args.windows(command.len()).any(|bytes| bytes == command)
        };
        let second = samples.iter().find(|it| carries(it, 1) && !carries(it, 0))?;
        let isolated = self.states.lock().iter().position(|it| it.is_isolated)?;
        let last = samples.last()?;
        let repeat = |sample: &Sample, to, repetition| {
            self.record(Sample { to, repetition: Some(repetition), reply: None, ..sample.clone() });
        };
        // A server may use the first request only to adopt the term.
        self.deliver(Sample { to: isolated, ..second.clone() });
        repeat(second, isolated, Repetition::BeyondLog);
        self.idle()?;
        repeat(last, last.to, Repetition::Duplicate);
        repeat(second, second.to, Repetition::Duplicate);
        Some(())
    }

    fn record(&self, mut sample: Sample) -> Option<Vec<u8>> {
        let mut observed = self.observed.lock();
        let position = observed.samples.len();
        sample.tick = observed.ticks.len();
        observed.samples.push(sample.clone());
        drop(observed);
        let reply = self.deliver(sample);
        self.observed.lock().samples[position].reply.clone_from(&reply);
        reply
    }

    fn deliver(&self, Sample { method, to, args, .. }: Sample) -> Option<Vec<u8>> {
        sleep(Duration::from_millis(1));
        self.ask(to, move |server| {
            let service =
                server.services().into_iter().find(|it| it.methods().contains(&method))?;
            service.dispatch(method, &args).ok()
        })?
    }

    fn ask<T: Send + 'static>(
        &self,
        server: usize,
        question: impl FnOnce(Server) -> T + Send + 'static,
    ) -> Option<T> {
        let (machine, server) = self.servers.lock().get(server)?.clone();
        machine.call("probe", move || question(server))
    }

    fn idle(&self) -> Option<()> {
        (0..IDLE_TICKS).try_for_each(|_| self.tick().map(drop))
    }

    fn wait_until(&self, holds: impl Fn(&[ServerState]) -> bool) -> Option<()> {
        (0..TIMEOUT_TICKS).map_while(|_| self.tick()).any(|states| holds(&states)).then_some(())
    }

    fn tick(&self) -> Option<[ServerState; 3]> {
        sleep(TICK);
        for server in 0..3 {
            let answer = self.ask(server, |server| server.state())?;
            let state = &mut self.states.lock()[server];
            state.term = answer.term;
            state.is_leader = answer.is_leader;
        }
        let states = *self.states.lock();
        self.observed.lock().ticks.push(states);
        Some(states)
    }
}
