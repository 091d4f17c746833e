//! Ranks failures by how much they matter to a user who has followed MIT's instructions, not this
//! lab's.

use lab_harness::rules::Breach;
use lab_report::{Failure, Verdict};
use lab_tests::Test;

use super::lab_only::lab_only;
use crate::error::{FAILED, FRAMEWORK_ERROR, INCONCLUSIVE, PASSED};

/// The class of a failure in the summary. The most important class sorts first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Severity {
    Bug,
    Risk,
    FrameworkError,
    Inconclusive,
    /// A missed limit in part 4C.
    Challenge,
    LabOnly,
}

impl Severity {
    pub(crate) fn new(test: &Test, failure: &Failure) -> Self {
        match failure.outcome {
            Verdict::FrameworkError => Self::FrameworkError,
            // A wrong answer or a panic is a bug in any test.
            _ if test.part == "4C" && !failure.is_safety => Self::Challenge,
            Verdict::Inconclusive => Self::Inconclusive,
            _ if Breach::from_failure(failure) == Some(Breach::NOT_REACHED) => Self::Inconclusive,
            _ if lab_only(test, failure).is_some() => Self::LabOnly,
            _ if failure.minor.is_some() => Self::Risk,
            _ => Self::Bug,
        }
    }

    pub(crate) fn exit_code(self) -> u8 {
        match self {
            Self::Bug | Self::Risk => FAILED,
            Self::FrameworkError => FRAMEWORK_ERROR,
            Self::Inconclusive => INCONCLUSIVE,
            Self::Challenge | Self::LabOnly => PASSED,
        }
    }

    pub(crate) fn label(self) -> &'static str {
        match self {
            Self::Bug => "bug",
            Self::Risk => "risk",
            Self::FrameworkError => "error of the lab",
            Self::Inconclusive => "inconclusive",
            Self::Challenge => "challenge",
            Self::LabOnly => "lab only",
        }
    }

    pub(super) fn heading(self) -> &'static str {
        match self {
            Self::Bug => "Bugs with observable harm",
            Self::Risk => {
                "Risks: violations without harm so far, and failures against scripted peers"
            }
            Self::FrameworkError => "Errors of the lab itself",
            Self::Inconclusive => "Inconclusive: these runs have neither passed nor shown a bug",
            Self::Challenge => {
                "Challenges, which are optional in MIT's course: they do not change the exit code"
            }
            Self::LabOnly => "Requirements of this lab alone: they do not change the exit code",
        }
    }
}

#[cfg(test)]
mod tests {
    use lab_tests::TESTS;

    use super::*;

    #[test]
    fn a_challenge_excuses_only_a_missed_limit() {
        let test = TESTS.iter().find(|test| test.part == "4C").expect("a challenge");
        let severity = |breach: Breach| {
            let failure = Failure::new("", Verdict::Fail, "").with_kind(breach.kind());
            Severity::new(test, &Failure { is_safety: breach.is_safety(), ..failure })
        };
        assert_eq!(severity(Breach::SHARD_KEPT), Severity::Challenge);
        assert_eq!(severity(Breach::APPEND_LOST), Severity::Bug);
    }

    #[test]
    fn a_missed_precondition_is_neither_a_pass_nor_a_bug() {
        let exit_code = |breach: Breach| {
            let failure = Failure::new("", Verdict::Fail, "").with_kind(breach.kind());
            Severity::new(&TESTS[0], &failure).exit_code()
        };
        assert_eq!(exit_code(Breach::NOT_REACHED), INCONCLUSIVE);
        assert_eq!(exit_code(Breach::NO_LEADER), FAILED);
    }
}
