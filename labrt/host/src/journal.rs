//! The journal of a run: what its threads did, and at which lines. A report reads it to find out why a
//! thread ran. Most runs keep none.

use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;

use crate::Place;
use crate::operation::Operation;

/// Collects entries until its reader takes them. Clones are the same journal.
#[derive(Clone, Default)]
pub struct Journal(Arc<Mutex<Vec<JournalEntry>>>);

/// A thread at one line of its code.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Position {
    /// The number of the thread, as in a [`ThreadReport`](crate::watch::ThreadReport).
    pub thread: u64,
    /// The number of its machine, if it has one.
    pub machine: Option<u32>,
    /// The line of its last call of labrt.
    pub place: Place,
}

/// One action in a run.
#[derive(Clone, Debug)]
pub struct JournalEntry {
    /// The time since the start of the run.
    pub at: Duration,
    /// The thread that acted. `None` for a timer or an event.
    pub by: Option<Position>,
    /// The action.
    pub action: Action,
}

/// The action of a [`JournalEntry`].
#[derive(Clone, Debug)]
pub enum Action {
    /// It starts this thread, which has this name.
    Spawns(Position, String),
    /// It takes a lock.
    Locks,
    /// It begins to wait.
    Waits(Operation),
    /// It ends the wait of this thread.
    Wakes(Position, Operation),
    /// The wait of this thread has reached its deadline.
    TimesOut(Position, Operation),
    /// It shows a variable: its name, and its value.
    Watches(&'static str, String),
    /// It logs a line.
    Logs {
        /// The text.
        text: String,
        /// The place of the statement, as `file:line`.
        source: Option<String>,
    },
}

impl Journal {
    /// Removes and returns the entries since the last call.
    pub fn take(&self) -> Vec<JournalEntry> {
        std::mem::take(&mut self.0.lock())
    }

    pub(crate) fn push(&self, entry: JournalEntry) {
        self.0.lock().push(entry);
    }
}
