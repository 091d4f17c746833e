//! The life of a task, which is a lab thread under the virtual clock: its start, its waits, its
//! end, and the tasks that join it.

use std::collections::BTreeMap;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;

use super::current;
use super::stack::Body;
use super::state::{Engine, State};
use super::task::{Name, Needs, RunState, Task};
use super::task_id::{TaskWait, Wake};
use crate::Place;
use crate::config::LockWatch;
use crate::domain::Domain;
use crate::kill::Killed;
use crate::operation::Operation;
use crate::run_error::RunErrorKind;

/// The generation of a wait that never begins. The first wait of a task has a later one.
const NEVER: u64 = 0;

/// Lets its owner wait for a task's end.
pub struct TaskHandle {
    pub(super) task: u32,
    uid: u64,
}

impl Engine {
    /// Starts a lab thread.
    pub(crate) fn spawn(
        &self,
        domain: Arc<Domain>,
        name: Name,
        place: Place,
        body: Body,
    ) -> TaskHandle {
        self.with(|s| s.report.spawned += 1);
        let uid = self.with(|s| s.report.spawned);
        if self.with(|s| s.is_inert()) || domain.is_crashed() {
            // The thread never runs. No slot has its `uid`, so the handle counts as finished.
            return TaskHandle { task: 0, uid };
        }
        TaskHandle { task: self.with(|s| s.add_task(domain, name, place, body)), uid }
    }

    /// Waits for the end of the thread.
    pub fn join(&self, handle: &TaskHandle, operation: Operation, place: Place) {
        if !self.point(place) {
            self.freeze();
        }
        self.watch_wait(operation, place);
        while !self.is_finished(handle) {
            self.with(|s| {
                s.tasks[handle.task as usize].joiner = Some(s.next_wait());
            });
            self.block(operation, Needs::Task(handle.task), place, None);
        }
    }

    /// Whether the thread has ended.
    pub fn is_finished(&self, handle: &TaskHandle) -> bool {
        self.with(|s| {
            let task = &s.tasks[handle.task as usize];
            task.uid != handle.uid || task.state == RunState::Done
        })
    }

    /// The name of the running task, as in reports.
    pub fn current_name(&self) -> String {
        self.with(|s| s.names_of(s.running).0)
    }

    /// A number for the running task that no other task of the run has.
    pub fn current_uid(&self) -> u64 {
        self.with(|s| s.tasks.get(s.running as usize).map_or(0, |task| task.uid))
    }
}

impl State {
    fn add_task(&mut self, domain: Arc<Domain>, name: Name, place: Place, body: Body) -> u32 {
        self.live += 1;
        self.report.live_max = self.report.live_max.max(self.live);
        if self.config.limits.live_threads < self.live {
            self.too_many_threads(place);
        }
        domain.live.fetch_add(1, Relaxed);
        let is_outside = |task: &Task| task.domain.id != domain.id;
        let serves = self.config.lock_watch == LockWatch::Strict
            && self.tasks.get(self.running as usize).is_none_or(is_outside);
        let mut task = Task {
            uid: self.report.spawned,
            name,
            domain,
            spawned_at: place,
            state: RunState::Runnable,
            place,
            guest_place: None,
            wait: None,
            generation: 0,
            wake: Wake::Notified,
            has_deadline: false,
            carrier: None,
            body: Some(body),
            held: Vec::new(),
            serves,
            stalls_paid_at: 0,
            killed: false,
            spared: false,
            joiner: None,
            inert_operations: 0,
            panics: Vec::new(),
        };
        let index = match self.free_tasks.pop() {
            Some(index) => {
                let slot = &mut self.tasks[index as usize];
                task.generation = slot.generation + 1;
                // The vector keeps its memory from one task to the next.
                task.held = std::mem::take(&mut slot.held);
                task.held.clear();
                *slot = task;
                index
            }
            None => {
                self.tasks.push(task);
                (self.tasks.len() - 1) as u32
            }
        };
        if let Some(last_step) = &self.last_step {
            last_step.record_task(index, &self.tasks[index as usize]);
        }
        if self.journal.is_some() {
            self.write_spawn(index);
        }
        self.runnable.push(index);
        index
    }

