//! Finds deadlocks: cycles of threads that wait for each other. Also records each wait of a thread
//! that holds a lock (rule L4).
//!
//! A cycle is only *likely* if a thread outside it might still break it, by receiving from a
//! channel or by releasing a lock without a guard. Such a cycle must last a second before it fails
//! the run.

use std::time::Duration;

use smallvec::SmallVec;

use super::current;
pub use super::receivers::Receivers;
use super::state::{Engine, State, Unlocker};
use super::task::{Needs, RunState, Task};
use super::task_id::{TaskWait, Tasks};
use super::timers::Effect;
use crate::Place;
use crate::config::LockWatch;
use crate::operation::Operation;
use crate::run_error::{RunErrorKind, WarningKind};
use crate::seconds::Seconds;

/// How long a likely cycle must last before it can end the run.
const CONFIRMATION_NANOS: u64 = 1_000_000_000;

impl Receivers {
    /// Notes that the calling thread receives.
    pub fn record_caller(&self) {
        let Some(engine) = current::get() else { return };
        let caller = engine.with(|s| s.tasks.get(s.running as usize).map(|it| (it.uid, s.running)));
        if let Some((uid, slot)) = caller {
            self.record(uid, slot);
        }
    }
}

impl Engine {
    /// Records a wait under a held lock (rule L4).
    pub(crate) fn watch_wait(&self, operation: Operation, place: Place) {
        if self.with(|s| s.tasks.get(s.running as usize).is_some_and(|it| !it.held.is_empty())) {
            self.with(|s| s.record_wait_under_lock(operation, place));
        }
    }
}

impl State {
    #[cold]
    fn record_wait_under_lock(&mut self, operation: Operation, waits_at: Place) {
        if self.is_inert() || self.unlocker == Unlocker::Anybody {
            return;
        }
        let task = &self.tasks[self.running as usize];
        let locked_at = task.held[0].place;
        let kind = WarningKind::WaitUnderLock { operation, waits_at, locked_at };
        if self.config.lock_watch == LockWatch::Strict {
            let is_served = task.held.iter().any(|held| {
                let lock = (task.domain.id, held.address);
                self.watched_locks.entry(lock).or_insert_with(|| Some(kind.clone())).is_none()
            });
            if is_served {
                self.fail(RunErrorKind::WaitUnderLock, kind.to_string(), None);
            }
        }
        let warning = self.add_warning(kind, self.running);
        let task = &self.tasks[self.running as usize];
        if task.held.iter().any(|held| held.is_shared) {
            self.warnings[warning].is_harmless = false;
        } else if self.warnings[warning].is_harmless {
            self.private_waits.extend(task.held.iter().map(|it| (it.address, task.uid, warning)));
        }
    }

    /// Marks a lock as shared, because a second thread wants it. So far only the thread `first` has
    /// taken it. That thread's earlier waits under the lock no longer count as harmless.
    #[cold]
    pub(super) fn record_shared_lock(&mut self, address: usize, first: u64, holders: &[u32]) {
        for holder in holders {
            let held = self.tasks.get_mut(*holder as usize).into_iter().flat_map(|it| &mut it.held);
            held.filter(|held| held.address == address).for_each(|held| held.is_shared = true);
        }
        for (.., warning) in self.private_waits.range((address, first, 0)..(address, first + 1, 0))
        {
            self.warnings[*warning].is_harmless = false;
        }
    }

    /// Under `LockWatch::Strict`, notes that a handler or a call of the harness has taken this
    /// lock, and fails the run if a thread has already waited under it. Only a wait under such a
    /// lock is a bug. For example, threads that share a receiver may wait under the lock around it.
    #[cold]
    pub(super) fn record_served_lock(&mut self, address: usize) {
        let lock = (self.tasks[self.running as usize].domain.id, address);
        if let Some(Some(wait)) = self.watched_locks.insert(lock, None) {
            self.fail(RunErrorKind::WaitUnderLock, wait.to_string(), None);
            let warning = self.warnings.iter().find(|warning| warning.kind == wait);
            if let (Some(failure), Some(warning)) = (&mut self.failure, warning) {
                failure.thread = Some(warning.thread.clone());
                failure.machine.clone_from(&warning.machine);
            }
        }
    }

    /// Looks for a cycle through the task `from`, which has just begun to wait. A definite cycle
    /// fails the run, and a likely one is checked again later.
    pub(crate) fn look_for_a_cycle(&mut self, from: u32) {
        let Some(cycle) = self.find_cycle(from) else { return };
        let mut waits = cycle.iter().filter_map(|task| self.tasks[*task as usize].wait);
        // If all locks have guards, a task outside the cycle can only end a wait for a receiver.
        if self.unlocker != Unlocker::Holder
            || waits.any(|wait| matches!(wait.needs, Needs::Receiver(_)))
        {
            let generation = self.tasks[from as usize].generation;
            let waiter = TaskWait { task: from, generation };
            self.timers.arm(self.now + CONFIRMATION_NANOS, Effect::ConfirmCycle(waiter));
        } else {
            self.fail_with_cycle(&cycle, self.now);
        }
    }

