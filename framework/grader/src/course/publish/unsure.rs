//! Finds the cells of an export that may be automatic or typed, where the two readings give
//! different grades. Such a cell is neither adopted nor replaced until the instructor decides.

use super::computed::Computed;
use super::draft::Draft;
use crate::reports::target::Target;
use crate::results::ledger::ExportedCell;
use crate::results::{Report, Ruling};
use crate::students::intake::shown;
use crate::students::roster::Roster;
use crate::support::print::some_of;

impl Draft<'_> {
    /// Whether the student must have no row, because nobody has said what `cell` means.
    pub(super) fn is_unsure(
        &self,
        target: Target<'_>,
        report: &Report,
        id: &str,
        cell: &ExportedCell,
    ) -> bool {
        let key = &target.column.key;
        let offers = || self.books.all_offers();
        let decided = self.decided(report);
        if decided.decision.grade.is_some()
            || decided.decision.is_dropped
            || self.books.is_ours(key, id, &cell.grade)
            || offers().any(|it| it.began_with(key, id, &cell.grade))
            || target.grade(&decided).as_ref() == Some(&cell.grade)
            || !matches!(target.ruling(&cell.grade), Some(Ruling::Points(_)))
        {
            return false;
        }
        if offers().any(|it| it.is_unsure(key, id, &cell.grade)) {
            return true;
        }
        let exports = [&self.books.earlier_exports, &self.books.other_exports];
        let is_first_cell = exports.iter().all(|it| it.cell(key, id).is_none());
        let is_offered = offers().any(|it| !it.points(key, id).is_empty());
        let was_missing = offers().any(|it| it.was_missing(key, id));
        let arithmetic = target.arithmetic();
        match self.computed(target, report, id, cell) {
            // The import would replace the cell, because the grade has changed since.
            Some(Computed::Deducted(source)) => {
                decided.decision.is_empty() && target.grade(&decided).is_some_and(|it| it != source)
            }
            Some(Computed::ZeroForMissingWork) => is_offered && !was_missing,
            Some(_) => false,
            // An extension makes an upload punctual, but leaves its automatic 0.
            None if cell.grade == "0" => is_first_cell && arithmetic.zeroes_missing_work,
            None => {
                let was_overdue = was_missing || report.status.is_absent() || report.is_late();
                is_first_cell && !is_offered && was_overdue && arithmetic.credits_missing_work
            }
        }
    }

    /// Keeps the students in `unsure` out of the gradebook, unless the export shows that the
    /// instructor has cleared the cell.
    pub(super) fn withhold(
        &mut self,
        roster: &Roster,
        target: Target<'_>,
        unsure: Vec<(&Report, &str, ExportedCell)>,
    ) {
        let key = &target.column.key;
        let mut cells = Vec::new();
        for (report, id, cell) in unsure {
            let member = roster.members.iter().find(|it| it.id.as_deref() == Some(id));
            if self.books.is_export_new && member.and_then(|it| roster.cell(it, key)) == Some("") {
                self.books.offers.overrule(key, id, &cell.grade);
                continue;
            }
            self.books.offers.add_unsure(key, id, &cell.grade);
            self.books.withheld.insert((key.clone(), id.to_owned()));
            let ours = target.grade(&self.decided(report)).unwrap_or("none".to_owned());
            cells.push(format!("{} (`{}`, not {ours})", report.submission, shown(&cell.text)));
        }
        if !cells.is_empty() {
            let heading = target.column.shown();
            let platform = target.lms.platform().name();
            let decide = self.closing.commands.decide_after("fill `points` with those that count");
            self.closing.todo(
                format!(
                    "no row for {}: {platform} may have computed that grade in `{heading}`, or somebody typed it",
                    some_of(&cells)
                ),
                format!("{decide}\nclear an automatic grade in {platform}, and name a new export with --roster"),
            );
        }
    }

    /// Withholds each total that depends on a withheld cell of a deadline.
    pub(super) fn withhold_totals(&mut self, target: Target<'_>, totals: &[Report]) {
        for id in totals.iter().filter(|it| !it.decision.is_fixed()).filter_map(Report::id) {
            if self.books.withheld.iter().any(|(_, other)| other == id) {
                self.books.withheld.insert((target.column.key.clone(), id.clone()));
            }
        }
    }
}
