//! Shows other OS threads whether a run makes progress.

use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

/// A number that changes at each beat. Only the OS thread of its run changes it.
#[derive(Default)]
pub(crate) struct Pulse(AtomicU64);

impl Pulse {
    /// The run takes a step, or one of its threads is being unwound.
    #[inline(always)]
    pub(crate) fn beat(&self) {
        self.0.store(self.count() + 1, Relaxed);
    }

    #[inline(always)]
    pub(crate) fn count(&self) -> u64 {
        self.0.load(Relaxed)
    }
}
