//! Failure domains: threads that live and die together.

use std::fmt;
use std::sync::Arc;
use std::sync::atomic::Ordering::{Relaxed, SeqCst};
use std::time::Duration;

use crate::Place;
use crate::dispatch::{Current, OUTSIDE, current};
use crate::domain::Domain;
use crate::operation::Operation;
use crate::real;
use crate::thread::{JoinHandle, spawn_on};
use crate::thread_report::ThreadReport;
use crate::wait::{is_alive, sleep};

/// A machine of the simulated world: the threads started on it, and the threads that they start.
///
/// A crash ends all its threads at once. They get no warning: under the virtual clock they end
/// between two steps, under the real clock at their next labrt call. First the hooks of
/// [`Machine::on_crash`] run, which take away the server's network, storage and channels. Only then
/// do the threads unwind, and their destructors have no effect through labrt. A machine does not
/// come back: to restart a server, make a new machine.
///
/// ```
/// use labrt_host::{Machine, RunConfig, run};
/// run(&RunConfig::virtual_time(1), || {
///     let machine = Machine::new("server 0");
///     assert_eq!(machine.call("answer", || 42), Some(42));
///     machine.crash();
///     assert_eq!(machine.call("answer", || 42), None);
/// })
/// .unwrap();
/// ```
#[derive(Clone)]
pub struct Machine(Arc<Domain>);

impl Machine {
    /// A machine of the current run, without threads.
    ///
    /// # Panics
    /// Outside a run, like all methods that start or end something.
    pub fn new(name: impl Into<String>) -> Self {
        Self(match current() {
            Current::Outside => panic!("{OUTSIDE}"),
            Current::Real(thread) => thread.run.new_machine(name.into()),
            Current::Virtual(engine) => engine.new_machine(name.into()),
        })
    }

    /// The machine of the calling thread. `None` if the thread belongs to no machine, and outside a
    /// run.
    pub fn current() -> Option<Self> {
        let domain = match current() {
            Current::Outside => return None,
            Current::Real(thread) => thread.domain.clone(),
            Current::Virtual(engine) => engine.current_domain(),
        };
        domain.machine.is_some().then_some(Self(domain))
    }

