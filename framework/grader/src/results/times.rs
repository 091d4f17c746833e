//! The wall time of the runs of each test, for one stress command.

use std::collections::BTreeMap;

use crate::run::report::RunReport;

#[derive(Debug, Default)]
pub(crate) struct Times {
    /// The seconds and the number of all runs of each test.
    tests: BTreeMap<String, (f64, u64)>,
}

impl Times {
    pub(crate) fn add(&mut self, run: &RunReport) {
        let (seconds, count) = self.tests.entry(run.test.clone()).or_default();
        *seconds += run.wall_s;
        *count += 1;
    }

    pub(crate) fn total_s(&self, test: &str) -> f64 {
        self.tests.get(test).map_or(0.0, |(seconds, _)| *seconds)
    }

    /// `None` if the test has not run.
    pub(crate) fn mean_s(&self, test: &str) -> Option<f64> {
        self.tests.get(test).map(|(seconds, count)| seconds / *count as f64)
    }
}
