//! Identifiers for a task, which is a lab thread of the engine, and for one of its waits.

use smallvec::SmallVec;

/// A short list of task indexes. The engine builds one at nearly every wait, so it avoids
/// allocation.
pub(crate) type Tasks = SmallVec<u32, 8>;

/// No task.
pub(crate) const NOBODY: u32 = u32::MAX;

/// One particular wait of a task. If that wait is over, waking it does nothing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct TaskWait {
    pub(crate) task: u32,
    pub(crate) generation: u64,
}

/// Why a wait ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Wake {
    /// Somebody woke it.
    Notified,
    /// Its deadline came.
    TimedOut,
}

/// Waits of tasks. Some of them may be over.
pub(super) struct TaskQueue(pub(super) Vec<TaskWait>);
