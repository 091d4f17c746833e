//! Estimates the time that the remaining runs under the virtual clock need. One test can cost a thousand
//! times as much as another, so each run counts with the mean time of its own test.

use std::collections::BTreeMap;
use std::time::Duration;

/// There is no estimate while more than this share of the remaining runs belongs to tests without a time.
const UNKNOWN_SHARE_MAX: f64 = 0.1;

#[derive(Default)]
pub(crate) struct Estimate(BTreeMap<String, TestRuns>);

#[derive(Default)]
struct TestRuns {
    open_count: u32,
    timed_count: u32,
    seconds: f64,
}

impl Estimate {
    /// An estimate for the remaining runs. `tests` yields the test of each of them.
    pub(crate) fn new<'a>(tests: impl Iterator<Item = &'a str>) -> Self {
        let mut estimate = Self::default();
        for test in tests {
            estimate.0.entry(test.to_owned()).or_default().open_count += 1;
        }
        estimate
    }

    /// Records that a run of `test` is over, or is not needed.
    pub(crate) fn close(&mut self, test: &str) {
        if let Some(runs) = self.0.get_mut(test) {
            runs.open_count = runs.open_count.saturating_sub(1);
        }
    }

    /// Records that a run of `test` took this many `seconds`.
    pub(crate) fn measure(&mut self, test: &str, seconds: f64) {
        if let Some(runs) = self.0.get_mut(test) {
            runs.timed_count += 1;
            runs.seconds += seconds;
        }
    }

    /// The estimated time until all runs are done, or `None` if too few are timed. `elapsed` is the
    /// wall time since the first run began, so the estimate accounts for runs in parallel.
    pub(crate) fn left(&self, elapsed: Duration) -> Option<Duration> {
        let mut spent = 0.0;
        let mut remaining = 0.0;
        let mut known_count = 0;
        for runs in self.0.values().filter(|runs| runs.timed_count > 0) {
            spent += runs.seconds;
            remaining += runs.seconds / f64::from(runs.timed_count) * f64::from(runs.open_count);
            known_count += runs.open_count;
        }
        let open_count: u32 = self.0.values().map(|runs| runs.open_count).sum();
        if open_count == 0 {
            return Some(Duration::ZERO);
        }
        let known_share = f64::from(known_count) / f64::from(open_count);
        if known_share < 1.0 - UNKNOWN_SHARE_MAX {
            return None;
        }
        Duration::try_from_secs_f64(elapsed.as_secs_f64() * remaining / spent / known_share).ok()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn finish(estimate: &mut Estimate, test: &str, seconds: f64) {
        estimate.measure(test, seconds);
        estimate.close(test);
    }

    #[test]
    fn a_run_counts_with_the_time_of_its_own_test() {
        for (remaining, seconds) in [("cheap", 2), ("dear", 198)] {
            let mut estimate = Estimate::new(["cheap", "dear"].into_iter().chain([remaining; 4]));
            finish(&mut estimate, "cheap", 1.0);
            finish(&mut estimate, "dear", 99.0);
            // Two runs at a time.
            assert_eq!(estimate.left(Duration::from_secs(50)), Some(Duration::from_secs(seconds)));
        }
    }

    #[test]
    fn a_test_without_a_time_gives_no_estimate_until_its_runs_are_dropped() {
        let mut estimate = Estimate::new(["first", "second"].into_iter());
        finish(&mut estimate, "first", 1.0);
        assert_eq!(estimate.left(Duration::from_secs(1)), None);
        estimate.close("second");
        assert_eq!(estimate.left(Duration::from_secs(1)), Some(Duration::ZERO));
    }
}
