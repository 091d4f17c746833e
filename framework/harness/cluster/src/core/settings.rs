//! The settings of a trial. The runner chooses them, and they do not change while the trial runs.

use lab_rules::Breach;

use super::dimension::{Choice, Choices};
use super::steps::Omissions;

/// One execution of a scenario. Under the virtual clock, the same trial takes the same steps.
#[derive(Clone, Debug, Default)]
pub struct Trial {
    /// The seed of all random numbers.
    pub seed: u64,
    /// The steps that shrinking has removed.
    pub omissions: Omissions,
    /// The parameters whose values are fixed instead of drawn.
    pub choices: Choices,
    /// How the trial treats minor violations.
    pub on_minor: OnMinor,
}

impl Trial {
    /// The trial in which `seed` decides everything.
    pub fn new(seed: u64) -> Self {
        Self { seed, ..Self::default() }
    }

    /// The same trial with the ordinary value of a parameter, if it is known to pass then.
    pub fn without_needed_dimension(&self) -> Option<Self> {
        let mut passing = self.clone();
        let needed = passing.choices.values_mut().find(|choice| choice.is_needed)?;
        *needed = Choice::default();
        Some(passing)
    }
}

/// How a trial treats minor violations, if its test has any.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum OnMinor {
    /// The trial continues, so that the violation cannot hide later harm. Only a wait under a lock ends
    /// it.
    #[default]
    Continue,
    /// The trial continues, and a wait under a lock is only a warning.
    IgnoreLocks,
    /// The trial ends at the first violation, so that the failure and the picture show that moment.
    Stop,
    /// The trial continues, and submits another command if a follower does not apply an entry. That
    /// would hide the cause of the failure, so only an extra trial does it.
    TryNextCommand,
}

/// Decides which violations count in a trial.
pub struct Criteria {
    /// Whether the test fails if a checker finds this violation.
    pub fails_for: Box<dyn Fn(Breach) -> bool + Send + Sync>,
    /// Whether a failure without harm is minor. Such a test may also exceed its overall time limit,
    /// as long as each of its rounds ends in time.
    pub has_minor_failures: bool,
    /// Whether limits on counts and sizes are ignored, because the virtual clock has judged them.
    pub ignores_amounts: bool,
    /// Whether the submission is known not to save its state yet.
    pub ignores_missing_saves: bool,
}

impl Criteria {
    pub(crate) fn ignores(&self, breach: Breach) -> bool {
        (breach.is_amount && self.ignores_amounts)
            || (breach.is_missing_save && self.ignores_missing_saves)
    }
}
