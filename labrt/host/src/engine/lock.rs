//! A lock under the virtual clock: which tasks hold it, and which wait. A `Mutex` is a lock without
//! readers.

use scopeguard::{ScopeGuard, guard};
use smallvec::SmallVec;

pub use super::lock_cell::LockCell;
use super::lock_cell::LockState;
use super::state::{Engine, State};
use super::task::{HeldLock, Needs, Release};
use super::task_id::{NOBODY, Tasks};
use crate::Place;
use crate::journal::Action;
use crate::operation::Operation;

/// The wait after which Go's mutex considers a waiter to be starving.
const STARVATION_NANOS: u64 = 1_000_000;

impl LockCell {
    /// Gives `f` the state. `f` must not switch stacks and must not run code from outside the
    /// engine.
    pub(super) fn with<R>(&self, engine: &Engine, f: impl FnOnce(&mut LockState) -> R) -> R {
        self.with_state(engine.id, f).unwrap_or_else(|| {
            engine.fail_and_unwind(
                "a lock of another run was used: is it in a `static`? \
                 Lab code must not share memory between servers or runs"
                    .to_owned(),
            )
        })
    }

    /// Takes the lock, and waits if it must. A task that is being unwound never waits: if the lock
    /// is not free, the task is frozen.
    pub fn lock(&self, engine: &Engine, operation: Operation, place: Place) {
        let is_alive = engine.point(place);
        engine.stall(place);
        let mut waits_since = None;
        while !self.take(engine, operation, place) {
            if !is_alive {
                engine.freeze();
            }
            let now = engine.with(|s| s.now);
            if now - *waits_since.get_or_insert(now) > STARVATION_NANOS {
                self.with(engine, |lock| lock.has_starving_waiter = true);
            }
            self.wait(engine, operation, place);
        }
    }

    /// Takes the lock again after a condition wait. This is not a scheduling point.
    pub fn retake(&self, engine: &Engine, place: Place) {
        while !self.take(engine, Operation::Lock, place) {
            self.wait(engine, Operation::Lock, place);
        }
    }

    fn wait(&self, engine: &Engine, operation: Operation, place: Place) {
        self.with(engine, |lock| match operation {
            // Undisturbed code gives up instead of waiting. It stays out of the queue, where it
            // would change which waiter is chosen.
            _ if engine.with(|s| s.undisturbed) => {}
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
        let lock = unsafe { self.state() };
        match operation {
            _ if lock.holder != NOBODY => SmallVec::from([lock.holder]),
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
                if !lock.is_shared && !s.undisturbed {
                    lock.record_user(s, address);
                }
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
                    task.held.push(HeldLock { address, is_shared: lock.is_shared, place });
                    if task.serves {
                        s.record_served_lock(address);
                    }
                    if s.journal.is_some() {
                        s.write(s.position(), Action::Locks);
                    }
                }
                is_free
            })
        })
    }

    /// Releases the lock and wakes the tasks that can take it next. This is not a scheduling point.
    pub fn release(&self, engine: &Engine) {
        let address = self.address();
        let mut exclusive_since = None;
        let asks = self.with(engine, |lock| {
            let release = engine.with(|s| {
                let was_exclusive = std::mem::replace(&mut lock.holder, NOBODY) != NOBODY;
                if let Some(position) = lock.readers.iter().position(|it| *it == s.running) {
                    lock.readers.swap_remove(position);
                }
                let held = &mut s.tasks.get_mut(s.running as usize)?.held;
                let position = held.iter().rposition(|held| held.address == address)?;
                let locked_at = held.remove(position).place;
                exclusive_since = was_exclusive.then_some(locked_at);
                // If `attention` is set, the caller may be unwinding, so no condition is checked.
                (!s.attention).then_some(Release { locked_at, nanos: s.now })
            });
            engine.with(|s| lock.wake(s));
            if lock.conditions.is_empty() { None } else { release }
        });
        if engine.is_inspected()
            && let Some(locked_at) = exclusive_since
        {
            engine.after_release(self, locked_at);
        }
        if let Some(release) = asks {
            self.ask_conditions(engine, release);
        }
    }
}

impl LockState {
    /// Notes that the running task wants this lock.
    fn record_user(&mut self, s: &mut State, address: usize) {
        let Some(task) = s.tasks.get(s.running as usize) else { return };
        let first = *self.first_user.get_or_insert(task.uid);
        if first != task.uid {
            self.is_shared = true;
            s.record_shared_lock(address, first, &[self.holder]);
            s.record_shared_lock(address, first, &self.readers);
        }
    }

    /// Wakes one task that wants exclusive access, and all that want to read. The first to run
    /// takes it.
    fn wake(&mut self, s: &mut State) {
        // Nobody can have begun to wait while undisturbed code held the lock.
        if self.holder == NOBODY && !s.undisturbed {
            self.waiting.wake_one(s);
            self.waiting_to_read.wake_all(s);
        }
    }
}
