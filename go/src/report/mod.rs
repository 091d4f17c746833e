//! Everything that the command prints.

mod advice;
mod lab_only;
mod severity;
mod summary;
mod tally;
mod terminal;
mod wording;

pub(crate) use severity::Severity;
pub(crate) use summary::{print_causes, print_table};
pub(crate) use tally::{Cause, FailedRun, Tally};
pub(crate) use terminal::{Progress, during, labelled, remark, say, say_styled};
pub(crate) use wording::Wording;