    /// Starts a lab thread on the machine. On a crashed machine it never runs.
    #[track_caller]
    pub fn spawn<T: Send + 'static>(
        &self,
        name: impl Into<String>,
        body: impl FnOnce() -> T + Send + 'static,
    ) -> JoinHandle<T> {
        spawn_on(&self.0, Some(name.into().into()), Place::caller(), body)
    }

    /// Starts a lab thread that nobody joins. This is cheaper than [`Machine::spawn`], and an
    /// [`crate::event`] may call it.
    #[track_caller]
    pub fn dispatch(&self, name: &'static str, body: impl FnOnce() + Send + 'static) {
        self.dispatch_at(name, Place::caller(), body);
    }

    /// Like [`Machine::dispatch`]. Reports say that the thread was spawned at `place`.
    pub fn dispatch_at(
        &self,
        name: &'static str,
        place: Place,
        body: impl FnOnce() + Send + 'static,
    ) {
        let domain = &self.0;
        let name = name.into();
        match current() {
            Current::Outside => panic!("{OUTSIDE}"),
            Current::Real(thread) => {
                real::launch(&thread.run, domain, name, place, Box::new(body), drop)
            }
            Current::Virtual(engine) => {
                engine.spawn(domain.clone(), Some(name), place, Box::new(body));
            }
        }
    }

    /// Runs `body` on a thread of the machine and waits for its result. A panic in `body` fails the
    /// run, and the caller ends too. `None` if the machine crashed before `body` returned.
    #[track_caller]
    pub fn call<T: Send + 'static>(
        &self,
        name: &'static str,
        body: impl FnOnce() -> T + Send + 'static,
    ) -> Option<T> {
        let place = Place::caller();
        let thread = spawn_on(&self.0, Some(name.into()), place, body);
        let answer = thread.wait(Operation::Host, place).ok();
        if answer.is_none() && !self.is_crashed() && is_alive() {
            // `body` panicked, and the run ends when it has unwound. Until then the caller must not
            // go on: without an answer it would fail too, and hide the panic.
            sleep(Duration::MAX);
        }
        answer
    }

    /// Drops a value of lab code that the machine owned.
    ///
    /// If the machine has crashed, the destructors have no effect through labrt, like those of its
    /// threads, so living threads don't notice them. Use this in code that outlives a server and
    /// holds a handle to it. If the machine has not crashed, one of its threads drops the value.
    /// Does not wait. Events must not call it.
    #[track_caller]
    pub fn discard(&self, value: impl Send + 'static) {
        match current() {
            // The run is over, so the destructors cannot affect anything.
            Current::Outside => drop(value),
            _ if !self.is_crashed() => self.dispatch("discard", move || drop(value)),
            Current::Real(thread) => real::discard(&thread.run, value, Place::caller()),
            Current::Virtual(engine) => engine.discard(Box::new(value), Place::caller()),
        }
    }

    /// Crashes the machine now. Does nothing if it has already crashed. If a thread of the machine
    /// calls this, the call does not return.
    #[track_caller]
    pub fn crash(&self) {
        match current() {
            Current::Outside => panic!("{OUTSIDE}"),
            Current::Real(_) => real::crash(&self.0),
            Current::Virtual(engine) => engine.crash(&self.0, Place::caller()),
        }
    }

    /// Makes the machine crash at its `step`-th scheduling point, counted from its beginning. The
    /// operation at that point does not happen. Under the real clock this does nothing, because
    /// nothing counts the points.
    pub fn crash_at_step(&self, step: u64) {
        self.0.crash_at.store(step, Relaxed);
    }

    /// How many scheduling points its threads have passed; 0 under the real clock.
    pub fn steps(&self) -> u64 {
        self.0.steps.load(Relaxed)
    }

    /// From now on, sometimes stalls a thread of the machine that holds no lock and is about to
    /// begin, to take a lock, or to send on a channel. `None` ends this. Other threads run
    /// meanwhile, so when the thread goes on, something that it read under a lock may have changed.
    /// On a real machine this happens once in a million times. Under the real clock this does
    /// nothing.
    pub fn stall(&self, stalls: Option<Stalls>) {
        let Stalls { one_in, longest } = stalls.unwrap_or_default();
        self.0.stalls_one_in.store(one_in, Relaxed);
        self.0.stalls_longest_nanos.store(longest.as_nanos() as u64, Relaxed);
    }

    /// Whether the machine has crashed.
    pub fn is_crashed(&self) -> bool {
        self.0.is_crashed()
    }

    /// How many of its lab threads have not ended.
    pub fn live_threads(&self) -> usize {
        self.0.live.load(SeqCst)
    }

    /// Its lab threads that have not ended, in the order in which they were spawned. Each report
    /// has the thread's name, where it was spawned, and where it waits. This is not a scheduling
    /// point.
    pub fn thread_reports(&self) -> Vec<ThreadReport> {
        match current() {
            Current::Virtual(engine) => engine.thread_reports(&self.0),
            _ => self.0.reports.lock().values().map(|report| report.lock().clone()).collect(),
        }
    }

    /// The machine's name.
    pub fn name(&self) -> String {
        self.0.machine.clone().unwrap_or_default()
    }

    /// A number that no other machine of the run has, in order of creation.
    pub fn id(&self) -> u32 {
        self.0.id
    }

    /// Runs `hook` at the crash, before any thread of the machine unwinds. If the machine has
    /// crashed, runs it now. The rules of [`crate::event`] apply to it. Hooks run in the order of
    /// registration.
    pub fn on_crash(&self, hook: impl FnOnce() + Send + 'static) {
        self.0.on_crash(Box::new(hook));
    }
}

impl fmt::Debug for Machine {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Machine({})", self.id())
    }
}

/// How often and for how long the threads of a machine are stalled ([`Machine::stall`]).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Stalls {
    /// On average, one in this many operations stalls its thread: a thread begins, takes a lock, or
    /// sends a value. At least 1.
    pub one_in: u32,
    /// The longest stall. All lengths up to it are equally likely.
    pub longest: Duration,
}
