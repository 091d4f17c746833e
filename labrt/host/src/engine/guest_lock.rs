//! Locks without guards, such as Go's `sync.Mutex`: a thread may end while it holds one, and
//! another thread may release it.

use super::current;
use super::lock_cell::{LockCell, LockState};
use super::state::{Engine, STEP_COST_NANOS, State, Unlocker};
use super::task::Needs;
use super::task_id::{NOBODY, TaskWait, Wake};
use crate::Place;
use crate::operation::Operation;

/// Long enough for a thousand steps of other threads.
const YIELD_NANOS: u64 = 1000 * STEP_COST_NANOS;

impl LockCell {
    /// Creates an unlocked lock that any thread may release with [`LockCell::unlock`].
    pub fn without_guards(engine: &Engine) -> Self {
        engine.with(|s| s.unlocker = s.unlocker.max(Unlocker::HolderSoFar));
        Self::new()
    }

    /// Releases the lock, whichever thread has taken it for `operation`. Returns `false` if none
    /// has. This is not a scheduling point.
    pub fn unlock(&self, engine: &Engine, operation: Operation) -> bool {
        let is_held = self.with(engine, |lock| {
            engine.with(|s| {
                let holder = match operation {
                    Operation::Read if lock.readers.contains(&s.running) => s.running,
                    Operation::Read => lock.readers.first().copied().unwrap_or(NOBODY),
                    _ => lock.holder,
                };
                if holder != NOBODY && holder != s.running {
                    self.take_from(lock, s, holder);
                }
                holder != NOBODY
            })
        });
        if is_held {
            self.release(engine);
        }
        is_held
    }

    /// Lets the waiters go first if one is starving, as Go's mutex does. Call it after `unlock`.
    /// Otherwise a thread that sleeps under the lock, and locks it again at once, could keep it forever.
    pub fn yield_to_starving(&self, engine: &Engine, place: Place) {
        if self.with(engine, |lock| std::mem::take(&mut lock.has_starving_waiter)) {
            let until = engine.with(|s| s.now + YIELD_NANOS);
            engine.block(Operation::Stall, Needs::Anybody, place, Some(until));
        }
    }

    /// Keeps the lock held after the calling thread ends. If that thread holds it, a stand-in task
    /// with the same name takes it over, and waits until another thread releases it.
    pub fn outlive_caller(&self, engine: &Engine) {
        let holding = engine.with(|s| {
            let task = &s.tasks[s.running as usize];
            let held = task.held.iter().find(|held| held.address == self.address())?;
            Some((task.domain.clone(), task.name.clone(), task.spawned_at, held.place))
        });
        let Some((domain, name, spawned_at, place)) = holding else { return };
        let stand_in = engine.spawn(domain, name, spawned_at, Box::new(move || keep_lock(place)));
        if !engine.is_finished(&stand_in) {
            self.with(engine, |lock| engine.with(|s| self.pass(lock, s, s.running, stand_in.task)));
        }
    }

    /// Forgets which thread has used this lock, unless it is held or already shared. The next
    /// thread then counts as its first user, so a series of threads can stand for one goroutine.
    pub fn forget_user(&self, engine: &Engine) {
        self.with(engine, |lock| {
            if !lock.is_shared && lock.holder == NOBODY {
                lock.first_user = None;
            }
        });
    }

    /// Moves the lock from `holder` to the running task, which is about to release it. If `holder`
    /// is a stand-in, this wakes it, so that it ends.
    fn take_from(&self, lock: &mut LockState, s: &mut State, holder: u32) {
        s.unlocker = Unlocker::Anybody;
        self.pass(lock, s, holder, s.running);
        let task = &s.tasks[holder as usize];
        if task.present_wait().is_some_and(|wait| wait.operation == Operation::Ended) {
            s.wake(TaskWait { task: holder, generation: task.generation }, Wake::Notified);
        }
    }

    fn pass(&self, lock: &mut LockState, s: &mut State, from: u32, to: u32) {
        *lock.readers.iter_mut().find(|it| **it == from).unwrap_or(&mut lock.holder) = to;
        let held = &mut s.tasks[from as usize].held;
        if let Some(position) = held.iter().position(|held| held.address == self.address()) {
            let passed = held.remove(position);
            s.tasks[to as usize].held.push(passed);
        }
    }
}

/// The body of the stand-in task of `LockCell::outlive_caller`.
fn keep_lock(taken_at: Place) {
    let engine = current::get().expect("only an engine enters a task");
    if engine.with(|s| !s.tasks[s.running as usize].held.is_empty()) {
        engine.block(Operation::Ended, Needs::Anybody, taken_at, None);
    }
}
