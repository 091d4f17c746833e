//! Chooses how much a grading optimises. The optimiser must save more time than it takes.
//!
//! No verdict depends on the choice: `run/slowness.rs` finds the runs that need a faster battery.

use std::collections::BTreeSet;
use std::path::Path;

use lab_record::ClockKind;

use crate::build::arguments::Optimisation;
use crate::build::base::Base;
use crate::commands::cli::Profile;
use crate::lab::points::part_of;
use crate::run::plan::Run;

/// The *light* parts. Under the virtual clock, each of their runs takes a few milliseconds of CPU
/// time.
const LIGHT_PARTS: [&str; 7] = ["1A", "1B", "2A", "2B", "2D", "2X", "4A"];
/// If a submission has more light runs than this, optimising its crates saves time.
const LIGHT_RUNS_MAX: usize = 300;
/// If all submissions together have more runs than this, optimising the framework saves time. One
/// submission with all parts has fewer.
const FEW_RUNS_MAX: usize = 3000;
/// About this many light runs take the time of one other run.
const LIGHT_RUNS_PER_RUN: usize = 5;

/// Chooses the build of the framework for `count` submissions, each with these runs.
pub(super) fn base(asked: Option<Profile>, workspace: &Path, count: usize, runs: &[Run]) -> Base {
    let light_count = runs.iter().filter(|run| is_light(&run.test)).count();
    let run_count = count * (runs.len() - light_count) + count * light_count / LIGHT_RUNS_PER_RUN;
    match asked {
        Some(Profile::Dev) => Base::WorkingTree,
        None if run_count <= FEW_RUNS_MAX => Base::for_few_runs(workspace),
        Some(Profile::Release) | None => Base::Optimised,
    }
}

/// Chooses the optimisation level for a submission with these runs.
pub(super) fn optimisation(asked: Option<Profile>, runs: &[Run]) -> Optimisation {
    let has_few_light_runs =
        runs.len() <= LIGHT_RUNS_MAX && runs.iter().all(|run| is_light(&run.test));
    let is_short = has_few_light_runs || has_one_seed(runs);
    if is_short && asked != Some(Profile::Release) {
        Optimisation::None
    } else {
        Optimisation::Full
    }
}

pub(crate) fn is_light(test: &str) -> bool {
    LIGHT_PARTS.contains(&part_of(test))
}

/// Whether no test runs twice under one clock, and no heavy test runs under the real clock.
/// Optimising does not pay off for a single run, unless the real clock makes its speed matter.
fn has_one_seed(runs: &[Run]) -> bool {
    let mut seen = BTreeSet::new();
    runs.iter().all(|run| {
        (run.clock == ClockKind::Virtual || is_light(&run.test))
            && seen.insert((&run.test, run.clock.name()))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_one_seed_or_a_few_light_runs_get_no_optimisation() {
        let runs = |test: &str, count| {
            vec![Run { test: test.into(), clock: ClockKind::Virtual, seed: 1 }; count]
        };
        assert_eq!(optimisation(None, &runs("2A::a", 33)), Optimisation::None);
        assert_eq!(optimisation(None, &runs("2A::a", 3000)), Optimisation::Full);
        assert_eq!(optimisation(None, &runs("3A::speed", 1)), Optimisation::None);
        assert_eq!(optimisation(None, &runs("3A::speed", 2)), Optimisation::Full);
        let real = Run { test: "3A::speed".into(), clock: ClockKind::Real, seed: 1 };
        assert_eq!(optimisation(None, &[real]), Optimisation::Full);
        assert_eq!(optimisation(None, &runs("2H::hidden", 2)), Optimisation::Full);
        assert_eq!(optimisation(Some(Profile::Release), &runs("2A::a", 1)), Optimisation::Full);
    }
}
