//! The state of a simulation, and the one function that gives access to it.

use std::cell::{OnceCell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::{Duration, Instant};

use rand::rngs::ChaCha8Rng;

use super::busy_loop::{self, BusyWatch};
use super::last_step::LastStep;
use super::own_work::framework;
use super::policy::Interruptions;
use super::pulse::Pulse;
use super::shown_state::ShownState;
use super::stack::Carrier;
use super::stack_memory::StackSource;
use super::task::{RunState, Task};
use super::task_id::NOBODY;
use super::timers::Timers;
use crate::config::{Limits, RunConfig};
use crate::domain::Domain;
use crate::inspection::Inspector;
use crate::journal::Journal;
use crate::outcome::RunReport;
use crate::run_error::{RunError, RunErrorKind, RuntimeWarning, WarningKind};
use crate::seconds::Seconds;
use crate::seeds::seeded;

/// Virtual nanoseconds that one step costs, so that time passes in a loop that spins.
pub(crate) const STEP_COST_NANOS: u64 = 100;

/// The limits are checked once in this many steps. The step limit itself is exact.
const LOOK_EVERY_STEPS: u64 = 1 << 10;

/// A simulation. Only the OS thread that simulates the run reaches it, through [`crate::dispatch`].
pub struct Engine {
    state: RefCell<State>,
    /// A number that no other run of the process has.
    pub id: u64,
    /// The part that the watchdog may read from other threads.
    pub(crate) pulse: Arc<Pulse>,
    /// The random numbers of lab code.
    students_rng: RefCell<ChaCha8Rng>,
    /// The random numbers of killed threads. They are separate, so that those threads don't change
    /// what the living ones draw.
    dead_rng: RefCell<ChaCha8Rng>,
    pub(super) inspector: OnceCell<Box<dyn Inspector>>,
}

/// The state of a simulation. Only code inside [`Engine::with`] touches it.
pub(crate) struct State {
    pub(crate) config: RunConfig,
    /// Nanoseconds since the start of the run. Invariant: it never falls.
    pub(crate) now: u64,
    /// The run's statistics so far. `elapsed` is filled in at the end.
    pub(crate) report: RunReport,
    /// The step at which the limits are checked next.
    look_at: u64,
    pub(crate) busy_watch: BusyWatch,
    began: Instant,
    pulse: Arc<Pulse>,
    /// The latest step, for the watchdog. Only a run without the safety net has it.
    pub(crate) last_step: Option<Arc<LastStep>>,
    /// Index of the task whose turn it is, or `NOBODY` while the loop or an event runs.
    /// Invariant: no other task runs, so only this one's stack is in use.
    pub(crate) running: u32,
    /// Whether the next scheduling point must take its slow path.
    ///
    /// Invariant: while a task runs, this is set if the run is `ending`, a crash is pending, or the
    /// task is killed, is `undisturbed` or has begun to panic in this turn. So the fast path tests
    /// only this flag. Setting it without need is harmless. Each turn computes it again.
    pub(crate) attention: bool,
    /// Whether the running code must not change the run. It checks a condition for another task
    /// ([`super::condition`]), or formats a value for a report. Invariant: while this is set, no
    /// other task gets a turn.
    pub(crate) undisturbed: bool,
    /// The run is over; the tasks that still run are only being unwound. Invariant: once set, it
    /// stays set, and no other failure replaces the first.
    pub(crate) ending: bool,
    /// Whether the loop is dropping the closure of a thread that was killed before it began.
    pub(crate) burying: bool,
    /// Invariant: task 0 is the run's main function. A slot is reused, and a task's `uid` is not.
    pub(crate) tasks: Vec<Task>,
    /// The slots for new tasks. Invariant: each is `Done`, and none is slot 0.
    pub(crate) free_tasks: Vec<u32>,
    /// The carriers of ended tasks, for tasks that begin.
    #[expect(clippy::vec_box, reason = "a task takes the box over as it is")]
    pub(crate) idle_carriers: Vec<Box<Carrier>>,
    pub(crate) stacks: StackSource,
    /// The tasks that can take a turn, in no order. Invariant: whenever the loop picks a task, each
    /// `Runnable` one is either here, once, or `chosen`.
    pub(crate) runnable: Vec<u32>,
    /// The task that runs next, if that is already decided.
    pub(crate) chosen: Option<u32>,
    pub(crate) timers: Timers,
    pub(crate) rng: ChaCha8Rng,
    pub(crate) interruptions: Interruptions,
    /// The domain of the threads that belong to no machine.
    pub(crate) domain: Arc<Domain>,
    /// All machines. They stay in this list, because the hooks of a machine must not be dropped
    /// inside `with`.
    pub(crate) machines: Vec<Arc<Domain>>,
    /// Machines that the loop must crash. Invariant: empty whenever the loop picks a task.
    pub(crate) crashes: Vec<Arc<Domain>>,
    /// Invariant: the number of tasks that are not `Done`.
    pub(crate) live: usize,
    pub(crate) failure: Option<RunError>,
    pub(crate) warnings: Vec<RuntimeWarning>,
    /// For the strict lock watch, by machine and address of a lock: `None` if a handler or a call
    /// of the harness has taken it, and otherwise the first wait under it. See
    /// [`State::record_served_lock`].
    pub(crate) watched_locks: BTreeMap<(u32, usize), Option<WarningKind>>,
    /// Called after each turn of a task, with the name of its machine.
    pub(crate) after_turns: Option<TurnHook>,
    pub(crate) journal: Option<Journal>,
    /// The states that the inspector can see, by the address of their lock.
    pub(super) shown_states: BTreeMap<usize, Rc<ShownState>>,
    pub(super) state_count: usize,
    /// The warnings about waits under locks that only one thread has taken so far: the address of
    /// each lock, the `uid` of that thread, and the index in `warnings`.
    pub(crate) private_waits: BTreeSet<(usize, u64, usize)>,
    pub(crate) unlocker: Unlocker,
}

/// Which threads release the locks of a run.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Unlocker {
    /// Only the holder, because each lock has a guard.
    Holder,
    /// Only the holder so far, but some locks have no guard. Another thread could release one, so a
    /// cycle of waits counts only if it lasts.
    HolderSoFar,
    /// A thread has released a lock that another one took. So the holder of a lock is not known,
    /// and gets no blame.
    Anybody,
}

