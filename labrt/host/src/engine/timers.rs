//! Things that happen at a later virtual time. Those due at the same time happen in the order in
//! which they were armed.

use std::cmp::Ordering;
use std::collections::BinaryHeap;

use super::task_id::TaskWait;

/// The effect of a timer that is due.
pub(crate) enum Effect {
    /// This wait of a task times out, if it has not ended.
    Wake(TaskWait),
    /// The engine calls this closure. [`crate::event::after`] got it from the harness.
    Action(Box<dyn FnOnce()>),
    /// The engine checks a likely cycle of waits again.
    ConfirmCycle(TaskWait),
    /// The engine checks whether somebody has notified the task, whose condition came true a while
    /// ago.
    CheckNotification(TaskWait),
}

struct Timer {
    at: u64,
    /// Orders the timers of the same time.
    number: u64,
    effect: Effect,
}

impl Ord for Timer {
    /// The earliest timer is the greatest, so that a heap gives it first.
    fn cmp(&self, other: &Self) -> Ordering {
        // A single number is compared without a branch.
        let key = |timer: &Self| u128::from(timer.at) << 64 | u128::from(timer.number);
        key(other).cmp(&key(self))
    }
}

impl PartialOrd for Timer {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl PartialEq for Timer {
    fn eq(&self, other: &Self) -> bool {
        self.number == other.number
    }
}

impl Eq for Timer {}

/// The pending timers of a run.
pub(crate) struct Timers {
    pending: BinaryHeap<Timer>,
    armed: u64,
    /// How many timers are known to be stale: their task was woken before its deadline.
    pub(super) stale: usize,
    /// When the earliest timer is due, even if it is stale. A copy, because every scheduling point
    /// reads it.
    pub(super) next_due: u64,
}

impl Default for Timers {
    fn default() -> Self {
        Self { pending: BinaryHeap::new(), armed: 0, stale: 0, next_due: u64::MAX }
    }
}

/// With fewer stale timers than this, removing them is not worth the time.
const STALE_MIN: usize = 4_096;

impl Timers {
    pub(crate) fn arm(&mut self, at: u64, effect: Effect) {
        self.armed += 1;
        self.pending.push(Timer { at, number: self.armed, effect });
        self.refresh();
    }

    fn refresh(&mut self) {
        self.next_due = self.pending.peek().map_or(u64::MAX, |first| first.at);
    }

    pub(crate) fn pop_due(&mut self, now: u64) -> Option<Effect> {
        if now < self.next_due {
            return None;
        }
        let due = self.pending.pop()?;
        self.refresh();
        Some(due.effect)
    }

    /// The time of the earliest timer that still matters. Removes the stale ones before it.
    pub(crate) fn next_live(&mut self, still_waits: impl Fn(TaskWait) -> bool) -> Option<u64> {
        let matters = |effect: &Effect| match *effect {
            Effect::Wake(waiter)
            | Effect::ConfirmCycle(waiter)
            | Effect::CheckNotification(waiter) => still_waits(waiter),
            Effect::Action(_) => true,
        };
        if self.stale > STALE_MIN && self.pending.len() < 2 * self.stale {
            self.pending.retain(|timer| matters(&timer.effect));
            self.stale = 0;
        }
        while self.pending.peek().is_some_and(|first| !matters(&first.effect)) {
            self.pending.pop();
            self.stale = self.stale.saturating_sub(1);
        }
        self.refresh();
        (!self.pending.is_empty()).then_some(self.next_due)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn wakes(timers: &mut Timers, now: u64) -> Vec<u32> {
        let mut tasks = Vec::new();
        while let Some(Effect::Wake(waiter)) = timers.pop_due(now) {
            tasks.push(waiter.task);
        }
        tasks
    }

    #[test]
    fn fire_in_order_of_time_then_of_arming() {
        let mut timers = Timers::default();
        for (at, task) in [(30, 1), (10, 2), (20, 3), (10, 4), (40, 5)] {
            timers.arm(at, Effect::Wake(TaskWait { task, generation: 0 }));
        }
        assert_eq!(wakes(&mut timers, 30), [2, 4, 3, 1], "due by 30, earliest first");
        assert_eq!(timers.next_due, 40, "the last one is still pending");
    }

    #[test]
    fn a_stale_timer_does_not_count_as_something_to_wait_for() {
        let mut timers = Timers::default();
        timers.arm(10, Effect::Wake(TaskWait { task: 1, generation: 7 }));
        assert_eq!(timers.next_live(|_| true), Some(10), "a live one does");
        assert_eq!(timers.next_live(|_| false), None, "a stale one does not");
    }
}
