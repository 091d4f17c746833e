//! The outcome that a command hands over to `publish`.

use std::collections::BTreeSet;

use crate::reports::changes::Reasons;
use crate::results::{Decisions, Report, Subject};

/// The facts that a command knows about its changes.
#[derive(Default)]
pub(crate) struct Outcome {
    /// The reports that need not be read from their logs.
    pub(crate) fresh: Vec<Report>,
    pub(crate) reasons: Reasons,
    /// The fingerprint of the roster, if the command line or the download has brought it.
    pub(crate) export: Option<String>,
    /// The students that the command names. `None` for the whole class.
    pub(crate) named: Option<BTreeSet<String>>,
    pub(crate) overwrites: bool,
    pub(crate) is_merge: bool,
    pub(crate) names_column: bool,
    /// The decisions, if they are not those in the folder's table.
    pub(crate) decisions: Option<Decisions>,
    /// The attempts that count from now on, or no longer.
    pub(crate) choices: Vec<(Subject, Option<String>)>,
}
