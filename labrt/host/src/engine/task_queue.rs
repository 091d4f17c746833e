//! Wakes the tasks that wait for one lock.

use super::policy::below;
use super::state::State;
use super::task_id::{TaskQueue, Wake};

impl TaskQueue {
    /// Adds the running task, which is about to wait.
    pub(super) fn enter(&mut self, s: &State) {
        self.0.push(s.next_wait());
    }

    /// The tasks that still wait.
    pub(super) fn tasks(&self, s: &State) -> impl Iterator<Item = u32> {
        self.0.iter().filter(|wait| s.still_waits(**wait)).map(|wait| wait.task)
    }

    /// Wakes a random task, if any waits.
    pub(super) fn wake_one(&mut self, s: &mut State) {
        while !self.0.is_empty() {
            let chosen = match self.0.len() {
                1 => 0,
                count => below(&mut s.rng, count),
            };
            if s.wake(self.0.swap_remove(chosen), Wake::Notified) {
                return;
            }
        }
    }

    pub(super) fn wake_all(&mut self, s: &mut State) {
        while !self.0.is_empty() {
            s.wake(self.0.remove(0), Wake::Notified);
        }
    }
}