/// See [`crate::watch::after_turns`].
pub(crate) type TurnHook = Box<dyn FnMut(Option<&str>)>;

impl Engine {
    pub(crate) fn new(config: &RunConfig, id: u64) -> Self {
        let mut rng = seeded(config.seed, "scheduling");
        let interruptions = Interruptions::new(config.policy, &mut rng);
        let pulse = Arc::new(Pulse::default());
        Self {
            id,
            pulse: pulse.clone(),
            students_rng: RefCell::new(seeded(config.seed, "student")),
            dead_rng: RefCell::new(seeded(config.seed, "dead")),
            inspector: OnceCell::new(),
            state: RefCell::new(State {
                config: config.clone(),
                now: 0,
                report: RunReport {
                    event_hash: config.seed ^ 0x9e37_79b9_7f4a_7c15,
                    ..RunReport::default()
                },
                look_at: 0,
                busy_watch: BusyWatch::default(),
                began: Instant::now(),
                pulse,
                last_step: None,
                running: NOBODY,
                attention: false,
                undisturbed: false,
                ending: false,
                burying: false,
                tasks: Vec::new(),
                free_tasks: Vec::new(),
                idle_carriers: Vec::new(),
                stacks: StackSource::new(config.limits.stack_bytes),
                runnable: Vec::new(),
                chosen: None,
                timers: Timers::default(),
                rng,
                interruptions,
                domain: Arc::new(Domain::for_run()),
                machines: Vec::new(),
                crashes: Vec::new(),
                unlocker: Unlocker::Holder,
                live: 0,
                failure: None,
                warnings: Vec::new(),
                watched_locks: BTreeMap::new(),
                after_turns: None,
                journal: None,
                shown_states: BTreeMap::new(),
                state_count: 0,
                private_waits: BTreeSet::new(),
            }),
        }
    }

    /// Gives `f` the state. `f` must not switch stacks and must not run code from outside the
    /// engine.
    ///
    /// # Panics
    /// If `f` of another call has not returned.
    #[inline(always)]
    pub(crate) fn with<R>(&self, f: impl FnOnce(&mut State) -> R) -> R {
        let Ok(mut state) = self.state.try_borrow_mut() else { entered_twice() };
        f(&mut state)
    }

    /// Whether a call of [`Engine::with`] has not returned. Code that can interrupt the engine,
    /// such as the panic hook, checks this first.
    pub(crate) fn is_in_use(&self) -> bool {
        self.state.try_borrow_mut().is_err()
    }

    /// Nanoseconds of virtual time since the start of the run.
    pub fn now_nanos(&self) -> u64 {
        self.with(|s| s.now)
    }

    /// Lends the random numbers of lab code.
    pub fn with_rng<R>(&self, f: impl FnOnce(&mut ChaCha8Rng) -> R) -> R {
        let is_killed = self.with(|s| s.running_is_killed());
        let rng = if is_killed { &self.dead_rng } else { &self.students_rng };
        f(&mut rng.borrow_mut())
    }
}