    /// Checks a likely cycle again. If it still exists, and no other task can end it, the run fails
    /// with a deadlock.
    pub(crate) fn confirm_cycle(&mut self, waiter: TaskWait) {
        if !self.still_waits(waiter) {
            return;
        }
        let Some(cycle) = self.find_cycle(waiter.task) else { return };
        let formed = cycle.iter().filter_map(|task| self.tasks[*task as usize].wait);
        let formed_nanos = formed.map(|wait| wait.since_nanos).max().unwrap_or(self.now);
        if self.now < formed_nanos + CONFIRMATION_NANOS {
            self.timers.arm(formed_nanos + CONFIRMATION_NANOS, Effect::ConfirmCycle(waiter));
        } else if self.somebody_may_yet_receive(&cycle) {
            self.timers.arm(self.now + CONFIRMATION_NANOS, Effect::ConfirmCycle(waiter));
        } else {
            self.fail_with_cycle(&cycle, formed_nanos);
        }
    }

    /// Whether a task outside the cycle may still receive, now or after others have acted. It may
    /// have the same receiver: behind an `Arc`, or because it was moved there. Only tasks of the
    /// receiver's machine can have it, because machines share no memory.
    fn somebody_may_yet_receive(&self, cycle: &[u32]) -> bool {
        let needed = cycle.iter().filter_map(|task| self.tasks[*task as usize].wait);
        let machines: Vec<u32> = needed
            .filter(|wait| matches!(wait.needs, Needs::Receiver(_)))
            .flat_map(|wait| self.needed_tasks(wait.needs))
            .map(|task| self.tasks[task as usize].domain.id)
            .collect();
        (0..).zip(&self.tasks).any(|(index, task)| {
            machines.contains(&task.domain.id) && !cycle.contains(&index) && self.goes_on(task)
        })
    }

    /// Whether the task will act again, even if no other task of its machine does.
    fn goes_on(&self, task: &Task) -> bool {
        let Some(wait) = task.present_wait() else {
            return matches!(task.state, RunState::Runnable | RunState::Running);
        };
        let comes_from_outside = match wait.needs {
            Needs::Anybody => matches!(wait.operation, Operation::Rpc | Operation::Host),
            Needs::Task(other) => self.tasks[other as usize].domain.id != task.domain.id,
            Needs::Lock(..) | Needs::Receiver(_) => false,
        };
        task.has_deadline || comes_from_outside
    }

    fn fail_with_cycle(&mut self, tasks: &[u32], formed_nanos: u64) {
        let formed = Duration::from_nanos(formed_nanos);
        let mut message = match tasks.len() {
            1 => format!("formed at {}: a thread waits for itself", Seconds(formed)),
            count => format!("formed at {}: {count} threads wait in a cycle", Seconds(formed)),
        };
        for index in tasks {
            let line = self.thread_report(&self.tasks[*index as usize]).to_string();
            message += &format!("\n{}", line.trim_end());
        }
        self.fail(RunErrorKind::DeadlockCycle, message, None);
        if let Some(failure) = &mut self.failure {
            failure.at = formed;
        }
    }

    /// Returns a cycle of waits through `from`, if there is one.
    fn find_cycle(&self, from: u32) -> Option<Tasks> {
        let mut path = SmallVec::from([from]);
        let mut seen = SmallVec::from([from]);
        self.closes(from, &mut path, &mut seen).then_some(path)
    }

    /// Extends `path`, which ends with `last`, by a depth-first search. Returns whether it leads
    /// back to its first task.
    fn closes(&self, last: u32, path: &mut Tasks, seen: &mut Tasks) -> bool {
        let task = &self.tasks[last as usize];
        // A wait with a deadline always ends.
        if task.state != RunState::Blocked || task.has_deadline {
            return false;
        }
        let Some(wait) = &task.wait else { return false };
        for next in self.needed_tasks(wait.needs) {
            if next == path[0] {
                return true;
            }
            if seen.contains(&next) {
                continue;
            }
            seen.push(next);
            path.push(next);
            if self.closes(next, path, seen) {
                return true;
            }
            path.pop();
        }
        false
    }

    /// The tasks that must all act before a task with these needs can go on.
    pub(super) fn needed_tasks(&self, needs: Needs) -> Tasks {
        match needs {
            Needs::Anybody => SmallVec::new(),
            Needs::Task(task) => SmallVec::from([task]),
            Needs::Receiver(receivers) => {
                // SAFETY: the waiting task borrows `receivers` for the whole wait. Both belong to
                // this run, and only this OS thread runs it.
                unsafe { &*receivers }
                    .likely_task(|slot| Some(self.tasks.get(slot as usize)?.uid))
                    .into_iter()
                    .collect()
            }
            Needs::Lock(..) if self.unlocker == Unlocker::Anybody => SmallVec::new(),
            // SAFETY: as above.
            Needs::Lock(lock, operation) => unsafe { (*lock).blockers(self, operation) },
        }
    }
}
