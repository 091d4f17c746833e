//! Chooses the build with which a stress run is expected to end soonest.
//!
//! The estimate uses no measurement, so all shards of a command choose the same build, and can be merged.

use std::time::Duration;

use crate::build::compile::CargoProfile;
use crate::commands::grade::effort::is_light;
use crate::lab::points::part_of;

// All times are CPU times of the reference on one machine. Only their ratios matter.
const FIRST_BUILD: Duration = Duration::from_secs(200);
const BUILD_AFTER_EDIT: Duration = Duration::from_secs(20);
/// How long a user waits for a failure, if no flag sets a limit.
const OPEN_SEARCH: Duration = Duration::from_secs(120);
/// A search with a limit is expected to use one part in this many of it, because a failure ends it.
const SEARCH_PARTS: u32 = 10;

/// The runs of a stress run under the virtual clock.
pub(super) struct Workload<'a> {
    pub(super) tests: &'a [String],
    /// The seeds of each test, in all shards together.
    pub(super) seed_count: Option<u64>,
    pub(super) duration: Option<Duration>,
    /// Whether the user waits for a failure, which may come at once.
    pub(super) awaits_failure: bool,
}

impl Workload<'_> {
    /// `is_built` says whether the optimised battery exists, perhaps for earlier sources.
    pub(super) fn profile(&self, is_built: bool) -> CargoProfile {
        let build = if is_built { BUILD_AFTER_EDIT } else { FIRST_BUILD };
        // The optimised battery needs half the time.
        let saved = self.expected_time() / 2;
        if build < saved { CargoProfile::Stress } else { CargoProfile::Dev }
    }

    /// The expected time without optimisation.
    fn expected_time(&self) -> Duration {
        match self.time_max() {
            Some(limit) if self.awaits_failure => limit.min(OPEN_SEARCH).max(limit / SEARCH_PARTS),
            Some(limit) => limit,
            None => OPEN_SEARCH,
        }
    }

    /// The time until the seeds or the duration end the command.
    fn time_max(&self) -> Option<Duration> {
        let seed_ms: u64 = self.tests.iter().map(|test| run_ms(test)).sum();
        let runs =
            self.seed_count.map(|count| Duration::from_millis(count.saturating_mul(seed_ms)));
        runs.into_iter().chain(self.duration).min()
    }
}

/// The typical time of one unoptimised run.
fn run_ms(test: &str) -> u64 {
    match part_of(test) {
        part if part.ends_with('R') => 350,
        _ if is_light(test) => 10,
        part if part.starts_with(['1', '2']) => 50,
        _ => 120,
    }
}

#[cfg(test)]
mod tests {
    use CargoProfile::{Dev, Stress};

    use super::*;

    /// The profiles without and with an earlier build.
    fn profiles(test: &str, change: impl FnOnce(&mut Workload<'_>)) -> [CargoProfile; 2] {
        let tests = &vec![test.to_owned(); 10];
        let mut workload =
            Workload { tests, seed_count: Some(1000), duration: None, awaits_failure: false };
        change(&mut workload);
        [false, true].map(|is_built| workload.profile(is_built))
    }

    #[test]
    fn a_build_must_save_more_time_than_it_takes() {
        assert_eq!(profiles("2B::a", |it| it.seed_count = Some(100)), [Dev, Dev]);
        assert_eq!(profiles("2B::a", |_| ()), [Dev, Stress]);
        assert_eq!(profiles("3A::a", |_| ()), [Stress, Stress]);
        assert_eq!(profiles("2B::a", |it| it.seed_count = Some(u64::MAX)), [Stress, Stress]);
    }

    #[test]
    fn a_duration_limits_the_saving() {
        let lasting = |seconds| {
            profiles("3A::a", |it| {
                it.seed_count = None;
                it.duration = Some(Duration::from_secs(seconds));
            })
        };
        assert_eq!([lasting(30), lasting(3600)], [[Dev, Dev], [Stress, Stress]]);
    }

    #[test]
    fn only_a_long_search_for_a_failure_waits_for_a_first_build() {
        let search = |seed_count, hours: Option<u64>| {
            profiles("3A::a", |it| {
                it.awaits_failure = true;
                it.seed_count = seed_count;
                it.duration = hours.map(Duration::from_hours);
            })
        };
        assert_eq!(search(Some(10), None), [Dev, Dev]);
        assert_eq!(search(Some(1000), None), [Dev, Stress]);
        assert_eq!(search(None, None), [Dev, Stress]);
        assert_eq!(search(Some(100_000), None), [Stress, Stress]);
        assert_eq!(search(None, Some(8)), [Stress, Stress]);
    }
}
