//! Finds, by bisection, the value of a parameter at which a trial begins to fail. The battery cannot
//! see a limit on a count or a size in the submission, but that value shows it.

use lab_cluster::{Choice, Dimension, Threshold};

use super::trial::{Runner, TestRun};
use crate::Verdict;

/// The bisection ends when the two values differ by one part in this many.
const PRECISION: u64 = 64;

impl Runner<'_> {
    /// The trial that has `failed` at this `level` of the parameter passes with the ordinary value.
    pub(super) fn threshold(
        &self,
        failed: &TestRun,
        name: &str,
        level: usize,
        steps_left: &mut u64,
    ) -> Option<Threshold> {
        let dimension = failed.dimensions.iter().find(|it| it.name == name)?;
        bisect(dimension, level, |value| {
            if *steps_left < failed.steps {
                return None;
            }
            let mut trial = failed.trial.clone();
            let choice = Choice { level, value: Some(value), ..Choice::default() };
            trial.choices.insert(dimension.name, choice);
            let run = self.run_extra_trial(trial);
            *steps_left = steps_left.saturating_sub(run.steps);
            let has_passed = run.verdict == Verdict::Pass;
            (has_passed || run.fails_like(failed)).then_some(has_passed)
        })
    }
}

/// `passes` tries a value. The search ends when it has no answer.
fn bisect(
    dimension: &Dimension,
    level: usize,
    mut passes: impl FnMut(u64) -> Option<bool>,
) -> Option<Threshold> {
    let ordinary = dimension.values[0].0;
    let drawn = dimension.values[level].0;
    let near = drawn - drawn.div_ceil(PRECISION);
    // An ordinary value of 0 means "none". A failure that a slight change hides is a matter of chance.
    if ordinary == 0 || near <= ordinary || passes(near)? {
        return None;
    }
    let mut found = Threshold { passes: ordinary, fails: near };
    while let Some(value) = middle(dimension, found) {
        match passes(value) {
            Some(true) => found.passes = value,
            Some(false) => found.fails = value,
            None => break,
        }
    }
    (ordinary < found.passes).then_some(found)
}

/// The geometric mean, because small values cost less. `None` if a reader would learn nothing from it.
fn middle(dimension: &Dimension, Threshold { passes, fails }: Threshold) -> Option<u64> {
    let mean = (u128::from(passes) * u128::from(fails)).isqrt() as u64;
    let value = mean.max(passes + 1);
    let is_new = ![passes, fails].map(dimension.words).contains(&(dimension.words)(value));
    (is_new && passes / PRECISION < fails - passes).then_some(value)
}
