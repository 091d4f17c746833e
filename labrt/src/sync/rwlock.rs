//! A lock for many readers or one writer.

use std::fmt;

use labrt_host::engine::lock::LockCell;
use labrt_host::{Operation, Place};

use super::guard::Guard;

/// A readers-writer lock like parking_lot's. A reader waits while a writer is waiting, so a thread
/// that takes a second read lock can deadlock.
///
/// ```
/// use labrt::sync::RwLock;
/// let table = RwLock::new(vec![1, 2]);
/// assert_eq!(table.read().len(), 2);
/// table.write().push(3);
/// ```
#[derive(Default)]
pub struct RwLock<T: ?Sized> {
    cell: LockCell,
    real: parking_lot::RwLock<T>,
}

/// Gives read access to the value of an [`RwLock`]. Releases the lock when dropped.
pub type RwLockReadGuard<'a, T> = Guard<'a, parking_lot::RwLockReadGuard<'a, T>>;

/// Gives write access to the value of an [`RwLock`]. Releases the lock when dropped.
pub type RwLockWriteGuard<'a, T> = Guard<'a, parking_lot::RwLockWriteGuard<'a, T>>;

impl<T> RwLock<T> {
    /// An unlocked `RwLock` around `value`.
    pub const fn new(value: T) -> Self {
        Self { cell: LockCell::new(), real: parking_lot::RwLock::new(value) }
    }

    /// Returns the value. Needs no locking, because no other thread can use the lock.
    pub fn into_inner(self) -> T {
        self.real.into_inner()
    }
}

impl<T: ?Sized> RwLock<T> {
    /// Takes the lock to read. Waits while a writer holds it or waits for it.
    #[track_caller]
    pub fn read(&self) -> RwLockReadGuard<'_, T> {
        let place = Place::caller();
        let real = &self.real;
        Guard::lock(&self.cell, Operation::Read, place, || real.try_read(), || real.read())
    }

    /// Takes the lock to write. Waits while another thread holds it.
    #[track_caller]
    pub fn write(&self) -> RwLockWriteGuard<'_, T> {
        let place = Place::caller();
        let real = &self.real;
        Guard::lock(&self.cell, Operation::Write, place, || real.try_write(), || real.write())
    }

    /// Takes the lock to read, if that is possible now. Never waits.
    #[track_caller]
    pub fn try_read(&self) -> Option<RwLockReadGuard<'_, T>> {
        Guard::try_lock(&self.cell, Operation::Read, Place::caller(), || self.real.try_read())
    }

    /// Takes the lock to write, if that is possible now. Never waits.
    #[track_caller]
    pub fn try_write(&self) -> Option<RwLockWriteGuard<'_, T>> {
        Guard::try_lock(&self.cell, Operation::Write, Place::caller(), || self.real.try_write())
    }

    /// The value, without locking: `&mut self` proves that no other thread can use it.
    pub fn get_mut(&mut self) -> &mut T {
        self.real.get_mut()
    }
}

impl<T: ?Sized + fmt::Debug> fmt::Debug for RwLock<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.real.fmt(f)
    }
}
