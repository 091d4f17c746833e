//! The watchdog hands a run that seems stuck to an examiner.

use std::time::Duration;

/// Why the watchdog examines a run: what its thread seems to do, and for how long.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Suspicion {
    Overflowed,
    Computes(Duration),
    Waits(Duration),
}

/// Which waits of a run's OS thread count against it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Waits {
    /// Only the waits since its last step.
    #[cfg_attr(not(all(target_os = "linux", target_env = "gnu")), allow(dead_code))]
    // for the net
    SinceLastStep,
    /// All waits, added up across steps. A ticker with std's `sleep` takes steps, but virtual time
    /// hardly passes, so its run would last for hours.
    All,
}

/// Finds out where a stuck run is, and reports it. `BySignal` does that with the safety net, and
/// `ByLastStep` without it.
pub(crate) trait Examiner: Send + Sync {
    fn counted_waits(&self) -> Waits;

    /// Whether the thread has used up its stack, and stands still.
    fn has_overflowed(&self) -> bool;

    /// Whether the thread, which waits, may only be waiting for the reader of its output.
    fn may_be_printing(&self) -> bool;

    /// Ends the process with a message. Returns if the run turns out to make progress.
    fn examine(&self, why: Suspicion);
}
