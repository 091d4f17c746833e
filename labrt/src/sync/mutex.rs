//! Mutual exclusion.

use std::fmt;

use labrt_host::engine::lock::LockCell;
use labrt_host::{Operation, Place};

use super::guard::Guard;

/// A mutual-exclusion lock like parking_lot's: `lock` returns the guard, and there is no poisoning.
/// A thread that locks it twice deadlocks (rule L6); the virtual clock reports that at once.
///
/// ```
/// use labrt::sync::Mutex;
/// let log = Mutex::new(Vec::new());
/// log.lock().push(1);
/// assert_eq!(log.lock().len(), 1);
/// ```
#[derive(Default)]
pub struct Mutex<T: ?Sized> {
    cell: LockCell,
    real: parking_lot::Mutex<T>,
}

/// Gives access to the value of a [`Mutex`]. Releases the lock when dropped.
pub type MutexGuard<'a, T> = Guard<'a, parking_lot::MutexGuard<'a, T>>;

impl<T> Mutex<T> {
    /// An unlocked mutex around `value`.
    pub const fn new(value: T) -> Self {
        Self { cell: LockCell::new(), real: parking_lot::Mutex::new(value) }
    }

    /// Returns the value. Needs no locking, because no other thread can use the mutex.
    pub fn into_inner(self) -> T {
        self.real.into_inner()
    }
}

impl<T: ?Sized> Mutex<T> {
    /// Takes the lock. Waits while another thread holds it.
    #[track_caller]
    pub fn lock(&self) -> MutexGuard<'_, T> {
        let place = Place::caller();
        let real = &self.real;
        Guard::lock(&self.cell, Operation::Lock, place, || real.try_lock(), || real.lock())
    }

    /// Takes the lock if it is free. Never waits.
    #[track_caller]
    pub fn try_lock(&self) -> Option<MutexGuard<'_, T>> {
        Guard::try_lock(&self.cell, Operation::Lock, Place::caller(), || self.real.try_lock())
    }

    /// The value, without locking: `&mut self` proves that no other thread can use it.
    pub fn get_mut(&mut self) -> &mut T {
        self.real.get_mut()
    }

    /// Whether a thread holds the lock at this moment.
    pub fn is_locked(&self) -> bool {
        self.real.is_locked()
    }
}

impl<T> From<T> for Mutex<T> {
    fn from(value: T) -> Self {
        Self::new(value)
    }
}

impl<T: ?Sized + fmt::Debug> fmt::Debug for Mutex<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.real.fmt(f)
    }
}