    #[cold]
    fn too_many_threads(&mut self, place: Place) {
        // The new thread is not in the table yet.
        let mut counts = BTreeMap::new();
        counts.insert(place, 1);
        for task in self.tasks.iter().filter(|task| task.state != RunState::Done) {
            *counts.entry(task.spawned_at).or_default() += 1;
        }
        let most = counts.into_iter().max_by_key(|(_, count)| *count).unwrap_or((place, 1));
        let message = format!(
            "{} lab threads are alive at once, and the limit is {}; {} of them were spawned at {}",
            self.live, self.config.limits.live_threads, most.1, most.0
        );
        self.fail(RunErrorKind::TooManyThreads, message, None);
        // A table of ten thousand threads would hide the important line.
        if let Some(failure) = &mut self.failure {
            failure.threads.truncate(20);
        }
    }

    /// The key of the running task's next wait. The caller stores it where others can wake the
    /// task.
    pub(crate) fn next_wait(&self) -> TaskWait {
        let task = self.running;
        // Undisturbed code never waits. Its key must not match the thread's next real wait, which
        // is for something else.
        let generation =
            if self.undisturbed { NEVER } else { self.tasks[task as usize].generation + 1 };
        TaskWait { task, generation }
    }

    pub(crate) fn still_waits(&self, waiter: TaskWait) -> bool {
        let task = &self.tasks[waiter.task as usize];
        task.state == RunState::Blocked && task.generation == waiter.generation
    }

    /// Ends this wait, if it has not ended. Returns whether it did.
    pub(crate) fn wake(&mut self, waiter: TaskWait, wake: Wake) -> bool {
        if !self.still_waits(waiter) {
            return false;
        }
        if self.journal.is_some() {
            self.write_wake(waiter.task, wake);
        }
        let task = &mut self.tasks[waiter.task as usize];
        if task.has_deadline && wake != Wake::TimedOut {
            self.timers.stale += 1;
        }
        task.has_deadline = false;
        task.wake = wake;
        task.state = RunState::Runnable;
        self.runnable.push(waiter.task);
        true
    }

    /// Marks a task as over, and wakes the task that joins it.
    pub(crate) fn finish_task(&mut self, index: u32) {
        let task = &mut self.tasks[index as usize];
        task.state = RunState::Done;
        task.wait = None;
        task.generation += 1;
        task.domain.live.fetch_sub(1, Relaxed);
        if let Some(joiner) = task.joiner.take() {
            self.wake(joiner, Wake::Notified);
        }
        self.live -= 1;
        // Task 0 is the run's main function: when it ends, the run ends.
        if index != 0 {
            self.free_tasks.push(index);
        }
    }

    /// Marks the running task as unwinding: it was killed, or it panicked while the run was ending.
    pub(crate) fn mark_running_as_unwinding(&mut self) {
        let task = &mut self.tasks[self.running as usize];
        task.killed = true;
        task.spared = false;
    }

    pub(crate) fn running_is_killed(&self) -> bool {
        self.tasks.get(self.running as usize).is_some_and(|task| task.killed)
    }

    /// Whether the running code is *inert*: it only cleans up after a kill or at the end of the
    /// run, and must have no effect.
    pub(crate) fn is_inert(&self) -> bool {
        self.ending || self.burying || self.running_is_killed()
    }

    pub(crate) fn running_panics(&self) -> bool {
        self.tasks.get(self.running as usize).is_some_and(|task| !task.panics.is_empty())
    }
}

/// The outermost frame of every task: nothing unwinds past it.
pub(crate) fn task_main() {
    let engine = current::get().expect("only an engine enters a task");
    let body = engine.with(|s| s.tasks[s.running as usize].body.take());
    if let Err(payload) = catch_unwind(AssertUnwindSafe(body.expect("a task begins only once")))
        && !payload.is::<Killed>()
    {
        engine.ended_by_panic(&*payload);
        // A payload may panic when dropped.
        std::mem::forget(payload);
    }
}
