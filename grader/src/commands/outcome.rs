//! The outcome that a command hands over to `publish`.

use crate::reports::changes::Reasons;
use crate::results::Decisions;
use crate::results::Report;

/// The facts that a command knows about its changes.
#[derive(Default)]
pub(crate) struct Outcome {
    /// The reports that need not be read from their logs.
    pub(crate) fresh: Vec<Report>,
    pub(crate) reasons: Reasons,
    /// Whether the command line or the download has brought the roster.
    pub(crate) brings_roster: bool,
    pub(crate) overwrites: bool,
    /// The decisions, if they are not those in the folder's table.
    pub(crate) decisions: Option<Decisions>,
}
