//! The input of a diagnosis.

use lab_cluster::Findings;
use lab_rules::Violation;
use lab_trace::Trace;
use labrt_host::{RunError, RunErrorKind, RuntimeWarning};

use crate::purpose::TestPurpose;

/// Everything that is known about a failed run.
pub struct Run<'a> {
    /// The runtime's report of how the run ended.
    pub failure: &'a RunError,
    /// The runtime's earlier warnings, such as a wait under a lock.
    pub runtime_warnings: &'a [RuntimeWarning],
    /// The observations of the checkers.
    pub findings: &'a Findings,
    /// The test that was run.
    pub test: TestPurpose,
    /// The trace of a replay. Without it, there is no trail, and there are fewer reasons for
    /// guesses.
    pub trace: Option<&'a Trace>,
}

impl<'a> Run<'a> {
    /// The violation that has ended the run. `None` if the runtime has ended it.
    pub(crate) fn violation(&self) -> Option<&'a Violation> {
        if self.failure.kind == RunErrorKind::Host {
            self.findings.violation.as_ref()
        } else {
            None
        }
    }
}
