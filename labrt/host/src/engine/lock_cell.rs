//! The state of a lock under the virtual clock, and the run that owns it. [`super::lock`] has the
//! operations.

use std::cell::UnsafeCell;
use std::sync::atomic::{AtomicU64, Ordering};

use parking_lot::Mutex;

use super::own_work::framework;
use super::task_id::{NOBODY, TaskQueue, TaskWait};

/// The runs of this process that have not ended.
pub(super) static LIVE_RUNS: Mutex<Vec<u64>> = Mutex::new(Vec::new());

/// The engine's side of a `Mutex` or an `RwLock`. The student-facing type keeps the value, and
/// keeps other OS threads out; this type decides which task may go on. A task takes it for
/// `Lock`, `Write` or `Read`. Several tasks can hold it for
/// `Read`.
///
/// As in parking_lot, a reader waits when a writer is waiting. So a thread that takes a second read
/// lock can deadlock, and the engine makes such deadlocks likely enough to be found.
///
/// The first run that uses the lock owns it until that run is over; then a later run finds it
/// unlocked. Two runs can only share a lock through a `static`. The engine ends the second run with
/// a message, because servers that share memory don't need consensus.
pub struct LockCell {
    owner: AtomicU64,
    state: UnsafeCell<LockState>,
}

// SAFETY: `with_state` gives the state only to the run named in `owner`, and one OS thread simulates that
// run. The owner changes under LIVE_RUNS, after the former owner's run is over.
unsafe impl Sync for LockCell {}
// SAFETY: as above.
unsafe impl Send for LockCell {}

pub(crate) struct LockState {
    /// The task that holds the lock exclusively, or `NOBODY`.
    pub(super) holder: u32,
    pub(super) readers: Vec<u32>,
    /// The `uid` of the first thread that wanted the lock.
    pub(super) first_user: Option<u64>,
    /// Whether another thread has wanted the lock since.
    pub(super) is_shared: bool,
    /// Whether a task has lost the lock to another after a long wait.
    pub(super) has_starving_waiter: bool,
    /// The tasks that wait for exclusive access.
    pub(super) waiting: TaskQueue,
    pub(super) waiting_to_read: TaskQueue,
    /// The conditions of threads that have released this lock and wait for a notification.
    pub(super) conditions: Vec<Condition>,
}

/// The condition that a task waits for. The task lends it for the length of its wait.
pub(crate) struct Condition {
    pub(super) wait: TaskWait,
    pub(super) has_come_true: *mut (dyn FnMut() -> bool + 'static),
}

const fn empty() -> LockState {
    LockState {
        holder: NOBODY,
        readers: Vec::new(),
        first_user: None,
        is_shared: false,
        has_starving_waiter: false,
        waiting: TaskQueue(Vec::new()),
        waiting_to_read: TaskQueue(Vec::new()),
        conditions: Vec::new(),
    }
}

impl Default for LockCell {
    fn default() -> Self {
        Self::new()
    }
}

impl LockCell {
    /// An unlocked lock.
    pub const fn new() -> Self {
        Self { owner: AtomicU64::new(0), state: UnsafeCell::new(empty()) }
    }

    pub(super) fn address(&self) -> usize {
        std::ptr::from_ref(self).addr()
    }

    /// Gives `f` the state, unless a live run other than `run` owns the lock. `f` must not switch
    /// stacks and must not run code from outside the engine.
    #[inline]
    pub(super) fn with_state<R>(&self, run: u64, f: impl FnOnce(&mut LockState) -> R) -> Option<R> {
        if self.owner.load(Ordering::Acquire) != run && !self.claim(run) {
            return None;
        }
        // SAFETY: see the `Sync` implementation; `f` cannot call this function again.
        Some(f(unsafe { &mut *self.state.get() }))
    }

    /// # Safety
    /// The cell must belong to the run that calls this, and no other call may be using it.
    pub(super) unsafe fn state(&self) -> &LockState {
        // SAFETY: the caller keeps the promise above.
        unsafe { &*self.state.get() }
    }

    /// Makes `run` the owner, if the previous owner's run is over. Returns whether it did.
    #[cold]
    fn claim(&self, run: u64) -> bool {
        let live = framework(|| LIVE_RUNS.lock());
        if live.contains(&self.owner.load(Ordering::Acquire)) {
            return false;
        }
        // SAFETY: the owner's run is over, and LIVE_RUNS is locked, which keeps every other run
        // out.
        unsafe { *self.state.get() = empty() };
        self.owner.store(run, Ordering::Release);
        true
    }
}
