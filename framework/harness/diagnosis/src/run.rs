//! The input of a diagnosis.

use lab_cluster::Findings;
use lab_rules::Violation;
use lab_trace::Trace;
use labrt_host::{Failure, FailureKind, Finding};

use crate::aim::Aim;

/// Everything that is known about a failed run.
pub struct Run<'a> {
    /// The runtime's report of how the run ended.
    pub failure: &'a Failure,
    /// The runtime's earlier warnings, such as a wait under a lock.
    pub runtime_warnings: &'a [Finding],
    /// The observations of the checkers.
    pub findings: &'a Findings,
    /// The test that was run.
    pub test: Aim,
    /// The trace of a replay. Without it, there is no trail, and there are fewer reasons for
    /// guesses.
    pub trace: Option<&'a Trace>,
}

impl<'a> Run<'a> {
    /// The violation that has ended the run. `None` if the runtime has ended it.
    pub(crate) fn violation(&self) -> Option<&'a Violation> {
        if self.failure.kind == FailureKind::Host { self.findings.violation.as_ref() } else { None }
    }
}
