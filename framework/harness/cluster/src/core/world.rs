//! The things that all groups of a run share: the network, the clients with their history, the
//! clock and the random numbers.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::atomic::{AtomicU64, AtomicUsize};

use lab_history::History;
use lab_messages::{Parties, Transit};
use lab_rules::{Act, Breach, Check, Checkers, Violation};
use labrpc_host::{Delay, Network};
use labrt::thread;
use labrt::time::Duration;
use labrt_host::{now, random};
use parking_lot::{Mutex, RwLock};
use rand::RngExt;
use rand::distr::uniform::{SampleRange, SampleUniform};
use rand::rngs::ChaCha8Rng;

use super::events::Event;
use super::referee::Referee;
use super::shard_notes::ShardNotes;
use super::steps::{Omission, Steps, TakenStep};
use crate::capability::Capability;
use crate::submission::Submission;

/// The shared part of a run. A [`Lab`](crate::Lab) and each [`Group`](crate::Group) dereference to
/// it.
pub struct World {
    pub(crate) referee: Arc<Referee>,
    pub(crate) directory: Arc<Parties>,
    pub(crate) checkers: Arc<RwLock<Vec<Checkers>>>,
    pub(crate) history: Mutex<History>,
    pub(crate) client_count: AtomicUsize,
    /// The number of calls of [`World::sleep_ms`].
    pub(crate) pause_count: AtomicU64,
    /// The constructors that are running, by the ID of their machine: its name, and their start.
    pub(super) constructors: Mutex<BTreeMap<u32, (String, Duration)>>,
    serves_after_kill: bool,
    lacks: &'static [Capability],
    network: Network,
    random: Mutex<ChaCha8Rng>,
}

impl World {
    pub(crate) fn new(referee: Arc<Referee>, submission: Submission) -> Self {
        let network = Network::new();
        let directory = referee.directory.clone();
        let checkers: Arc<RwLock<Vec<Checkers>>> = Arc::default();
        if let Some(observer) = referee.observer.clone() {
            observer.begin(&directory);
            network.watch_cuts(move |cut| {
                observer.see(
                    cut.map_or(Event::CutsEnd, |(from, to)| Event::Cut(from.into(), to.into())),
                );
            });
        }
        let parties = directory.clone();
        let groups = checkers.clone();
        let observer = referee.observer.clone();
        let fault_referee = referee.clone();
        network.tap(move |event| {
            fault_referee.see_stage(event.stage);
            let transit = Transit::new(event, &parties);
            // The observer comes first, so that it also sees the message that breaks a rule.
            if let Some(observer) = &observer {
                observer.see_message(&transit);
            }
            for checkers in &*groups.read() {
                checkers.see(&transit);
            }
        });
        Self {
            referee,
            checkers,
            directory,
            history: Mutex::default(),
            client_count: AtomicUsize::new(0),
            pause_count: AtomicU64::new(0),
            constructors: Mutex::default(),
            serves_after_kill: submission.serves_after_kill,
            lacks: submission.lacks,
            network,
            random: Mutex::new(random::stream("scenario")),
        }
    }

    /// The network of all groups and clients.
    pub fn network(&self) -> &Network {
        &self.network
    }

    /// The referee of this run.
    #[doc(hidden)]
    pub fn referee(&self) -> &Referee {
        &self.referee
    }

    /// Whether a server may stay connected after `kill`.
    #[doc(hidden)]
    pub fn allows_calls_after_kill(&self) -> bool {
        self.serves_after_kill
    }

    /// Whether the submission has this capability.
    pub fn supports(&self, capability: Capability) -> bool {
        !self.lacks.contains(&capability)
    }

    /// Whether the test may restart servers. A scenario must check this unless its test requires
    /// persistence.
    pub fn allows_restarts(&self) -> bool {
        self.supports(Capability::Persistence)
    }

    /// The operations of all clients so far.
    pub(crate) fn history(&self) -> History {
        self.history.lock().clone()
    }

    /// Sets the time that messages between the parties with these two names take.
    pub fn set_latency(&self, one: &str, other: &str, latency: Delay) {
        self.network.set_link_latency(one, other, latency);
        self.network.set_link_latency(other, one, latency);
    }

    /// Adds a note to the result of the run. It does not change the verdict.
    pub fn remark(&self, note: String) {
        self.referee.remark(note);
    }

    /// Notes that this scenario now provokes a violation of `rule`, for example by stalling threads.
    pub fn suspect(&self, rule: &'static str) {
        self.referee.with_findings(|findings| findings.setup.suspect = Some(rule));
    }

    /// Ends a run that did not reach its test's precondition. `awaited` completes the sentence "it
    /// timed out waiting for". The runner tries other seeds, and the test fails if none gets there.
    pub fn not_reached(&self, awaited: impl Into<String>) -> ! {
        self.referee.fail(Violation::new(
            Breach::NOT_REACHED,
            "a run that reaches this test's precondition",
            format!("it timed out waiting for {}", awaited.into()),
        ))
    }

    /// The value, or [`not_reached`](Self::not_reached) if there is none.
    pub fn reached<T>(&self, value: Option<T>, awaited: &str) -> T {
        value.unwrap_or_else(|| self.not_reached(awaited))
    }

