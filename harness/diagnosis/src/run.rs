//! The input of a diagnosis.

use lab_cluster::Notes;
use lab_rules::Violation;
use lab_trace::Trace;
use labrt_host::{Failure, FailureKind, Finding};

use crate::aim::Aim;

/// All that a failed run has left behind.
pub struct Run<'a> {
    /// How the runtime has seen it end.
    pub failure: &'a Failure,
    /// The things that the runtime has noticed before.
    pub findings: &'a [Finding],
    /// The things that the checkers have noticed.
    pub notes: &'a Notes,
    /// Its test.
    pub test: Aim,
    /// Without it, there is no trail, and there are fewer reasons for guesses.
    pub trace: Option<&'a Trace>,
}

impl<'a> Run<'a> {
    /// The violation that has ended the run. `None` if the runtime has ended it.
    pub(crate) fn violation(&self) -> Option<&'a Violation> {
        if self.failure.kind == FailureKind::Host { self.notes.violation.as_ref() } else { None }
    }
}
