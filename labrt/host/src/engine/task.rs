//! A *task* is the engine's record of one lab thread under the virtual clock.

use std::borrow::Cow;
use std::sync::Arc;

use super::lock_cell::LockCell;
use super::receivers::Receivers;
use super::stack::{Body, Carrier};
use super::task_id::{TaskWait, Wake};
use crate::Place;
use crate::domain::Domain;
use crate::operation::Operation;
use crate::panics::PanicRecord;
use crate::thread_report::place_name;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RunState {
    Runnable,
    Running,
    Blocked,
    Done,
}

/// Which task must do something before a blocked task can go on.
#[derive(Clone, Copy)]
pub(crate) enum Needs {
    /// The engine cannot know.
    Anybody,
    /// The task that holds this lock. The waiting task borrows the lock, so the pointer is valid
    /// during the wait.
    Lock(*const LockCell, Operation),
    /// The end of this task.
    Task(u32),
    /// A task that receives from a channel. The waiting task borrows this too.
    Receiver(*const Receivers),
}

/// When a thread released a lock, and where it had taken it.
#[derive(Clone, Copy)]
pub(crate) struct Release {
    pub(crate) locked_at: Place,
    pub(crate) nanos: u64,
}

#[derive(Clone, Copy)]
pub(crate) struct Wait {
    pub(crate) operation: Operation,
    pub(crate) since_nanos: u64,
    pub(crate) needs: Needs,
    /// When its condition came true, if the engine can check the condition.
    pub(crate) came_true: Option<Release>,
}

/// A thread's name. A thread without one is named after the place that spawned it.
pub(crate) type Name = Option<Cow<'static, str>>;

pub(crate) struct HeldLock {
    pub(crate) address: usize,
    /// Whether another thread has ever wanted this lock.
    pub(crate) is_shared: bool,
    pub(crate) place: Place,
}

pub(crate) struct Task {
    /// A number that no other task of the run has.
    pub(crate) uid: u64,
    pub(super) name: Name,
    pub(crate) domain: Arc<Domain>,
    pub(crate) spawned_at: Place,
    pub(crate) state: RunState,
    /// Where it did its last operation.
    pub(crate) place: Place,
    /// See [`crate::guest::at`].
    pub(crate) guest_place: Option<Place>,
    pub(crate) wait: Option<Wait>,
    /// Rises with each wait, so that a late wake-up for an earlier wait does nothing.
    pub(crate) generation: u64,
    pub(crate) wake: Wake,
    pub(crate) has_deadline: bool,
    /// The task's coroutine. Boxed, because each turn takes it out and puts it back.
    pub(crate) carrier: Option<Box<Carrier>>,
    pub(crate) body: Option<Body>,
    pub(crate) held: Vec<HeldLock>,
    /// Whether the task is a handler or a call of the harness: it was started from outside its
    /// machine, and somebody there waits for it. Only the strict lock watch sets this.
    pub(crate) serves: bool,
    /// The time until which the thread owes for its stalls (see [`super::stall`]), in nanoseconds.
    pub(crate) stalls_paid_at: u64,
    /// Whether the engine is unwinding the task, or soon will. Invariant: once set, it stays set.
    pub(crate) killed: bool,
    /// Whether the task was killed in a wait, and returned from it ([`Engine::block_or_give_up`]).
    /// Its next operation unwinds it. Invariant: only a `killed` task is spared.
    pub(crate) spared: bool,
    /// The wait of the task that joins it.
    pub(crate) joiner: Option<TaskWait>,
    /// Operations since it was killed. The engine stops a `Drop` that loops.
    pub(crate) inert_operations: u32,
    /// The panics that may be unwinding the task, oldest first.
    pub(crate) panics: Vec<PanicRecord>,
}

impl Task {
    /// The task's wait, unless it has been woken.
    pub(crate) fn present_wait(&self) -> Option<Wait> {
        if self.state == RunState::Blocked { self.wait } else { None }
    }

    /// Its name, as in reports.
    pub(crate) fn name(&self) -> String {
        self.name.as_deref().map_or_else(|| place_name(self.spawned_at), str::to_owned)
    }
}