    /// Describes what the seed has drawn for the whole run. A failure report shows this text.
    pub fn describe_setup(&self, text: String) {
        self.referee.with_findings(|findings| findings.setup.description = Some(text));
    }

    /// Begins the next drawn step, and returns how much of it the scenario must leave out.
    ///
    /// Draw all steps before the first one begins, so that leaving out a step does not change the
    /// others.
    pub fn begin_step(&self) -> Option<Omission> {
        self.referee.with_findings(|findings| {
            let steps = &mut findings.steps;
            steps.begun_count += 1;
            steps.omissions.get(&steps.begun_count).copied()
        })
    }

    /// The number of steps and phases that the scenario has described so far.
    pub fn taken_count(&self) -> usize {
        self.referee.with_findings(|findings| findings.steps.taken.len())
    }

    /// Describes the current step. Call it before the step acts. A later call in the same step
    /// appends its text.
    pub fn describe_step(&self, text: &str) {
        self.referee.emit(|| Event::Step(text.to_owned()));
        self.referee.with_findings(|findings| {
            let Steps { begun_count: number, taken, .. } = &mut findings.steps;
            match taken.last_mut() {
                Some(step) if step.number == *number => step.text += &format!("; {text}"),
                _ => taken.push(TakenStep { number: *number, at: now(), text: text.to_owned() }),
            }
        });
    }

    /// Describes the next phase of the current step. A failure report shows the text with its own
    /// time.
    pub fn describe_phase(&self, text: &str) {
        self.referee.emit(|| Event::Step(text.to_owned()));
        self.referee.with_findings(|findings| {
            let Steps { begun_count: number, taken, .. } = &mut findings.steps;
            taken.push(TakenStep { number: *number, at: now(), text: text.to_owned() });
        });
    }

    /// Begins the notes of a sharded service, whose keys are in the shards that `shard_of` returns.
    #[doc(hidden)]
    pub fn note_shards(&self, shard_of: fn(&str) -> usize) -> ShardNotes {
        let notes = ShardNotes::new(shard_of);
        self.referee.with_findings(|findings| findings.shard_notes = Some(notes.clone()));
        notes
    }

    /// Describes what the scenario does now, in the picture and in the path of every shard.
    #[doc(hidden)]
    pub fn tell_shards(&self, notes: &ShardNotes, text: String) {
        self.referee.emit(|| Event::Step(text.clone()));
        notes.add_remark(text);
    }

    /// Fails the test if the check has found a violation. After a minor violation, the scenario
    /// goes on. A mere cost that the test does not target is only a warning.
    pub fn check(&self, check: Check) {
        check.unwrap_or_else(|violation| self.referee.charge(violation));
    }

    /// Ends the test, because the submission broke a rule.
    pub fn fail(&self, breach: Breach, expected: impl Into<String>, seen: impl Into<String>) -> ! {
        self.referee.fail(Violation::new(breach, expected, seen))
    }

    /// Like [`fail`](Self::fail), if it is known which act broke the rule.
    pub fn fail_by(
        &self,
        act: Act,
        breach: Breach,
        expected: impl Into<String>,
        seen: impl Into<String>,
    ) -> ! {
        self.referee.fail(Violation::new(breach, expected, seen).by(act))
    }

    /// Like [`fail`](Self::fail), if something did not happen within `limit`.
    pub fn fail_after(
        &self,
        limit: Duration,
        breach: Breach,
        expected: impl Into<String>,
        seen: impl Into<String>,
    ) -> ! {
        self.referee.fail(Violation::new(breach, expected, seen).within(limit))
    }

    /// Calls `look` every `pause_ms` until it returns a value, or until `limit` is over.
    pub fn wait_for<T>(
        &self,
        limit: Duration,
        pause_ms: u64,
        look: impl Fn() -> Option<T>,
    ) -> Option<T> {
        let begin = now();
        loop {
            let found = look();
            if found.is_some() || limit <= now() - begin {
                return found;
            }
            self.sleep_ms(pause_ms);
        }
    }

    /// Like [`wait_for`](Self::wait_for), with a condition. Returns whether it became true.
    pub fn wait_until(&self, limit: Duration, pause_ms: u64, is_so: impl Fn() -> bool) -> bool {
        self.wait_for(limit, pause_ms, || is_so().then_some(())).is_some()
    }

    /// Lets this many milliseconds pass.
    pub fn sleep_ms(&self, millis: u64) {
        self.pause_count.fetch_add(1, Relaxed);
        let due = now() + Duration::from_millis(millis);
        thread::sleep(Duration::from_millis(millis));
        self.referee.overload.lock().waited(due, now());
    }

    /// A random value of this range. The seed of the run decides it.
    pub fn random<T: SampleUniform>(&self, range: impl SampleRange<T>) -> T {
        self.with_random(|random| random.random_range(range))
    }

    /// Draws from the random numbers of the run's seed.
    pub fn with_random<T>(&self, draw: impl FnOnce(&mut ChaCha8Rng) -> T) -> T {
        draw(&mut self.random.lock())
    }

    /// True with a probability of `per_mille` in a thousand.
    pub fn chance(&self, per_mille: u32) -> bool {
        self.random(0..1000) < per_mille
    }
}
