//! A lock under the virtual clock: which tasks hold it, and which wait. A `Mutex` is a lock without
//! readers.

use std::cell::UnsafeCell;
use std::sync::atomic::{AtomicU64, Ordering};

use parking_lot::Mutex;
use scopeguard::{ScopeGuard, guard};
use smallvec::smallvec;

use super::condition::{Condition, Release};
use super::safety_net;
use super::state::{Engine, State};
use super::task::{HeldLock, NOBODY, Needs, Tasks};
use super::task_queue::TaskQueue;
use crate::Place;
use crate::operation::Operation;

/// The runs of this process that have not ended.
pub(super) static LIVE_RUNS: Mutex<Vec<u64>> = Mutex::new(Vec::new());

/// The engine's side of a `Mutex` or an `RwLock`. The student-facing type keeps the value, and
/// keeps other OS threads out; this type decides which task may go on. A task takes it for
/// [`Operation::Lock`], [`Operation::Write`] or [`Operation::Read`]. Several tasks can hold it for
/// `Read`.
///
/// As in parking_lot, a reader waits when a writer is waiting. So a thread that reads twice can
/// deadlock, and the engine makes such deadlocks likely enough to be found.
///
/// The first run that uses the lock owns it until that run is over; then a later run finds it open.
/// Two runs can only share a lock through a `static`. The engine ends the second run with a
/// message, because servers that share memory don't need consensus.
pub struct LockCell {
    owner: AtomicU64,
    state: UnsafeCell<LockState>,
}

// SAFETY: `with` gives the state only to the run named in `owner`, and one OS thread simulates that
// run. The owner changes under LIVE_RUNS, after the former owner's run is over.
unsafe impl Sync for LockCell {}
// SAFETY: as above.
unsafe impl Send for LockCell {}

pub(crate) struct LockState {
    /// The task that holds it alone, or `NOBODY`.
    holder: u32,
    readers: Vec<u32>,
    /// The tasks that want it alone.
    waiting: TaskQueue,
    waiting_to_read: TaskQueue,
    /// The conditions of threads that have released this lock and wait for a notification.
    pub(super) conditions: Vec<Condition>,
}

const fn empty() -> LockState {
    LockState {
        holder: NOBODY,
        readers: Vec::new(),
        waiting: TaskQueue::new(),
        waiting_to_read: TaskQueue::new(),
        conditions: Vec::new(),
    }
}

impl Default for LockCell {
    fn default() -> Self {
        Self::new()
    }
}

impl LockCell {
    /// An open lock.
    pub const fn new() -> Self {
        Self { owner: AtomicU64::new(0), state: UnsafeCell::new(empty()) }
    }

    /// Gives `f` the state. `f` must not switch stacks and must not run code from outside the
    /// engine.
    pub(super) fn with<R>(&self, engine: &Engine, f: impl FnOnce(&mut LockState) -> R) -> R {
        if self.owner.load(Ordering::Acquire) != engine.id {
            self.claim(engine);
        }
        // SAFETY: see the `Sync` implementation; `f` cannot call this function again.
        f(unsafe { &mut *self.state.get() })
    }

    #[cold]
    fn claim(&self, engine: &Engine) {
        let live = safety_net::framework(|| LIVE_RUNS.lock());
        let owner = self.owner.load(Ordering::Acquire);
        if live.contains(&owner) {
            drop(live);
            engine.fail_and_unwind(
                "a lock of another run was used: is it in a `static`? \
                 Lab code must not share memory between servers or runs"
                    .to_owned(),
            );
        }
        // SAFETY: the owner's run is over, and LIVE_RUNS is locked, which keeps every other run
        // out.
        unsafe { *self.state.get() = empty() };
        self.owner.store(engine.id, Ordering::Release);
    }

    fn address(&self) -> usize {
        std::ptr::from_ref(self).addr()
    }

