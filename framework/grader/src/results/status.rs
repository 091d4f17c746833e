//! The status of a submission, which above all says whether its tests ran.

use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Status {
    /// None of its tests has run yet. If the grading is over, somebody interrupted it.
    #[default]
    NotBegun,
    /// It was compiled, and its tests were run.
    Graded,
    DoesNotCompile,
    /// It broke a rule for submissions, so it gets no points.
    Refused,
    /// The machine or the framework had a problem; this is no statement about the submission.
    NotGraded,
    /// The student is in the roster, and has sent no code.
    NotSubmitted,
    /// The student is in the roster, and the instructor must say which upload is theirs.
    NotMatched,
}

impl Status {
    /// Whether a submission with this status gets its points from its runs.
    pub(crate) fn is_of_runs(self) -> bool {
        matches!(self, Status::NotBegun | Status::Graded)
    }

    /// Whether the grader has judged the submission.
    pub(crate) fn has_points(self) -> bool {
        matches!(self, Status::Graded | Status::DoesNotCompile | Status::Refused)
    }

    /// Whether the points are unknown, so that a table must not show 0.
    pub(crate) fn is_open(self) -> bool {
        matches!(self, Status::NotBegun | Status::NotGraded | Status::NotMatched)
    }

    /// Whether there is a student, but no submission.
    pub(crate) fn is_absent(self) -> bool {
        matches!(self, Status::NotSubmitted | Status::NotMatched)
    }

    pub(crate) fn name(self) -> &'static str {
        match self {
            Status::Graded => "graded",
            Status::DoesNotCompile => "does not compile",
            Status::Refused => "refused",
            Status::NotBegun | Status::NotGraded => "not graded",
            Status::NotSubmitted => "no submission",
            Status::NotMatched => "not matched",
        }
    }
}
