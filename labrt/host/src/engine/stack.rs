//! The coroutines that lab threads run on.

use std::cell::Cell;

use corosensei::{Coroutine, CoroutineResult, Yielder};

use super::stack_memory::StackMemory;

/// The engine's order to a task that gets its turn.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Resume {
    Run,
    /// Unwind now.
    Kill,
}

/// The closure that a task runs.
pub(crate) type Body = Box<dyn FnOnce()>;

/// Whether a task has ended when it gives its turn back.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum TaskStatus {
    Suspended,
    Ended,
}

/// A coroutine. It runs one task after another, because a new coroutine for each task would cost
/// several times as much as a turn.
pub(crate) struct Carrier(Coroutine<Resume, TaskStatus, (), StackMemory>);

thread_local! {
    /// The yielder of the coroutine that runs on this OS thread.
    static YIELDER: Cell<*const Yielder<Resume, TaskStatus>> = const { Cell::new(std::ptr::null()) };
}

impl Carrier {
    /// A carrier on `stack`. It calls `run_task` for each task that begins on it.
    pub(crate) fn new(stack: StackMemory, run_task: fn()) -> Box<Self> {
        let body = move |yielder: &_, first| run_tasks(yielder, first, run_task);
        Box::new(Self(Coroutine::with_stack(stack, body)))
    }

    /// Gives the task its turn. Returns whether the task has ended.
    pub(crate) fn resume(&mut self, resume: Resume) -> bool {
        let status = self.0.resume(resume);
        YIELDER.set(std::ptr::null());
        !matches!(status, CoroutineResult::Yield(TaskStatus::Suspended))
    }

    /// Returns the stack of a coroutine that has ended.
    pub(crate) fn into_stack(self) -> StackMemory {
        self.0.into_stack()
    }

    /// Discards the coroutine of a task that will neither end nor run again. This leaks the task's
    /// values, but not its stack.
    pub(crate) fn abandon(mut self) {
        // SAFETY: nothing outside can borrow from the stack: lab threads only start with 'static
        // closures, and the engine has marked the task as over.
        unsafe { self.0.force_reset() };
    }
}

/// The body of a coroutine: runs the task whose turn it is, and then the next task that the engine
/// gives it.
fn run_tasks(yielder: &Yielder<Resume, TaskStatus>, first: Resume, run_task: fn()) {
    let mut turn = first;
    while turn == Resume::Run {
        YIELDER.set(yielder);
        run_task();
        turn = yielder.suspend(TaskStatus::Ended);
    }
}

/// Whether the calling code is on a coroutine's stack.
#[cfg_attr(not(target_os = "linux"), allow(dead_code))] // for the safety net
pub(crate) fn is_on_a_coroutine() -> bool {
    !YIELDER.get().is_null()
}

/// Leaves the running task's stack. Returns when the task has its next turn.
pub(crate) fn suspend() -> Resume {
    let yielder = YIELDER.get();
    assert!(!yielder.is_null(), "an event waits: it runs outside any lab thread, and must not");
    // SAFETY: the coroutine that runs here set the pointer, and its frame holds the yielder until
    // it ends. The line below restores the pointer after every switch.
    let resume = unsafe { (*yielder).suspend(TaskStatus::Suspended) };
    YIELDER.set(yielder);
    resume
}
