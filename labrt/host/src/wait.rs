//! Makes a thread wait until another one wakes it, in the same way under both clocks and outside of
//! runs.
//!
//! A thread that must wait puts a [`Waiter`] where other threads find it, usually in a
//! [`WaitQueue`], and then calls [`Waiter::wait`]. Another thread changes what the first one waits
//! for, and wakes it. Channels, condition variables and oneshots work this way. A crash ends each
//! of these waits by unwinding the thread. If such a thread had already been woken, it must wake
//! another one in its place.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::Thread;
use std::time::Duration;

use crate::Place;
use crate::clock::{moment, moment_after};
use crate::dispatch::{Current, current, engine};
use crate::engine::deadlock::Receivers;
use crate::engine::lock::LockCell;
use crate::engine::policy::below;
use crate::engine::task::Needs;
use crate::engine::task_id::{TaskWait, Wake};
use crate::operation::Operation;

/// The longest pause of a thread that is being ended, where a living thread would wait.
const PAUSE: Duration = Duration::from_millis(1);

/// How long an operation may wait.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Timeout {
    /// It must not wait.
    Zero,
    /// Until this [`moment`].
    Until(u64),
    /// Forever.
    Never,
}

impl Timeout {
    /// The moment at which it ends, if there is one.
    pub fn deadline(self) -> Option<u64> {
        match self {
            Self::Until(deadline) => Some(deadline),
            Self::Zero | Self::Never => None,
        }
    }

    /// How long the operation may still wait; `None` means forever.
    pub fn left(self) -> Option<Duration> {
        match self {
            Self::Zero => Some(Duration::ZERO),
            Self::Until(deadline) => Some(Duration::from_nanos(deadline.saturating_sub(moment()))),
            Self::Never => None,
        }
    }

    /// Whether the operation must not wait any longer.
    pub fn is_over(self) -> bool {
        self == Self::Zero || self.deadline().is_some_and(|deadline| deadline <= moment())
    }
}

/// A thread in one particular wait. If that wait is over, waking it does nothing.
#[derive(Clone)]
pub struct Waiter(WaiterKind);

#[derive(Clone)]
enum WaiterKind {
    Task { run: u64, wait: TaskWait },
    Thread(Arc<ParkedThread>),
}

struct ParkedThread {
    thread: Thread,
    /// Whether the wait is over: somebody has woken the thread, or it no longer waits.
    is_over: AtomicBool,
}

impl Waiter {
    /// The next wait of the calling thread.
    #[allow(clippy::new_without_default)] // the value depends on the calling thread
    pub fn new() -> Self {
        Self(match engine() {
            Some(engine) => {
                WaiterKind::Task { run: engine.id, wait: engine.with(|s| s.next_wait()) }
            }
            None => {
                let thread = std::thread::current();
                WaiterKind::Thread(Arc::new(ParkedThread {
                    thread,
                    is_over: AtomicBool::new(false),
                }))
            }
        })
    }

    /// Ends the wait. Returns `false` if it was already over. Never waits; events may call this.
    pub fn wake(&self) -> bool {
        match &self.0 {
            WaiterKind::Task { run, wait } => {
                let engine = engine().filter(|engine| engine.id == *run);
                engine.is_some_and(|engine| engine.with(|s| s.wake(*wait, Wake::Notified)))
            }
            WaiterKind::Thread(parked) => {
                let was_waiting = !parked.is_over.swap(true, Ordering::AcqRel);
                if was_waiting {
                    parked.thread.unpark();
                }
                was_waiting
            }
        }
    }

    /// Waits until somebody calls [`Waiter::wake`], or until `deadline`. Returns whether the thread
    /// was woken.
    ///
    /// Reports show this wait as `operation` at `place`. The wait unwinds the thread if its machine
    /// crashes or its run ends. If the thread is already unwinding, the wait times out instead. A
    /// blocked sender passes the channel's `receivers`, for deadlock detection.
    #[inline(always)] // see `kill::die`
    pub fn wait(
        &self,
        operation: Operation,
        place: Place,
        deadline: Option<u64>,
        receivers: Option<&Receivers>,
    ) -> bool {
        let needs = receivers.map_or(Needs::Anybody, |receivers| Needs::Receiver(receivers));
        match (&self.0, engine()) {
            (WaiterKind::Thread(parked), _) => parked.wait(operation, place, deadline),
            (_, Some(engine)) => engine.block(operation, needs, place, deadline) != Wake::TimedOut,
            (_, None) => unreachable!("a thread never leaves the virtual clock"),
        }
    }

    /// Like [`Waiter::wait`], on a condition variable whose `lock` the thread has released. Under
    /// the virtual clock, other threads call `has_come_true` meanwhile. It must not wait.
    #[inline(always)] // see `kill::die`
    pub fn wait_for_condition(
        &self,
        lock: &LockCell,
        has_come_true: &mut dyn FnMut() -> bool,
        place: Place,
        deadline: Option<u64>,
    ) -> bool {
        match (&self.0, engine()) {
            (WaiterKind::Task { wait, .. }, Some(engine)) => {
                lock.wait_until(engine, *wait, has_come_true, place, deadline)
            }
            _ => self.wait(Operation::ConditionWait, place, deadline, None),
        }
    }

    fn is(&self, other: &Self) -> bool {
        match (&self.0, &other.0) {
            (WaiterKind::Task { wait, .. }, WaiterKind::Task { wait: other, .. }) => wait == other,
            (WaiterKind::Thread(parked), WaiterKind::Thread(other)) => Arc::ptr_eq(parked, other),
            _ => false,
        }
    }
}

