//! The results of the runs: each folder has one file, with a line for each run; and the scores and
//! counts that follow from these lines.
//!
//! Gradings and stress runs write the same [`FILE`], and only append to it. So an interrupted
//! command can continue where it stopped, and the grader can combine the results of many machines.
//! A stress run has one log in its folder, `DIR/runs.jsonl`; a grading has one for each submission,
//! `DIR/NAME/runs.jsonl`. Other commands write theirs to [`latest`]. `docs/stress.md` describes the lines.
//!
//! No view reads the file. [`reports`] makes a scored [`Report`] from the log of each submission in
//! a folder of results, and [`read`] gives every run of a stress run to a [`Tally`]. Views get
//! these.

mod cap;
mod causes;
mod decision;
mod decisions;
mod enrolment;
mod file;
mod format_1;
mod grade;
pub(crate) mod ledger;
mod reach;
mod report;
mod reports;
mod score;
mod seed_set;
mod signature;
mod status;
mod tally;
mod term;
mod test_report;
mod workplace;

pub(crate) use causes::{Cause, Cost};
pub(crate) use decision::{Decision, Ruling, Subject};
pub(crate) use decisions::{Decisions, Names};
pub(crate) use file::{Entry, FILE, Head, Log, LoggedRun, latest, read, write};
pub(crate) use grade::EXCUSED;
pub(crate) use reach::{Reach, Reaches};
pub(crate) use report::{PartReport, Report, worst_code};
pub(crate) use reports::{PICTURES, SOURCES, report, reports};
pub(crate) use score::{Passes, Score};
pub(crate) use status::Status;
pub(crate) use tally::{Counts, Group, Tally};
pub(crate) use test_report::TestReport;
pub(crate) use workplace::Workplace;
