//! The result of a run.

use std::time::Duration;

use crate::config::Clock;
use crate::run_error::{RunError, RuntimeWarning};

/// How a run ended, and what it found.
#[derive(Debug)]
pub struct Outcome<T> {
    /// The main function's result, or the failure that ended the run first.
    pub result: Result<T, RunError>,
    /// The warnings, in the order in which they first happened.
    pub warnings: Vec<RuntimeWarning>,
    /// The run's statistics.
    pub report: RunReport,
}

/// The statistics of a run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct RunReport {
    /// The seed of the run.
    pub seed: u64,
    /// The clock of the run.
    pub clock: Clock,
    /// From the start to the end of the main function, on the run's clock.
    pub elapsed: Duration,
    /// Scheduling steps; 0 under the real clock.
    pub steps: u64,
    /// A hash of all steps in order: which thread took each, and when. The same binary with the
    /// same seed gives the same hash. 0 under the real clock.
    pub event_hash: u64,
    /// How many lab threads were started, including the main one.
    pub spawned: u64,
    /// The largest number of lab threads that were alive at the same time.
    pub live_max: usize,
    /// How many lab threads could not be ended. Their values stay in memory until the process ends.
    pub leaked: u64,
}

impl<T> Outcome<T> {
    /// Returns the main function's result.
    ///
    /// # Panics
    /// If the run failed, with the whole text of the failure and the seed. For tests.
    #[track_caller]
    pub fn unwrap(self) -> T {
        match self.result {
            Ok(value) => value,
            Err(failure) => panic!(
                "seed {} under the {:?} clock: {failure}",
                self.report.seed, self.report.clock
            ),
        }
    }
}