#[cold]
fn entered_twice() -> ! {
    panic!("the engine's state is already in use; this is a bug in labrt")
}

impl State {
    /// Records a warning about `task`. If the same warning exists, only counts it. Returns its
    /// index in `warnings`.
    pub(crate) fn add_warning(&mut self, kind: WarningKind, task: u32) -> usize {
        if let Some(known) = self.warnings.iter().position(|known| known.kind == kind) {
            self.warnings[known].count += 1;
            return known;
        }
        let (thread, machine) = self.names_of(task);
        let at = Duration::from_nanos(self.now);
        // A wait under a lock does harm only if another thread wants that lock.
        let is_harmless = matches!(kind, WarningKind::WaitUnderLock { .. });
        self.warnings.push(RuntimeWarning { kind, thread, machine, at, count: 1, is_harmless });
        self.warnings.len() - 1
    }

    /// Ends the run with this failure, unless it has already failed. From now on every task is only
    /// unwound.
    pub(crate) fn fail(&mut self, kind: RunErrorKind, message: String, backtrace: Option<String>) {
        self.attention = true;
        if self.ending {
            return;
        }
        self.ending = true;
        let running = self.tasks.get(self.running as usize);
        let live = self.tasks.iter().filter(|task| task.state != RunState::Done);
        self.failure = Some(RunError {
            kind,
            thread: running.map(Task::name),
            machine: running.and_then(|task| task.domain.machine.clone()),
            at: Duration::from_nanos(self.now),
            message,
            threads: live.map(|task| self.thread_report(task)).collect(),
            backtrace,
        });
    }

    /// Counts a step of the running task, and mixes it into the hash.
    #[inline(always)]
    pub(crate) fn step(&mut self) {
        self.enter_step();
        let domain = &self.tasks[self.running as usize].domain;
        let steps = domain.steps.load(Relaxed) + 1;
        domain.steps.store(steps, Relaxed);
        if steps == domain.crash_at.load(Relaxed) {
            self.condemn(domain.clone());
        }
    }

    /// Counts the step in which a task's stack is entered. It is not an operation of the machine's
    /// own, so it does not count towards `Machine::crash_at_step`.
    #[inline(always)]
    pub(crate) fn enter_step(&mut self) {
        self.report.steps += 1;
        self.now += STEP_COST_NANOS;
        self.pulse.beat();
        self.record_step();
        let mixed = self.tasks[self.running as usize].uid ^ self.now << 16;
        let hash = self.report.event_hash.rotate_left(5) ^ mixed;
        self.report.event_hash = hash.wrapping_mul(0x517c_c1b7_2722_0a95);
        if self.look_at <= self.report.steps && !self.ending {
            self.look_at_the_limits();
        }
    }

    #[inline(always)]
    pub(crate) fn record_step(&self) {
        if let Some(last_step) = &self.last_step {
            last_step.record_step(self.running, self.tasks[self.running as usize].place, self.now);
        }
    }

    #[cold]
    fn look_at_the_limits(&mut self) {
        let Limits { steps: steps_max, wall, .. } = self.config.limits;
        let steps = self.report.steps;
        let place = self.tasks[self.running as usize].place;
        self.look_at = steps_max.min(steps + LOOK_EVERY_STEPS);
        if self.busy_watch.finds_loop(steps, place) {
            busy_loop::print_notice(&self.tasks[self.running as usize].name(), place);
            self.add_warning(WarningKind::BusyLoop { place }, self.running);
        }
        if steps_max <= steps {
            let message = format!(
                "{steps} steps were taken; the last one is at {place}: does a loop there wait for something without blocking?"
            );
            self.fail(RunErrorKind::StepLimit, message, None);
        } else if wall < framework(|| self.began.elapsed()) {
            let message = format!(
                "the run is still going on after {} of wall time, {steps} steps; the last one is at {place}: a slow machine, or a program that never ends?",
                Seconds(wall)
            );
            self.fail(RunErrorKind::WallLimit, message, None);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_second_entry_is_refused() {
        let engine = Engine::new(&RunConfig::virtual_time(1), 1);
        assert_eq!(engine.with(|_| (engine.is_in_use(), 1)), (true, 1));
        assert!(!engine.is_in_use(), "one entry may follow another");
        let again = std::panic::AssertUnwindSafe(|| engine.with(|_| engine.now_nanos()));
        let panic = std::panic::catch_unwind(again).expect_err("the second entry is refused");
        let text = panic.downcast_ref::<&str>().expect("a fixed text");
        assert!(text.contains("the engine's state is already in use"), "{text}");
    }
}
