//! Counts the coverage points that the randomized tests of one stress command have reached.

use std::collections::BTreeMap;
use std::time::Duration;

use lab_record::coverage::Coverage;

/// After this many runs without a new coverage point, a test counts as exhausted.
const QUIET_RUNS_MIN: u64 = 100;

/// The coverage of each randomized test. It is not logged, so each command counts from zero.
pub(crate) type Reaches = BTreeMap<String, Reach>;

/// The coverage points of some runs, and their cost.
#[derive(Clone, Debug, Default)]
pub(crate) struct Reach {
    pub(crate) coverage: Coverage,
    pub(crate) cpu: Duration,
    /// The number of runs since the last one that reached a new coverage point.
    pub(crate) quiet_count: u64,
}

impl Reach {
    pub(crate) fn add(&mut self, coverage: &Coverage, cpu: Duration) {
        let new_count = self.coverage.add(coverage);
        self.quiet_count = if new_count == 0 { self.quiet_count + 1 } else { 0 };
        self.cpu += cpu;
    }

    pub(crate) fn is_exhausted(&self) -> bool {
        self.quiet_count >= QUIET_RUNS_MIN
    }
}
