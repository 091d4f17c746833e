//! Writes the journal of a run, if it has one.

use std::time::Duration;

use super::state::State;
use super::task::Task;
use super::task_id::Wake;
use crate::journal::{Action, JournalEntry, Position};

impl Task {
    fn position(&self) -> Position {
        let machine = self.domain.machine.as_ref().map(|_| self.domain.id);
        Position { thread: self.uid, machine, place: self.place }
    }
}

impl State {
    /// The position of the running task.
    pub(crate) fn position(&self) -> Option<Position> {
        self.tasks.get(self.running as usize).map(Task::position)
    }

    /// Adds an entry to the journal, if there is one. Killed threads and code inside
    /// `Engine::undisturbed` leave no entries.
    #[cold]
    pub(crate) fn write(&self, by: Option<Position>, action: Action) {
        if let Some(journal) = &self.journal
            && !self.is_inert()
            && !self.undisturbed
        {
            journal.push(JournalEntry { at: Duration::from_nanos(self.now), by, action });
        }
    }

    #[cold]
    pub(super) fn write_spawn(&self, index: u32) {
        let task = &self.tasks[index as usize];
        self.write(self.position(), Action::Spawns(task.position(), task.name()));
    }

    #[cold]
    pub(super) fn write_wake(&self, index: u32, wake: Wake) {
        let task = &self.tasks[index as usize];
        let Some(wait) = task.wait else { return };
        let action = match wake {
            Wake::TimedOut => Action::TimesOut(task.position(), wait.operation),
            Wake::Notified => Action::Wakes(task.position(), wait.operation),
        };
        self.write(self.position(), action);
    }
}
