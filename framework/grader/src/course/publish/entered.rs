//! Turns the grades that somebody has entered on the learning platform into decisions, the rows of
//! `decisions.csv`.
//!
//! An *export* is a gradebook that comes from the platform. An *offer* is a grade that the grader
//! has written for import there.

use std::fs;

use super::computed::shows;
use super::draft::Draft;
use crate::error::GradeError;
use crate::reports::target::Target;
use crate::results::ledger::{COLUMN, ExportedCell, ROSTER};
use crate::results::{Decision, EXCUSED, Report, Ruling};
use crate::students::intake::shown;
use crate::students::roster::Roster;

impl Draft<'_> {
    /// Compares the exported cells of one column with `reports`, and adopts the grades that were
    /// entered by hand. This folder's decisions must not be applied to `reports` yet.
    pub(super) fn adopt(
        &mut self,
        roster: &Roster,
        target: Target<'_>,
        reports: &[Report],
    ) -> Result<(), GradeError> {
        let mut conflicts = Vec::new();
        let mut unsure = Vec::new();
        let line_count = self.closing.lines.len();
        let not_assigned = roster.not_assigned(&target.column.key);
        let rows_before = self.decisions.bytes(false);
        for report in reports {
            let Some(id) = report.id() else { continue };
            self.end_excuse_of_not_assigned(target, report, id);
            self.rescale(target, report, id);
            let Some(cell) = self.books.exports.cell(&target.column.key, id).cloned() else {
                continue;
            };
            let is_named =
                self.outcome.named.as_ref().is_none_or(|it| it.contains(&report.submission));
            self.books.offers.keep_unsure_if_same(&target.column.key, id, &cell.grade);

            if self.outcome.overwrites && is_named && self.can_overwrite(target, report, &cell) {
                self.overwrite(target, report, id, &cell);
            } else if !not_assigned.contains(id) && self.is_unsure(target, report, id, &cell) {
                unsure.push((report, id.as_str(), cell));
            } else if let Some(computed) = self.computed(target, report, id, &cell) {
                // The platform may have computed the cell, for example by rounding, so it is not
                // adopted. `ambiguity` tells the instructor that it may also have been typed.
                let ambiguity = self.record_computed(target, report, id, &cell, &computed);
                if (is_named || self.books.is_export_new) && !not_assigned.contains(id) {
                    ambiguity.into_iter().for_each(|it| self.closing.note(it));
                }
            } else if self.is_edit(target, report, id, &cell) {
                conflicts.extend(self.adopt_cell(target, report, id, &cell).err());
            }
        }
        if rows_before != self.decisions.bytes(false) && line_count < self.closing.lines.len() {
            self.closing.note("decisions.csv has the adopted grades; delete a row to take it back");
        }
        self.withhold(roster, target, unsure);
        self.warn_of_not_assigned(&not_assigned, target, reports);
        GradeError::if_conflicts(
            "the learning platform and a decision disagree",
            &conflicts,
            "correct the wrong one, in decisions.csv or in the export; then the same command again",
        )
    }

    /// Withdraws an excuse that release 0.7.0 created from a cell "not assigned", once that cell
    /// has changed.
    fn end_excuse_of_not_assigned(&mut self, target: Target<'_>, report: &Report, id: &str) {
        let books = &self.books;
        let key = &target.column.key;
        if books.exports.cell(key, id).is_some_and(|it| it.grade == EXCUSED) {
            return;
        }
        let [was_here, is_in_deadline] = [&books.earlier_exports, &books.other_exports]
            .map(|exports| exports.cell(key, id).is_some_and(|it| it.is_not_assigned(target.lms)));
        if was_here && self.was_entered(target, report) {
            self.decisions.release(&report.subject());
        } else if is_in_deadline && report.decision.has_reason(Decision::ENTERED) {
            let name = &report.submission;
            let deadline = &report.deadline;
            self.closing.todo(
                format!("{deadline} excuses {name} as not assigned, which has ended"),
                format!("its grading with a new export, then {}", self.closing.commands.merge()),
            );
        }
    }

    /// Whether `--overwrite` has a grade to put in place of `cell`: either a decided grade that was
    /// not adopted from this column, or the grade in `report`. Only the first can replace an excuse.
    fn can_overwrite(&self, target: Target<'_>, report: &Report, cell: &ExportedCell) -> bool {
        let has_row = self.decisions.about(&report.subject()).grade.is_some();
        let is_decided = if has_row {
            !self.was_entered(target, report)
        } else {
            report.decision.grade.is_some()
        };
        is_decided
            || (report.grade().is_some() && target.ruling(&cell.grade) != Some(Ruling::Excused))
    }

    /// Whether the student's decision came from this column, and nobody has edited it since.
    pub(super) fn was_entered(&self, target: Target<'_>, report: &Report) -> bool {
        let decision = self.decisions.about(&report.subject());
        let cell =
            report.id().and_then(|id| self.books.earlier_exports.cell(&target.column.key, id));
        decision.has_reason(Decision::ENTERED)
            && cell.is_some_and(|cell| {
                cell.points.map(Ruling::Points).or(target.ruling(&cell.grade)) == decision.grade
            })
    }

    /// Whether the cell has changed since the last export, and no import explains that.
    fn is_edit(&self, target: Target<'_>, report: &Report, id: &str, cell: &ExportedCell) -> bool {
        let books = &self.books;
        let key = &target.column.key;
        let is_same = |other: Option<&ExportedCell>| other.is_some_and(|it| it.grade == cell.grade);
        if is_same(books.earlier_exports.cell(key, id)) {
            return false;
        }
        if self.was_entered(target, report) {
            return !books.offers.has(key, id, &cell.grade);
        }
        !books.is_ours(key, id, &cell.grade) && !is_same(books.other_exports.cell(key, id))
    }

    /// Adopts a cell that was entered by hand as a decision. Returns a message with both values if
    /// it conflicts with a decided grade that no earlier export has shown.
    fn adopt_cell(
        &mut self,
        target: Target<'_>,
        report: &Report,
        id: &str,
        cell: &ExportedCell,
    ) -> Result<(), String> {
        let name = &report.submission;
        let heading = target.column.shown();
        let text = shown(&cell.text);
        let decided = self.decided(report);
        let ours = target.grade(&decided).unwrap_or("none".to_owned());
        let grade = target.ruling_for(report, &cell.grade);
        // A report names its deadline only in the folder of an academic term, which has a total.
        if grade.is_none() && !report.deadline.is_empty() {
            self.closing.todo(
                format!(
                    "`{text}` of {name} in `{heading}` is no score, so the total counts {ours}"
                ),
                self.closing
                    .commands
                    .decide_after("unless that is right, fill `deadline` and `points`"),
            );
        }
        let Some(grade) = grade else { return Ok(()) };
        if ours == cell.grade || decided.decision.is_dropped {
            return Ok(());
        }
        let exports = [&self.books.earlier_exports, &self.books.other_exports];
        let was_shown = exports
            .iter()
            .filter_map(|it| it.cell(&target.column.key, id))
            .any(|it| shows(target, report, it, &ours));
        if decided.decision.grade.is_some() && !was_shown {
            let decision = decided.decision.explained();
            return Err(format!(
                "{name} has `{text}` in `{heading}` of an export, and {ours} by the decision: {decision}"
            ));
        }
        self.books.offers.overrule(&target.column.key, id, &cell.grade);
        self.decisions.release(&report.subject());
        if target.grade(&self.decided(report)).as_ref() == Some(&cell.grade) {
            return Ok(());
        }
        self.write_row(target, report, id, grade);
        let why = if grade == Ruling::Excused { "excused" } else { "entered by hand" };
        let instead =
            target.grade(&decided).map_or(String::new(), |ours| format!(", and not {ours}"));
        self.closing
            .lines
            .push(format!("adopted {name} has `{text}` in `{heading}` ({why}){instead}"));
        if self.books.earlier_offers.has_ruled_out(&target.column.key, id, &cell.grade) {
            self.closing.lines.push(
                "        an earlier gradebook had that too, so you may only have skipped an import"
                    .to_owned(),
            );
        }
        Ok(())
    }

    fn write_row(&mut self, target: Target<'_>, report: &Report, id: &str, grade: Ruling) {
        self.decisions.adopt(&report.subject(), grade);
        self.books.exports.set_points(&target.column.key, id, scaled_points(target, grade));
    }

    /// Recomputes the points of a grade that was entered by hand, so that its cell keeps its value
    /// when the scale changes.
    fn rescale(&mut self, target: Target<'_>, report: &Report, id: &str) {
        let key = &target.column.key;
        if self.was_entered(target, report)
            && let Some(cell) = self.books.earlier_exports.cell(key, id)
            && let Some(grade) = target.ruling_for(report, &cell.grade)
            && self.decisions.about(&report.subject()).grade != Some(grade)
        {
            self.write_row(target, report, id, grade);
            self.books.earlier_exports.set_points(key, id, scaled_points(target, grade));
        }
    }

    /// Lets the next import replace `cell`, and withdraws any decision that was adopted from it.
    fn overwrite(&mut self, target: Target<'_>, report: &Report, id: &str, cell: &ExportedCell) {
        if self.is_edit(target, report, id, cell)
            || self.is_unsure(target, report, id, cell)
            || self.computed(target, report, id, cell).is_some()
        {
            self.books.offers.overrule(&target.column.key, id, &cell.grade);
        }
        // The gradebook skips a cell that is no score, such as a letter, unless it is listed here.
        if target.ruling(&cell.grade).is_none() {
            self.books.overwritten.add(&target.column.key, id, &cell.grade, true);
        }
        if self.was_entered(target, report) {
            self.decisions.release(&report.subject());
        }
    }

    pub(super) fn decided(&self, report: &Report) -> Report {
        report.clone().decided(&self.decisions.about(&report.subject()))
    }

    /// If `--column` switches to another column, withdraws the decisions that were adopted from the
    /// old one. That column was the wrong one, so its grades were not about these results.
    pub(super) fn leave_earlier_column(&mut self, target: Target<'_>, reports: &[Report]) {
        let folder = self.ledger.folder();
        if self.outcome.names_column
            && let Ok(Some(roster)) = Roster::kept_at(&folder.join(ROSTER))
            && let Ok(heading) = fs::read_to_string(folder.join(COLUMN))
            && let Ok(earlier) = roster.column_as_before(&heading)
            && earlier.key != target.column.key
        {
            for report in reports {
                if self.was_entered(Target { column: earlier, ..target }, report) {
                    self.decisions.release(&report.subject());
                }
            }
            self.books.exports.forget(&earlier.key);
        }
    }
}

fn scaled_points(target: Target<'_>, grade: Ruling) -> Option<f64> {
    match grade {
        Ruling::Points(points) if target.scale.is_some() => Some(points),
        _ => None,
    }
}
