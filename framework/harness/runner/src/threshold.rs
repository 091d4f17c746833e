//! Finds, by bisection, the value of a parameter at which a trial begins to fail. That value
//! reveals a hard-coded limit on a count or a size in the submission, which the battery cannot see
//! directly.

use lab_cluster::{Choice, Dimension, Threshold};

use crate::test_run::TestRun;
use crate::trial::Runner;
use lab_report::Verdict;

/// The bisection ends when the two values differ by one part in this many.
const PRECISION: u64 = 64;

impl Runner<'_> {
    /// Finds the threshold of the parameter `name`, within `steps_left` scheduler steps. The trial
    /// `failed` at this `level`, and passes with the ordinary value.
    pub(crate) fn threshold(
        &self,
        failed: &TestRun,
        name: &str,
        level: usize,
        steps_left: &mut u64,
    ) -> Option<Threshold> {
        let (dimension, _) = failed.findings.dimensions.used.iter().find(|it| it.0.name == name)?;
        bisect(dimension, level, |value| {
            if *steps_left < failed.steps {
                return None;
            }
            let mut trial = failed.trial.clone();
            let choice = Choice { level, value: Some(value), ..Choice::default() };
            trial.choices.insert(dimension.name, choice);
            let run = self.run_extra_trial(trial);
            *steps_left = steps_left.saturating_sub(run.steps);
            let has_passed = run.verdict() == Verdict::Pass;
            (has_passed || run.fails_like(failed)).then_some(has_passed)
        })
    }
}

/// Bisects between the ordinary and the drawn value. `passes` tries a value, and ends the search by
/// returning `None`.
fn bisect(
    dimension: &Dimension,
    level: usize,
    mut passes: impl FnMut(u64) -> Option<bool>,
) -> Option<Threshold> {
    let ordinary = dimension.values[0].0;
    let drawn = dimension.values[level].0;
    let near = drawn - drawn.div_ceil(PRECISION);
    // An ordinary value of 0 turns the feature off. If a slightly lower value already passes, the
    // failure is due to chance, not to a threshold.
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

/// The next value to try: the geometric mean, because small values are cheaper. `None` if the
/// bounds are close enough, or if the value would be described like one of them.
fn middle(dimension: &Dimension, Threshold { passes, fails }: Threshold) -> Option<u64> {
    let mean = (u128::from(passes) * u128::from(fails)).isqrt() as u64;
    let value = mean.max(passes + 1);
    let is_new = ![passes, fails].map(dimension.words).contains(&(dimension.words)(value));
    (is_new && passes / PRECISION < fails - passes).then_some(value)
}
