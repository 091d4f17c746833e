//! Counts, for each line, the waits that have reached their deadline.

use std::collections::BTreeMap;
use std::time::Duration;

use labrt_host::Place;

/// The waits at one line.
#[derive(Clone, Copy, Default)]
pub struct Waits {
    /// The number of all of them.
    pub count: u64,
    /// The number of those that have run out.
    pub timeout_count: u64,
    /// The length of the longest one that has run out.
    pub length: Duration,
    /// The length of the shortest.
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
        let Some(waits) = self.0.get_mut(place) else { return };
        waits.timeout_count += 1;
        waits.length = waits.length.max(length);
        waits.length_min = Some(waits.length_min.map_or(length, |it| it.min(length)));
    }

    /// The lines with a fixed timeout that runs out in most waits, and not in most waits of the run that
    /// has `passed`; or that has never run out there. Each comes with its waits in both runs.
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
