//! The facts about a submission's runs that the tables and the student's report show. They are
//! small, so a command can hold those of a whole class.

use std::collections::BTreeSet;

use lab_record::ClockKind;
use lab_report::RuleText;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Findings {
    pub(crate) run_count: usize,
    pub(crate) not_passed_count: usize,
    /// In the order of `Report::causes`.
    pub(crate) causes: Vec<CauseText>,
    /// Each warning once, without its prefix.
    pub(crate) warnings: BTreeSet<String>,
    /// One line for each run that does not count.
    pub(crate) undecided: Vec<String>,
    /// The rules that the harness could not check in some run.
    pub(crate) unchecked_rules: BTreeSet<String>,
    /// One line for each check that the harness could not do.
    pub(crate) checks_off: Vec<String>,
}

/// A `Cause` without its runs.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct CauseText {
    pub(crate) title: String,
    pub(crate) points: f64,
    pub(crate) example: Example,
    pub(crate) consequences: Vec<String>,
    pub(crate) tests: Vec<FailedTest>,
}

/// The simplest failure of a cause.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Example {
    pub(crate) text: String,
    pub(crate) symptom: String,
    /// The proven rule, or else the likeliest one.
    pub(crate) rule: Option<RuleText>,
    pub(crate) is_proven: bool,
    pub(crate) is_minor: bool,
    /// The path of its picture, from the folder of the report.
    pub(crate) picture: Option<String>,
    pub(crate) why_no_picture: Option<String>,
}

/// The failures of one test that have the same cause. `clock`, `seed` and `picture` are those of
/// the first one.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct FailedTest {
    pub(crate) name: String,
    pub(crate) points: f64,
    pub(crate) failed_count: usize,
    pub(crate) run_count: usize,
    pub(crate) clock: ClockKind,
    pub(crate) seed: u64,
    pub(crate) picture: Option<String>,
}
