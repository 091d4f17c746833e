//! The state of a run under the real clock: its machines, its failure, and its delayed actions.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::{Condvar, Mutex};

use crate::config::RunConfig;
use crate::domain::Domain;
use crate::outcome::{Outcome, RunReport};
use crate::run_error::{RunError, RunErrorKind};

/// When a run ends, how long it waits for threads that compute or wait outside labrt.
const LEFTOVER_GRACE: Duration = Duration::from_secs(2);

type Action = Box<dyn FnOnce() + Send>;

#[derive(Default)]
struct Progress {
    /// The run's statistics so far. `elapsed` is filled in at the end.
    report: RunReport,
    live: usize,
    /// All machines of the run, until it is over.
    machines: Vec<Arc<Domain>>,
    failure: Option<RunError>,
    /// Main has ended: what happens now no longer counts. A panic that began earlier does.
    over: bool,
    /// The delayed actions, in the order of their deadlines. Those with the same deadline are in
    /// the order in which they were armed.
    pending: BTreeMap<(Instant, u64), Action>,
    armed: u64,
}

/// A run under the real clock. Runs share only the pool of OS threads.
pub struct RealRun {
    pub(crate) config: RunConfig,
    begin: Instant,
    /// The domain of the threads that belong to no machine.
    pub(super) domain: Arc<Domain>,
    progress: Mutex<Progress>,
    /// Notified when main ends, when the run fails, when an earlier deadline is armed, and when the
    /// last thread has ended.
    changed: Condvar,
    /// The panics of threads that have not ended, with the threads' numbers. The hook may still be
    /// collecting the backtrace, or a destructor may keep the thread alive forever.
    pub(super) panicked: Mutex<Vec<(u64, RunError)>>,
}

impl RealRun {
    pub(super) fn new(config: &RunConfig) -> Self {
        Self {
            config: config.clone(),
            begin: Instant::now(),
            domain: Arc::default(),
            progress: Mutex::default(),
            changed: Condvar::new(),
            panicked: Mutex::default(),
        }
    }

    /// Notes that the main function has ended.
    pub(super) fn finish(&self) {
        self.progress.lock().over = true;
        self.changed.notify_all();
    }

    pub(super) fn outcome(&self, elapsed: Duration) -> Outcome<()> {
        let mut progress = self.progress.lock();
        let report = RunReport { elapsed, leaked: progress.live as u64, ..progress.report };
        let result = progress.failure.take().map_or(Ok(()), Err);
        Outcome { result, warnings: Vec::new(), report }
    }

    /// Runs `action` after `delay`, on the OS thread that started the run. Actions run in the order
    /// of their deadlines. Never waits. If the run ends first, the action is dropped.
    ///
    /// The action delays all others, so it must not wait and must not use labrt's waits.
    pub(crate) fn after(&self, delay: Duration, action: impl FnOnce() + Send + 'static) {
        let Some(deadline) = Instant::now().checked_add(delay) else { return };
        let mut progress = self.progress.lock();
        if progress.over {
            return; // this unlocks before it drops the action's values
        }
        progress.armed += 1;
        let key = (deadline, progress.armed);
        progress.pending.insert(key, Box::new(action));
        if progress.pending.first_key_value().is_some_and(|(first, _)| *first == key) {
            self.changed.notify_all();
        }
    }

    /// Waits for the next deadline, and returns its action; `None` when main has ended or the run
    /// has failed.
    pub(super) fn next_action(&self) -> Option<Action> {
        let mut progress = self.progress.lock();
        while !progress.over && progress.failure.is_none() {
            let deadline = progress.pending.first_key_value().map(|((deadline, _), _)| *deadline);
            match deadline {
                Some(deadline) if deadline <= Instant::now() => {
                    return progress.pending.pop_first().map(|(_, action)| action);
                }
                Some(deadline) => drop(self.changed.wait_until(&mut progress, deadline)),
                None => self.changed.wait(&mut progress),
            }
        }
        progress.over = true;
        None
    }

    /// Ends all threads, and waits for them, but not forever.
    pub(super) fn end(&self) {
        let mut progress = self.progress.lock();
        let machines = std::mem::take(&mut progress.machines);
        let pending = std::mem::take(&mut progress.pending);
        drop(progress);
        self.domain.begin_crash();
        for machine in &machines {
            machine.begin_crash();
        }
        machines.iter().for_each(|machine| crash(machine));
        self.domain.kill();
        drop(pending);

        let deadline = Instant::now() + LEFTOVER_GRACE;
        let mut progress = self.progress.lock();
        while progress.live > 0 && !self.changed.wait_until(&mut progress, deadline).timed_out() {}
    }

    /// Ends the run with `failure`, if this is the first failure and main has not returned. Never
    /// waits: the caller goes on to its next labrt call, and dies there like all others.
    pub fn stop(&self, failure: RunError) {
        let mut progress = self.progress.lock();
        if !progress.over && progress.failure.is_none() {
            progress.failure = Some(failure);
            self.changed.notify_all();
        }
    }

    /// Like `stop`, for a panic. The earliest panic wins over failures that were found later, and
    /// it counts even if main has returned since.
    pub(super) fn stop_by_panic(&self, panic: RunError) {
        let mut progress = self.progress.lock();
        if progress.failure.as_ref().is_none_or(|known| panic.at < known.at) {
            progress.failure = Some(panic);
            self.changed.notify_all();
        }
    }

    /// Stops the run, because it has reached a limit of its own or of the system.
    pub(super) fn stop_at_limit(&self, kind: RunErrorKind, message: String) {
        self.stop(RunError { at: self.now(), ..RunError::without_thread(kind, message) });
    }

    /// Counts a new thread, and returns its number. If there are too many threads, stops the run
    /// and returns `None`.
    pub(super) fn announce_thread(&self) -> Option<u64> {
        let mut progress = self.progress.lock();
        let live = progress.live + 1;
        if self.config.limits.live_threads < live {
            drop(progress);
            let message = format!(
                "{live} lab threads would be alive at once, and the limit is {}",
                self.config.limits.live_threads
            );
            self.stop_at_limit(RunErrorKind::TooManyThreads, message);
            return None;
        }
        progress.live = live;
        progress.report.live_max = progress.report.live_max.max(live);
        progress.report.spawned += 1;
        Some(progress.report.spawned - 1)
    }

    pub(super) fn retire_thread(&self) {
        let mut progress = self.progress.lock();
        progress.live -= 1;
        if progress.live == 0 {
            self.changed.notify_all();
        }
    }

    /// Adds a machine to the run. If the run is over, the machine has already crashed.
    pub(crate) fn new_machine(&self, name: String) -> Arc<Domain> {
        let mut progress = self.progress.lock();
        let machine = Arc::new(Domain::for_machine(progress.machines.len() as u32, name));
        if progress.over {
            crash(&machine)
        } else {
            progress.machines.push(machine.clone())
        }
        machine
    }

    /// Time since the run began.
    pub fn now(&self) -> Duration {
        self.begin.elapsed()
    }

    /// Forgets the panics of thread `ordinal`, which has ended or has caught them.
    pub(super) fn forget_panic(&self, ordinal: u64) {
        self.panicked.lock().retain(|(of, _)| *of != ordinal);
    }
}

/// Ends a machine. First its hooks run, on the calling thread. Then each of its threads unwinds, at
/// its next labrt call or in its current wait. Does not wait for the threads. A second call only
/// waits for the hooks of the first.
pub(crate) fn crash(machine: &Domain) {
    machine.begin_crash();
    if machine.run_hooks() {
        machine.kill();
    }
}
