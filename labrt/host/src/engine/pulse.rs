//! Shows other OS threads whether a run makes progress.

use std::sync::atomic::Ordering::{Acquire, Relaxed, Release};
use std::sync::atomic::{AtomicBool, AtomicU64};

use super::own_work::framework;

/// A counter that rises while the run makes progress. Only the OS thread of its run changes it.
#[derive(Default)]
pub(crate) struct Pulse {
    count: AtomicU64,
    is_excused: AtomicBool,
}

impl Pulse {
    /// Signals progress: the run takes a step, or one of its threads is being unwound.
    #[inline(always)]
    pub(crate) fn beat(&self) {
        self.count.store(self.count() + 1, Relaxed);
    }

    /// Runs slow work of the framework, such as reading the line tables. The watchdog neither
    /// interrupts it, nor blames the running thread for its time.
    pub(crate) fn excuse<R>(&self, work: impl FnOnce() -> R) -> R {
        framework(|| {
            let was_excused = self.is_excused.swap(true, Relaxed);
            let _done = scopeguard::guard((), |()| {
                self.beat();
                self.is_excused.store(was_excused, Release);
            });
            work()
        })
    }

    pub(crate) fn is_excused(&self) -> bool {
        self.is_excused.load(Acquire)
    }

    #[inline(always)]
    pub(crate) fn count(&self) -> u64 {
        self.count.load(Relaxed)
    }
}
