//! Detects forgotten notifications of a `Condvar`, or lost wakeups (rules S2, C4).
//!
//! The engine can check the condition of a `wait_while`. Each thread that releases the lock checks
//! it in place of the waiting thread. If the condition has come true, stays true, and nobody
//! notifies the waiting thread within a second, the engine records a warning. The thread keeps
//! waiting: the check changes nothing. A plain `wait` has no condition to check. If the run fails,
//! the report shows the waiting thread.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::time::Duration;

use super::lock_cell::{Condition, LockCell};
use super::state::{Engine, State};
use super::task::{Needs, Release};
use super::task_id::{TaskWait, Wake};
use super::timers::Effect;
use crate::Place;
use crate::operation::Operation;
use crate::run_error::WarningKind;

/// How long a condition may be true before a missing notification is a warning.
const FORGOTTEN_NANOS: u64 = 1_000_000_000;

impl LockCell {
    /// Waits on a condition variable, after the task has released this lock. The wait ends at
    /// `deadline`, or when somebody notifies it. Meanwhile other tasks call `has_come_true`, which
    /// must not wait. Returns whether the task was notified.
    #[inline(always)] // see `kill::die`
    pub(crate) fn wait_until(
        &self,
        engine: &Engine,
        wait: TaskWait,
        has_come_true: &mut dyn FnMut() -> bool,
        place: Place,
        deadline: Option<u64>,
    ) -> bool {
        // SAFETY: only the lifetime changes. `ask_conditions` uses the pointer only during this
        // wait, and the borrow lasts as long.
        let has_come_true = unsafe {
            std::mem::transmute::<*mut dyn FnMut() -> bool, *mut (dyn FnMut() -> bool + 'static)>(
                has_come_true,
            )
        };
        self.with(engine, |lock| lock.conditions.push(Condition { wait, has_come_true }));
        engine.block(Operation::ConditionWait, Needs::Anybody, place, deadline) != Wake::TimedOut
    }

    /// A thread has just released the lock: checks the conditions that others wait for.
    #[cold]
    pub(super) fn ask_conditions(&self, engine: &Engine, release: Release) {
        let mut conditions = self.with(engine, |lock| std::mem::take(&mut lock.conditions));
        conditions.retain(|condition| {
            let still_waits = engine.with(|s| s.still_waits(condition.wait));
            if still_waits {
                // SAFETY: the task still waits, so its borrow is alive, and no other thread runs
                // before the check.
                let is_true = engine.undisturbed(|| unsafe { (*condition.has_come_true)() });
                engine.with(|s| s.record_condition(condition.wait, is_true, release));
            }
            still_waits
        });
        self.with(engine, |lock| lock.conditions = conditions);
    }
}

impl Engine {
    /// Runs lab code, such as a wait's condition or a `Debug`, without changing the run: no
    /// operation in `f` is a scheduling point. Returns the result of `f`, or `false` if it panics
    /// or would have to wait.
    pub(crate) fn undisturbed(&self, f: impl FnOnce() -> bool) -> bool {
        let (was_undisturbed, had_attention) = self.with(|s| {
            let before = (s.undisturbed, s.attention);
            s.undisturbed = true;
            s.attention = true;
            before
        });
        let answer = catch_unwind(AssertUnwindSafe(f));
        self.with(|s| {
            s.undisturbed = was_undisturbed;
            s.attention = had_attention || s.ending || s.running_panics() || !s.crashes.is_empty();
        });
        answer.unwrap_or(false)
    }
}

impl State {
    /// Records the result of one check. If the condition has just come true, this arms a timer that
    /// checks for a notification.
    fn record_condition(&mut self, wait: TaskWait, is_true: bool, release: Release) {
        let Some(waits) = &mut self.tasks[wait.task as usize].wait else { return };
        if !is_true {
            waits.came_true = None;
        } else if waits.came_true.is_none() {
            waits.came_true = Some(release);
            self.timers.arm(release.nanos + FORGOTTEN_NANOS, Effect::CheckNotification(wait));
        }
    }

    /// Records a warning if the task still waits, although its condition has been true for a
    /// second.
    pub(super) fn look_for_a_notification(&mut self, wait: TaskWait) {
        if !self.still_waits(wait) {
            return;
        }
        let task = &self.tasks[wait.task as usize];
        let Some(release) = task.wait.and_then(|waits| waits.came_true) else { return };
        if release.nanos + FORGOTTEN_NANOS <= self.now {
            let kind = WarningKind::ForgottenNotify {
                waits_at: task.place,
                changed_at: release.locked_at,
                since: Duration::from_nanos(release.nanos),
            };
            self.add_warning(kind, wait.task);
        }
    }
}
