//! The verdict of a run.

use std::fmt;

use serde::{Deserialize, Serialize};

/// The result of a run. The grader also uses it for a run that the harness did not see to its end.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
#[serde(rename_all = "snake_case")]
pub enum Verdict {
    /// Every check held.
    Pass,
    /// A rule was broken.
    Fail,
    /// The run was stopped at a limit, or its process died.
    Aborted,
    /// The machine was overloaded, or a checker ran out of budget, so the run tells nothing about
    /// the code.
    Inconclusive,
    /// The framework itself has a bug.
    #[default]
    FrameworkError,
}

impl Verdict {
    /// All verdicts.
    pub const ALL: [Self; 5] =
        [Self::Pass, Self::Fail, Self::Aborted, Self::Inconclusive, Self::FrameworkError];

    /// The name in the grader's reports.
    pub fn name(self) -> &'static str {
        match self {
            Verdict::Pass => "passed",
            Verdict::Fail => "failed",
            Verdict::Aborted => "aborted",
            Verdict::Inconclusive => "inconclusive",
            Verdict::FrameworkError => "framework error",
        }
    }

    /// Whether the verdict shows anything about the code under test. If not, the grader repeats the
    /// run a few times. If no repetition helps, the score ignores the run.
    pub fn counts(self) -> bool {
        !matches!(self, Verdict::Inconclusive | Verdict::FrameworkError)
    }

    /// Whether the code under test broke a rule, or ended its process.
    pub fn is_failure(self) -> bool {
        self.counts() && self != Verdict::Pass
    }
}

impl fmt::Display for Verdict {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Verdict::Pass => "pass",
            Verdict::Fail => "FAIL",
            Verdict::Aborted => "ABORTED",
            Verdict::Inconclusive => "INCONCLUSIVE",
            Verdict::FrameworkError => "FRAMEWORK ERROR",
        })
    }
}