impl ParkedThread {
    fn wait(&self, operation: Operation, place: Place, deadline: Option<u64>) -> bool {
        let thread = match current() {
            Current::Real(thread) => Some(thread),
            _ => None,
        };
        // Mark the wait as over even if a crash unwinds the thread. Then `wake` returns `false`,
        // and its caller wakes another thread.
        let _over = scopeguard::guard((), |()| self.is_over.store(true, Ordering::Release));
        let _waiting = thread.map(|thread| thread.show_wait(operation, place));
        loop {
            if let Some(thread) = thread {
                thread.before_wait();
            }
            if self.is_over.load(Ordering::Acquire) {
                return true;
            }
            let left = deadline.map(|deadline| deadline.saturating_sub(moment()));
            if left == Some(0) || thread.is_some_and(|thread| thread.is_inert()) {
                return self.is_over.swap(true, Ordering::AcqRel);
            }
            match left {
                Some(nanos) => std::thread::park_timeout(Duration::from_nanos(nanos)),
                None => std::thread::park(),
            }
        }
    }
}

/// Threads that wait for the same thing.
#[derive(Default)]
pub struct WaitQueue(Vec<Waiter>);

impl WaitQueue {
    /// A queue without threads.
    pub const fn new() -> Self {
        Self(Vec::new())
    }

    /// Adds the calling thread, which is about to wait.
    pub fn enter(&mut self) -> Waiter {
        let waiter = Waiter::new();
        self.0.push(waiter.clone());
        waiter
    }

    /// Adds the thread of `waiter`, which may wait in several queues.
    pub fn add(&mut self, waiter: &Waiter) {
        self.0.push(waiter.clone());
    }

    /// Removes the thread of `waiter`. Returns whether it was still here, that is, whether nobody
    /// has woken it.
    pub fn leave(&mut self, waiter: &Waiter) -> bool {
        let position = self.0.iter().position(|other| other.is(waiter));
        position.map(|position| self.0.remove(position)).is_some()
    }

    /// Wakes one thread, if any waits: a random one under the virtual clock, otherwise the one that
    /// has waited longest.
    pub fn wake_one(&mut self) -> bool {
        while !self.0.is_empty() {
            let waiter = match (engine(), self.0.len()) {
                (Some(_), count) if count > 1 => self.0.swap_remove(choose(count)),
                _ => self.0.remove(0),
            };
            if waiter.wake() {
                return true;
            }
        }
        false
    }

    /// Wakes all threads that wait, and returns their number.
    pub fn wake_all(&mut self) -> usize {
        self.0.drain(..).filter(Waiter::wake).count()
    }
}

/// A random number below `count`, which must be at least 1.
pub fn choose(count: usize) -> usize {
    match engine() {
        Some(engine) => engine.with(|s| below(&mut s.rng, count)),
        None => (crate::seeds::unseeded() % count as u64) as usize,
    }
}

/// Waits for `duration`, on the run's clock. Under a lock this breaks rule L4. Events must not call
/// this.
#[track_caller]
pub fn sleep(duration: Duration) {
    let place = crate::guest::place_of(std::panic::Location::caller());
    if let Some(engine) = engine() {
        return engine.sleep(duration, place);
    }
    if !may_wait(Operation::Sleep, place) {
        return pause(moment_after(duration));
    }
    Waiter::new().wait(Operation::Sleep, place, moment_after(duration), None);
}

/// A scheduling point before an operation that may wait; rule L4 forbids such an operation under a
/// lock. Returns whether the caller is alive. If not, it must call [`pause`] instead of waiting.
pub fn may_wait(operation: Operation, place: Place) -> bool {
    let is_alive = point(place);
    if is_alive {
        watch_wait(operation, place);
    }
    is_alive
}

/// Notes that the caller is about to wait, which rule L4 forbids under a lock.
pub fn watch_wait(operation: Operation, place: Place) {
    if let Some(engine) = engine() {
        engine.watch_wait(operation, place);
    }
}

/// A thread that is being ended calls this instead of waiting. Under the virtual clock it does not
/// return. Under the real clock it pauses for a moment, so that a destructor which loops until its
/// wait succeeds does not use up a core.
pub fn pause(deadline: Option<u64>) {
    match engine() {
        Some(engine) => engine.freeze(),
        None => {
            let left = deadline.map_or(u64::MAX, |deadline| deadline.saturating_sub(moment()));
            std::thread::sleep(PAUSE.min(Duration::from_nanos(left)));
        }
    }
}

/// May stall the calling thread at `place` ([`crate::Machine::stall`]).
pub fn stall(place: Place) {
    if let Some(engine) = engine() {
        engine.stall(place);
    }
}

/// Ends the thread here if its machine has crashed or its run is over. Only for the real clock: the
/// virtual clock ends threads at scheduling points.
pub fn check() {
    if let Current::Real(thread) = current() {
        thread.check();
    }
}

/// Whether the caller's operations may have an effect. `false` if it is being ended, because its
/// machine has crashed or its run is over. `true` outside a run. This is not a scheduling point.
pub fn is_alive() -> bool {
    match current() {
        Current::Outside => true,
        Current::Real(thread) => !thread.is_inert(),
        Current::Virtual(engine) => engine.with(|s| !s.is_inert()),
    }
}

/// Tells the watchdog that a long computation of the harness goes on. This is not a scheduling
/// point.
pub fn report_progress() {
    if let Current::Virtual(engine) = current() {
        engine.pulse.beat();
    }
}

/// A scheduling point: another thread may run here, and a machine may crash. Returns whether the
/// caller is alive. If not, its operation must have no effect.
pub fn point(place: Place) -> bool {
    match current() {
        Current::Outside => true,
        Current::Real(thread) => {
            thread.check();
            !thread.is_inert()
        }
        Current::Virtual(engine) => engine.point(place),
    }
}
