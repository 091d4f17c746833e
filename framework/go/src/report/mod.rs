//! Everything that the command prints.

mod advice;
mod lab_only;
mod progress;
mod result;
mod severity;
mod summary;
mod tally;
mod terminal;
mod wording;

pub(crate) use progress::Progress;
pub(crate) use result::print_result;
pub(crate) use severity::Severity;
pub(crate) use summary::{print_causes, print_table, print_warnings, title};
pub(crate) use tally::{Cause, FailedRun, Tally};
pub(crate) use terminal::{during, labelled, remark, say, say_styled};
pub(crate) use wording::Wording;
