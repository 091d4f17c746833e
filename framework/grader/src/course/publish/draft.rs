//! The state of a command between its last run and its commit.

use std::collections::BTreeSet;

use crate::course::outcome::Outcome;
use crate::error::GradeError;
use crate::reports::closing::Closing;
use crate::reports::gradebook::{Gradebook, Sheet};
use crate::results::ledger::{Books, LINEAGE, Lineage, Transaction};
use crate::results::{Decisions, Report};
use crate::students::roster::Roster;

pub(super) struct Draft<'a> {
    pub(super) ledger: &'a mut Transaction,
    /// The students' reports before this command.
    pub(super) before: &'a [Report],
    pub(super) outcome: Outcome,
    pub(super) decisions: Decisions,
    pub(super) books: Books,
    pub(super) closing: Closing,
}

impl Draft<'_> {
    pub(super) fn write_gradebook(
        &mut self,
        roster: &Roster,
        sheets: Vec<Sheet<'_>>,
    ) -> Result<(), GradeError> {
        // Only a new export shows which of the earlier grade corrections the class still needs.
        let mut class = BTreeSet::new();
        if self.books.is_export_new {
            class.extend(
                sheets
                    .iter()
                    .flat_map(|sheet| &sheet.reports)
                    .map(|report| report.submission.clone()),
            );
        }
        let named = self.outcome.named.as_ref().unwrap_or(&class);
        let gradebook = Gradebook { roster, sheets, named, before: self.before };
        gradebook.write(self.ledger, &mut self.books, &mut self.closing)
    }

    /// Updates the folder's version history, which `merge` compares. `before` and `reports` are the
    /// old and the new results of a deadline; decisions in them are ignored.
    pub(super) fn write_lineage(
        &mut self,
        before: &[Report],
        reports: &[Report],
    ) -> Result<(), GradeError> {
        let path = self.ledger.path(LINEAGE);
        let mut lineage = Lineage::read(&path)?;
        if !path.exists() && !self.ledger.folder().join(LINEAGE).exists() {
            // A folder from an earlier release has no history. Start it from the old results, so
            // that all copies of that folder begin with the same versions.
            lineage.advance(before, &Decisions::default(), |name| self.ledger.folder().join(name));
        }
        lineage.advance(reports, &self.decisions, |name| self.ledger.path(name));
        self.ledger.write(LINEAGE, &lineage.bytes())
    }
}
