//! The results of the runs: a log in each folder with a line for each run, and the scores and
//! counts that are computed from these lines.
//!
//! Gradings and stress runs write the same [`FILE`], and only append to it. So an interrupted
//! command can continue where it stopped, and the grader can combine the results of many machines.
//! A stress run has one log in its folder, `DIR/runs.jsonl`; a grading has one for each submission,
//! `DIR/NAME/runs.jsonl`. Other commands write theirs to [`latest`]. `docs/stress.md` describes the lines.
//!
//! The views in `crate::reports` never read a log. They get a scored [`Report`], which [`report()`]
//! makes from the log of each submission, or a [`Tally`], to which [`read`] passes every run of a
//! stress run.

mod abridged;
mod cap;
mod causes;
mod decision;
mod decisions;
mod doubt;
mod enrolment;
mod file;
mod findings;
mod format_1;
mod grade;
pub(crate) mod ledger;
mod origin;
mod reach;
mod report;
mod reports;
mod score;
mod seed_set;
mod signature;
mod status;
mod summarise;
mod tally;
mod term;
mod test_report;
mod times;
mod workplace;

pub(crate) use abridged::Abridged;
pub(crate) use causes::{Cause, Cost};
pub(crate) use decision::{Decision, Ruling, Subject};
pub(crate) use decisions::{Decisions, Names};
pub(crate) use doubt::Doubt;
pub(crate) use file::{Entry, FILE, Head, Log, LoggedRun, latest, read, write};
pub(crate) use findings::{CauseText, FailedTest};
pub(crate) use grade::EXCUSED;
pub(crate) use reach::{Reach, Reaches};
pub(crate) use report::{PartReport, Report, worst_code};
pub(crate) use reports::{PICTURES, SOURCES, folders, report};
pub(crate) use score::{Passes, Score};
pub(crate) use status::Status;
pub(crate) use summarise::failure_text;
pub(crate) use tally::{Counts, Group, Tally, is_same_group};
pub(crate) use test_report::TestReport;
pub(crate) use times::Times;
pub(crate) use workplace::Workplace;
