//! Counts, for each line, the waits that have reached their deadline.

use std::collections::BTreeMap;
use std::time::Duration;

use labrt_host::Place;

/// The waits at one line.
#[derive(Clone, Copy, Default)]
pub struct Waits {
    /// The total number of waits.
    pub count: u64,
    /// The number of waits that timed out.
    pub timeout_count: u64,
    /// The length of the longest wait that timed out.
    pub length: Duration,
    /// The length of the shortest wait that timed out.
    length_min: Option<Duration>,
}

/// The waits of a run for a channel or a condition, by their lines.
#[derive(Default)]
pub struct Timeouts(BTreeMap<Place, Waits>);

impl Timeouts {
    pub(super) fn begins(&mut self, place: Place) {
        self.0.entry(place).or_default().count += 1;
    }

    pub(super) fn runs_out(&mut self, place: Place, length: Duration) {
        let Some(waits) = self.0.get_mut(&place) else { return };
        waits.timeout_count += 1;
        waits.length = waits.length.max(length);
        waits.length_min = Some(waits.length_min.map_or(length, |it| it.min(length)));
    }

    /// Returns the lines whose fixed timeout expires in this run, but never in the run that
    /// `passed`, or in most waits here but not in most waits there. Each line comes with its waits
    /// in both runs.
    pub fn unlike<'a>(&'a self, passed: &'a Self) -> impl Iterator<Item = (Place, Waits, Waits)> {
        self.0.iter().filter_map(|(place, here)| {
            let there = passed.0.get(place).copied().unwrap_or_default();
            let is_fixed = here.length < here.length_min? + Duration::from_millis(1);
            let is_new =
                there.timeout_count == 0 || here.run_out_mostly() && !there.run_out_mostly();
            (is_fixed && is_new).then_some((*place, *here, there))
        })
    }
}

impl Waits {
    fn run_out_mostly(&self) -> bool {
        self.count < 2 * self.timeout_count
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Makes four waits at one line. One of them times out for each of `lengths`, in milliseconds.
    fn run(lengths: &[u64]) -> Timeouts {
        let mut timeouts = Timeouts::default();
        let place = Place::caller();
        (0..4).for_each(|_| timeouts.begins(place));
        lengths.iter().for_each(|it| timeouts.runs_out(place, Duration::from_millis(*it)));
        timeouts
    }

    #[test]
    fn only_a_fixed_timeout_that_the_passing_run_mostly_keeps_is_named() {
        let count = |failed: &[u64], passed: &[u64]| run(failed).unlike(&run(passed)).count();
        assert_eq!(count(&[100; 4], &[100]), 1);
        assert_eq!(count(&[100; 4], &[100; 3]), 0, "a heartbeat runs out in each run");
        assert_eq!(count(&[410, 730], &[]), 0, "an election timeout is random");
    }
}
