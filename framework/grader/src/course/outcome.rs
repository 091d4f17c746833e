//! The outcome that a command hands over to `publish`.

use std::collections::BTreeSet;
use std::path::PathBuf;

use crate::reports::changes::Reasons;
use crate::reports::closing::Todo;
use crate::results::{Decisions, Report, Subject};

/// The changes that a command has made, and the flags that affect how `publish` records it.
#[derive(Default)]
pub(crate) struct Outcome {
    /// The abridged reports that the command has in memory. They count in place of their logs.
    pub(crate) fresh: Vec<Report>,
    pub(crate) reasons: Reasons,
    /// The download of the class, if the command names it.
    pub(crate) download: Option<PathBuf>,
    pub(crate) todos: Vec<Todo>,
    /// The fingerprint of the roster, if it comes from the command line or the download.
    pub(crate) export: Option<String>,
    /// The students that the command names. `None` for the whole class.
    pub(crate) named: Option<BTreeSet<String>>,
    pub(crate) overwrites: bool,
    pub(crate) is_merge: bool,
    pub(crate) names_column: bool,
    /// The decisions to apply, if they replace those in the folder's `decisions.csv`.
    pub(crate) decisions: Option<Decisions>,
    /// Changes to the decisions about which upload counts. `None` withdraws an earlier choice.
    pub(crate) choices: Vec<(Subject, Option<String>)>,
}