    /// Takes the lock, and waits if it must. A task that is being unwound never waits: if the lock
    /// is not free, the task is frozen.
    pub fn lock(&self, engine: &Engine, operation: Operation, place: Place) {
        let is_alive = engine.point(place);
        engine.stall(place);
        while !self.take(engine, operation, place) {
            if !is_alive {
                engine.freeze();
            }
            self.wait(engine, operation, place);
        }
    }

    /// Takes the lock again after a condition wait. This is no scheduling point.
    pub fn retake(&self, engine: &Engine, place: Place) {
        while !self.take(engine, Operation::Lock, place) {
            self.wait(engine, Operation::Lock, place);
        }
    }

    fn wait(&self, engine: &Engine, operation: Operation, place: Place) {
        self.with(engine, |lock| match operation {
            Operation::Read => engine.with(|s| lock.waiting_to_read.enter(s)),
            _ => engine.with(|s| lock.waiting.enter(s)),
        });
        // If the task is killed here, another task needs the wake-up that this one may have
        // received.
        let pass_on = guard((), |()| self.with(engine, |lock| engine.with(|s| lock.wake(s))));
        engine.block(operation, Needs::Lock(self, operation), place, None);
        ScopeGuard::into_inner(pass_on);
    }

    /// The tasks that must act before a task that waits for `operation` can have the lock.
    ///
    /// # Safety
    /// The cell must belong to the run that calls this, and no other call may be using it.
    pub(crate) unsafe fn blockers(&self, s: &State, operation: Operation) -> Tasks {
        // SAFETY: the caller keeps the promise above.
        let lock = unsafe { &*self.state.get() };
        match operation {
            _ if lock.holder != NOBODY => smallvec![lock.holder],
            Operation::Read => lock.waiting.tasks(s).collect(),
            _ => lock.readers.as_slice().into(),
        }
    }

    /// Takes the lock if it is free. This is a scheduling point.
    pub fn try_lock(&self, engine: &Engine, operation: Operation, place: Place) -> bool {
        engine.point(place);
        self.take(engine, operation, place)
    }

    fn take(&self, engine: &Engine, operation: Operation, place: Place) -> bool {
        let address = self.address();
        self.with(engine, |lock| {
            engine.with(|s| {
                let reads = operation == Operation::Read;
                let is_free = lock.holder == NOBODY
                    && if reads {
                        lock.waiting.tasks(s).next().is_none()
                    } else {
                        lock.readers.is_empty()
                    };
                if is_free && s.running != NOBODY {
                    if reads {
                        lock.readers.push(s.running)
                    } else {
                        lock.holder = s.running
                    }
                    let task = &mut s.tasks[s.running as usize];
                    task.held.push(HeldLock { address, place });
                    if task.serves {
                        s.note_served_lock(address);
                    }
                }
                is_free
            })
        })
    }

    /// Releases the lock and wakes the tasks that can take it next. This is no scheduling point.
    pub fn release(&self, engine: &Engine) {
        let address = self.address();
        let asks = self.with(engine, |lock| {
            let release = engine.with(|s| {
                lock.holder = NOBODY;
                if let Some(position) = lock.readers.iter().position(|it| *it == s.running) {
                    lock.readers.swap_remove(position);
                }
                let held = &mut s.tasks.get_mut(s.running as usize)?.held;
                let position = held.iter().rposition(|held| held.address == address)?;
                let locked_at = held.remove(position).place;
                // If `attention` is set, the caller may be unwinding.
                (!s.attention).then_some(Release { locked_at, nanos: s.now })
            });
            engine.with(|s| lock.wake(s));
            if lock.conditions.is_empty() { None } else { release }
        });
        if let Some(release) = asks {
            self.ask_conditions(engine, release);
        }
    }
}

impl LockState {
    /// Wakes one task that wants the lock alone, and all that want to read. The first to run takes
    /// it.
    fn wake(&mut self, s: &mut State) {
        if self.holder == NOBODY {
            self.waiting.wake_one(s);
            self.waiting_to_read.wake_all(s);
        }
    }
}
