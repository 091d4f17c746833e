//! Shows other OS threads whether a run makes progress.

use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

use super::own_work::framework;

/// A number that changes at each beat. Only the OS thread of its run changes it.
#[derive(Default)]
pub(crate) struct Pulse(AtomicU64);

impl Pulse {
    /// The run takes a step, or one of its threads is being unwound.
    #[inline(always)]
    pub(crate) fn beat(&self) {
        self.0.store(self.count() + 1, Relaxed);
    }

    /// Runs slow work of the framework, such as reading the line tables. The watchdog neither
    /// interrupts it, nor blames the running thread for its time.
    pub(crate) fn excuse<R>(&self, work: impl FnOnce() -> R) -> R {
        framework(|| {
            let result = work();
            self.beat();
            result
        })
    }

    #[inline(always)]
    pub(crate) fn count(&self) -> u64 {
        self.0.load(Relaxed)
    }
}
