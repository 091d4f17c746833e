//! Waiting for a condition.

use std::fmt;

use labrt_host::wait::{WaitQueue, is_alive, pause, point, watch_wait};
use labrt_host::{Operation, Place, moment_after};
use parking_lot::const_mutex;
use scopeguard::{ScopeGuard, guard as at_the_end};

use super::mutex::MutexGuard;
use crate::time::{Duration, Instant};

/// A condition variable like parking_lot's: it has no spurious wakeups, and `notify_one` and
/// `notify_all` return how many threads they woke.
///
/// Prefer [`Condvar::wait_while`]. It always checks the condition again after a wait. Under the
/// virtual clock it also reports a condition that came true without a notification (rules S2, C4).
///
/// ```
/// use labrt::sync::{Condvar, Mutex};
/// use labrt::time::Duration;
/// let lock = Mutex::new(0);
/// let condition = Condvar::new();
/// let mut guard = lock.lock();
/// assert!(condition.wait_for(&mut guard, Duration::from_millis(1)).timed_out());
/// ```
#[derive(Default)]
pub struct Condvar(parking_lot::Mutex<WaitQueue>);

/// Whether a wait ended because of its timeout.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct WaitTimeoutResult(bool);

impl WaitTimeoutResult {
    /// Whether the wait timed out.
    pub fn timed_out(self) -> bool {
        self.0
    }
}

impl Condvar {
    /// A condition variable without waiting threads.
    pub const fn new() -> Self {
        Self(const_mutex(WaitQueue::new()))
    }

    /// Releases the lock, waits for a notification, and takes the lock again.
    #[track_caller]
    pub fn wait<T: ?Sized>(&self, guard: &mut MutexGuard<'_, T>) {
        self.wait_at(guard, None, Place::caller(), None);
    }

    /// Like [`Condvar::wait`], but waits for at most `timeout`.
    #[track_caller]
    pub fn wait_for<T: ?Sized>(
        &self,
        guard: &mut MutexGuard<'_, T>,
        timeout: Duration,
    ) -> WaitTimeoutResult {
        let deadline = moment_after(timeout);
        WaitTimeoutResult(!self.wait_at(guard, deadline, Place::caller(), None))
    }

    /// Like [`Condvar::wait`], but waits until `deadline` at the latest.
    #[track_caller]
    pub fn wait_until<T: ?Sized>(
        &self,
        guard: &mut MutexGuard<'_, T>,
        deadline: Instant,
    ) -> WaitTimeoutResult {
        let deadline = Some(deadline.nanos);
        WaitTimeoutResult(!self.wait_at(guard, deadline, Place::caller(), None))
    }

    /// Waits while `condition` returns `true`. Calls it with the lock held, before and after each
    /// wait.
    ///
    /// `condition` may be called more often than there are notifications, so it should not change
    /// anything.
    #[track_caller]
    pub fn wait_while<T: ?Sized>(
        &self,
        guard: &mut MutexGuard<'_, T>,
        condition: impl FnMut(&mut T) -> bool,
    ) {
        self.wait_while_at(guard, condition, None, Place::caller());
    }

    /// Like [`Condvar::wait_while`], but waits for at most `timeout`.
    #[track_caller]
    pub fn wait_while_for<T: ?Sized>(
        &self,
        guard: &mut MutexGuard<'_, T>,
        condition: impl FnMut(&mut T) -> bool,
        timeout: Duration,
    ) -> WaitTimeoutResult {
        let deadline = moment_after(timeout);
        WaitTimeoutResult(self.wait_while_at(guard, condition, deadline, Place::caller()))
    }

    /// Wakes one waiting thread. Returns whether there was one.
    #[track_caller]
    pub fn notify_one(&self) -> bool {
        point(Place::caller()) && self.0.lock().wake_one()
    }

    /// Wakes all waiting threads. Returns how many there were.
    #[track_caller]
    pub fn notify_all(&self) -> usize {
        if point(Place::caller()) { self.0.lock().wake_all() } else { 0 }
    }

    /// Waits for a notification, or until `deadline`. Returns whether there was a notification.
    /// Under the virtual clock, other threads call `has_come_true` meanwhile, to detect a forgotten
    /// notification.
    #[inline(always)] // see labrt-host's `kill::die`
    fn wait_at<T: ?Sized>(
        &self,
        guard: &mut MutexGuard<'_, T>,
        deadline: Option<u64>,
        place: Place,
        has_come_true: Option<&mut dyn FnMut() -> bool>,
    ) -> bool {
        if !is_alive() {
            guard.unlocked(place, |_| pause(deadline));
            return false;
        }
        // Join the queue before the lock is released, so that no notification is missed.
        let waiter = self.0.lock().enter();
        guard.unlocked(place, |lock| {
            watch_wait(Operation::ConditionWait, place);
            // If this thread is notified and then dies, it wakes the next one.
            let pass_on = at_the_end((), |()| {
                let mut queue = self.0.lock();
                if !queue.leave(&waiter) {
                    queue.wake_one();
                }
            });
            let is_notified = match has_come_true {
                Some(has_come_true) => {
                    waiter.wait_for_condition(lock, has_come_true, place, deadline)
                }
                None => waiter.wait(Operation::ConditionWait, place, deadline, None),
            };
            ScopeGuard::into_inner(pass_on);
            if !is_notified {
                self.0.lock().leave(&waiter);
            }
            is_notified
        })
    }

    /// Waits while `condition` returns `true`, until `deadline` at the latest. Returns whether the
    /// wait timed out with `condition` still `true`.
    fn wait_while_at<T: ?Sized>(
        &self,
        guard: &mut MutexGuard<'_, T>,
        mut condition: impl FnMut(&mut T) -> bool,
        deadline: Option<u64>,
        place: Place,
    ) -> bool {
        while condition(guard.real_mut()) {
            let mutex = parking_lot::MutexGuard::mutex(guard.real());
            let mut has_come_true =
                || mutex.try_lock().is_some_and(|mut value| !condition(&mut value));
            if !self.wait_at(guard, deadline, place, Some(&mut has_come_true)) {
                return condition(guard.real_mut());
            }
        }
        false
    }
}

impl fmt::Debug for Condvar {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad("Condvar { .. }")
    }
}
