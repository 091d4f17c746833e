//! The guard of `Mutex` and `RwLock`, and the code that takes a lock.
//!
//! Each lock has two parts. Under the virtual clock, a `LockCell` of the engine decides which
//! thread gets it. A parking_lot lock, the value's own, holds the value under both clocks.

use std::fmt;
use std::ops::{Deref, DerefMut};

use labrt_host::dispatch::{self, Current};
use labrt_host::engine::Engine;
use labrt_host::engine::lock::LockCell;
use labrt_host::{Operation, Place};

/// Gives access to a locked value. Releases the lock when dropped.
#[must_use = "if unused the lock is released at once"]
pub struct Guard<'a, G> {
    cell: &'a LockCell,
    /// The value's own lock, which keeps out threads that don't belong to the run of `cell`. `None`
    /// only inside a condition wait, and while the guard is dropped.
    pub(super) real: Option<G>,
    /// Where the lock was taken, if under the virtual clock.
    virtual_place: Option<Place>,
    /// Whether the run has an inspector, which is notified of each line that may change the value.
    is_inspected: bool,
}

impl<'a, G> Guard<'a, G> {
    /// Takes the lock, and waits if it must. `try_now` and `wait` take the value's own lock.
    pub(super) fn lock(
        cell: &'a LockCell,
        operation: Operation,
        place: Place,
        try_now: impl Fn() -> Option<G>,
        wait: impl FnOnce() -> G,
    ) -> Self {
        match dispatch::current() {
            Current::Virtual(engine) => {
                cell.lock(engine, operation, place);
                let real = try_now().unwrap_or_else(|| held_elsewhere());
                return Self::from_engine(engine, cell, real, place);
            }
            Current::Real(thread) => thread.check(),
            Current::Outside => {}
        }
        // Usually the lock is free. Only a thread that had to wait checks again for a crash.
        let real = try_now().unwrap_or_else(|| {
            let _waiting = match dispatch::current() {
                Current::Real(thread) => Some(thread.show_wait(operation, place)),
                _ => None,
            };
            let real = wait();
            // If the thread was killed while it waited, this unwinds it and releases the lock.
            labrt_host::check();
            real
        });
        Self { cell, real: Some(real), virtual_place: None, is_inspected: false }
    }

    /// Takes the lock if it is free. Never waits.
    pub(super) fn try_lock(
        cell: &'a LockCell,
        operation: Operation,
        place: Place,
        try_now: impl Fn() -> Option<G>,
    ) -> Option<Self> {
        if let Current::Virtual(engine) = dispatch::current() {
            let real = cell
                .try_lock(engine, operation, place)
                .then(|| try_now().unwrap_or_else(|| held_elsewhere()))?;
            return Some(Self::from_engine(engine, cell, real, place));
        }
        labrt_host::check();
        Some(Self { cell, real: Some(try_now()?), virtual_place: None, is_inspected: false })
    }

    fn from_engine(engine: &Engine, cell: &'a LockCell, real: G, place: Place) -> Self {
        let is_inspected = engine.is_inspected();
        Self { cell, real: Some(real), virtual_place: Some(place), is_inspected }
    }

    /// The guard of the value's own lock.
    pub(super) fn real(&self) -> &G {
        self.real.as_ref().expect(WAITING)
    }

    /// Like `real`, but mutable. Unlike `deref_mut`, this does not notify the inspector.
    pub(super) fn real_mut(&mut self) -> &mut G {
        self.real.as_mut().expect(WAITING)
    }

    #[inline(never)]
    fn unlock_virtual(&mut self, place: Place) {
        let had_it = self.real.take().is_some();
        if let (true, Some(engine)) = (had_it, dispatch::engine()) {
            self.cell.release(engine);
            engine.point(place);
        }
    }
}

impl<'a, T: ?Sized> Guard<'a, parking_lot::MutexGuard<'a, T>> {
    /// Releases the lock, calls `wait`, and takes the lock again.
    #[inline(always)] // see labrt-host's `kill::die`
    pub(super) fn unlocked<R>(&mut self, place: Place, wait: impl FnOnce(&LockCell) -> R) -> R {
        let Some(engine) = dispatch::engine() else {
            let cell = self.cell;
            let real = self.real.as_mut().expect(WAITING);
            return parking_lot::MutexGuard::unlocked(real, || wait(cell));
        };
        let mutex = parking_lot::MutexGuard::mutex(self.real());
        // If the thread is killed in the wait, the guard has no lock to release.
        self.real = None;
        self.cell.release(engine);
        let result = wait(self.cell);
        self.cell.retake(engine, place);
        self.real = Some(mutex.try_lock().unwrap_or_else(|| held_elsewhere()));
        result
    }
}

const WAITING: &str = "a guard is without its lock only inside a condition wait";

/// Fails the run: the engine has granted a lock, but the value's own lock is still held. Its holder
/// is a thread outside this run, or one that will never run again.
#[cold]
fn held_elsewhere() -> ! {
    labrt_host::fail(
        "a lock is held by another run, by a thread of no run, or by a thread that was killed in a \
         destructor: is it in a `static`? Lab code must not share memory between servers or runs",
    )
}

impl<G> Drop for Guard<'_, G> {
    fn drop(&mut self) {
        // Under the real clock, dropping the field is enough.
        if let Some(place) = self.virtual_place {
            self.unlock_virtual(place);
        }
    }
}

impl<G: Deref> Deref for Guard<'_, G> {
    type Target = G::Target;
    fn deref(&self) -> &G::Target {
        self.real()
    }
}

impl<G: DerefMut> DerefMut for Guard<'_, G> {
    #[track_caller]
    fn deref_mut(&mut self) -> &mut G::Target {
        if self.is_inspected
            && let Some(engine) = dispatch::engine()
        {
            engine.before_write::<G::Target>(self.cell, self.real(), Place::caller());
        }
        self.real_mut()
    }
}

impl<G: fmt::Debug> fmt::Debug for Guard<'_, G> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.real().fmt(f)
    }
}

impl<G: fmt::Display> fmt::Display for Guard<'_, G> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.real().fmt(f)
    }
}
