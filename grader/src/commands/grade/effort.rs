//! Chooses how much a grading optimises. The optimiser must save more time than it takes.
//!
//! No verdict depends on the choice: `run/slowness.rs` finds the runs that need a faster battery.

use std::path::Path;

use crate::build::arguments::Optimisation;
use crate::build::base::Base;
use crate::commands::cli::Profile;
use crate::lab::points::part_of;
use crate::run::plan::Run;

/// Under the virtual clock, a run of these parts takes a few milliseconds of CPU time.
const LIGHT_PARTS: [&str; 7] = ["1A", "1B", "2A", "2B", "2D", "2X", "4A"];
/// With more light runs for one submission, optimising its crates saves time.
const LIGHT_RUNS_MAX: usize = 200;
/// With more runs for all submissions, optimising the framework saves time. One submission with all
/// parts has fewer.
const FEW_RUNS_MAX: usize = 3000;

/// The build of the framework for `run_count` runs in all.
pub(super) fn base(asked: Option<Profile>, workspace: &Path, run_count: usize) -> Base {
    match asked {
        Some(Profile::Dev) => Base::WorkingTree,
        None if run_count <= FEW_RUNS_MAX => Base::for_few_runs(workspace),
        Some(Profile::Release) | None => Base::Optimised,
    }
}

/// The optimisation of a submission with these runs.
pub(super) fn optimisation(asked: Option<Profile>, runs: &[Run]) -> Optimisation {
    let is_light = |run: &Run| LIGHT_PARTS.contains(&part_of(&run.test));
    let is_short = runs.len() <= LIGHT_RUNS_MAX && runs.iter().all(is_light);
    if is_short && asked != Some(Profile::Release) {
        Optimisation::None
    } else {
        Optimisation::Full
    }
}

#[cfg(test)]
mod tests {
    use lab_record::Clock;

    use super::*;

    #[test]
    fn only_a_few_light_runs_get_no_optimisation() {
        let runs = |test: &str, count| {
            vec![Run { test: test.into(), clock: Clock::Virtual, seed: 1 }; count]
        };
        assert_eq!(optimisation(None, &runs("2A::a", 33)), Optimisation::None);
        assert_eq!(optimisation(None, &runs("2A::a", 3000)), Optimisation::Full);
        assert_eq!(optimisation(None, &runs("3A::speed", 1)), Optimisation::Full);
        assert_eq!(optimisation(None, &runs("2H::hidden", 1)), Optimisation::Full);
        assert_eq!(optimisation(Some(Profile::Release), &runs("2A::a", 1)), Optimisation::Full);
    }
}
