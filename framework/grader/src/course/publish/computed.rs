//! Finds the cells of an export that the learning platform may have computed itself, for example by
//! rounding. Such a cell does not become a decision. But somebody may have typed the same number,
//! so the instructor is shown both interpretations.
//!
//! An *offer* is a grade that the grader has written into a gradebook for import.

use std::collections::BTreeSet;

use super::draft::Draft;
use crate::reports::target::{Target, can_get_automatic_zero};
use crate::results::ledger::ExportedCell;
use crate::results::{Report, Ruling};
use crate::students::intake::shown;
use crate::students::lms::AboveMaximum;
use crate::support::print::some_of;
use crate::support::text::decimal;

/// How the learning platform may have computed a cell, and from which of our grades.
pub(super) enum Computed {
    ZeroForMissingWork,
    Rounded(String),
    Capped(String),
    Deducted(String),
}

impl Computed {
    pub(super) fn source(&self) -> Option<&String> {
        match self {
            Computed::ZeroForMissingWork => None,
            Computed::Rounded(grade) | Computed::Capped(grade) | Computed::Deducted(grade) => {
                Some(grade)
            }
        }
    }

    fn describe(&self) -> String {
        match self {
            Computed::ZeroForMissingWork => "the zero for missing work".to_owned(),
            Computed::Rounded(grade) => format!("{grade} after rounding"),
            Computed::Capped(grade) => format!("{grade} capped at the maximum"),
            Computed::Deducted(_) => "an imported grade less a late deduction".to_owned(),
        }
    }
}

impl Draft<'_> {
    /// Finds out how the platform may have computed `cell`. `None` if the cell is simply one of our
    /// grades, or if only a person can have entered it.
    pub(super) fn computed(
        &self,
        target: Target<'_>,
        report: &Report,
        id: &str,
        cell: &ExportedCell,
    ) -> Option<Computed> {
        let books = &self.books;
        let key = &target.column.key;
        if self.was_entered(target, report)
            || books.all_offers().any(|it| it.began_with(key, id, &cell.grade))
        {
            return None;
        }
        let mut offers: Vec<String> =
            books.all_offers().flat_map(|it| it.points(key, id)).cloned().collect();
        if cell.grade == "0" && !offers.contains(&cell.grade) {
            let mut own = self.before.iter().filter(|it| it.id() == report.id()).chain([report]);
            // A late student may have been graded with an export from before the due date.
            let is_first_cell =
                books.earlier_exports.cell(key, id).or(books.other_exports.cell(key, id)).is_none();
            let can_be_ungraded = offers.is_empty() || (is_first_cell && report.is_late());
            if books.all_offers().any(|it| it.was_missing(key, id))
                || own.any(|it| it.status.is_absent() && it.grade().is_none())
                || (can_be_ungraded && can_get_automatic_zero(target.lms, report))
            {
                return Some(Computed::ZeroForMissingWork);
            }
        }
        if offers.is_empty() {
            // This folder has offered no grade, but another folder may have. Assume that it was the
            // current one.
            offers.extend(target.grade(&self.decided(report)));
        }
        let computed = from_offers(target, report, cell, &offers)?;
        if let Computed::Deducted(_) = computed {
            let later = self.offers_since_last_cell(key, id, cell);
            return from_offers(target, report, cell, later).or(Some(computed));
        }
        Some(computed)
    }

    /// The offers that came after the one from which the cell's previous value was deducted. Empty
    /// unless a deducted cell has changed.
    ///
    /// A late deduction could explain the cell from any higher offer. But if the cell has changed,
    /// one of these later offers is the likely source.
    fn offers_since_last_cell(&self, key: &str, id: &str, cell: &ExportedCell) -> &[String] {
        let books = &self.books;
        let offers = self.books.offers.points(key, id);
        if let Some(last) = books.earlier_exports.cell(key, id)
            && last.grade != cell.grade
            && !books.offers.was_missing(key, id)
            && !books.offers.began_with(key, id, &last.grade)
            && let Some(points) = decimal(&last.grade)
            && let Some(at) = offers.iter().position(|offer| Some(points) <= decimal(offer))
            && offers[at] != last.grade
        {
            return &offers[at + 1..];
        }
        &[]
    }

    /// Records that the platform has computed `cell`. Returns a message with both interpretations,
    /// computed and entered by hand, if they give different grades.
    pub(super) fn record_computed(
        &mut self,
        target: Target<'_>,
        report: &Report,
        id: &str,
        cell: &ExportedCell,
        computed: &Computed,
    ) -> Option<String> {
        let key = &target.column.key;
        if computed.source().is_none() {
            self.books.offers.add_missing(key, id);
        }
        let decided = self.decided(report);
        let ours = target.grade(&decided)?;
        // If our grade has changed and then changed back, the platform may hold the grade in
        // between.
        let has_come_back = self.books.all_offers().any(|offers| {
            offers
                .points(key, id)
                .iter()
                .skip_while(|offer| **offer != ours)
                .any(|offer| *offer != ours)
        });
        let source = computed.source().filter(|source| **source != ours || !has_come_back);
        if let Some(source) = source {
            self.books.computed_from.insert((key.clone(), id.to_owned()), source.clone());
        }
        let Ruling::Points(points) = target.ruling_for(report, &cell.grade)? else { return None };
        let is_left_alone = source == Some(&ours);
        let was_seen =
            self.books.earlier_exports.cell(key, id).is_some_and(|it| it.grade == cell.grade);
        if ours == cell.grade || (was_seen && decided.decision.is_fixed() && !is_left_alone) {
            return None;
        }
        let name = &report.submission;
        let text = shown(&cell.text);
        let heading = target.column.shown();
        // The gradebook of a term may have only the total, so say nothing about its import.
        let import = if !report.deadline.is_empty() {
            ""
        } else if is_left_alone {
            ", and leaves the cell alone unless you add --overwrite"
        } else {
            ", and the import replaces the cell"
        };
        let row = if report.deadline.is_empty() {
            String::new()
        } else {
            format!(" of {}", report.deadline)
        };
        let lines = format!(
            "{name} has `{text}` in `{heading}`: either {}, or entered by hand\n        \
             the grader counts {ours}{import}. To count `{text}`, set `points` to {points} in decisions.csv{row}",
            computed.describe()
        );
        if let (Computed::Deducted(_), Some(late)) = (computed, decided.late)
            && late.percent_off > 0
            && !decided.decision.is_fixed()
        {
            let platform = target.lms.platform().name();
            self.closing.todo(
                format!("{name} may pay twice: the grader takes {} % off, and {platform} shows `{text}`", late.percent_off),
                format!("switch off the late policy of {platform}\n{} --grading FILE, with no `[late]` in that file", self.closing.commands.grade_class()),
            );
        }
        Some(lines)
    }

    /// Warns about students to whom the platform has not assigned this work, unless a decision
    /// excuses or drops them.
    pub(super) fn warn_of_not_assigned(
        &mut self,
        ids: &BTreeSet<&String>,
        target: Target<'_>,
        reports: &[Report],
    ) {
        let is_open = |report: &&Report| {
            let decision = self.decided(report).decision;
            !decision.is_excused() && !decision.is_dropped
        };
        let those = reports.iter().filter(|it| it.id().is_some_and(|id| ids.contains(id)));
        let names: Vec<_> = those.filter(is_open).map(|it| &it.submission).collect();
        if !names.is_empty() {
            let heading = target.column.shown();
            let excuse =
                self.closing.commands.decide_after("if the work is waived, fill `excused`");
            self.closing.todo(
                format!("`{heading}` is not assigned to {}, or its grades are hidden; the import sets no points there", some_of(&names)),
                format!("the same command with a new export as --roster, when that ends\n{excuse}"),
            );
        }
    }
}

/// Whether `cell` shows `grade`, exactly or after the learning platform has rounded or capped it.
pub(super) fn shows(target: Target<'_>, report: &Report, cell: &ExportedCell, grade: &str) -> bool {
    let computed = from_offers(target, report, cell, &[grade.to_owned()]);
    cell.grade == grade || matches!(computed, Some(Computed::Rounded(_) | Computed::Capped(_)))
}

/// Finds the offer from which the platform may have computed `cell`. The earliest one that fits
/// wins, because a later one may not have been imported yet.
fn from_offers(
    target: Target<'_>,
    report: &Report,
    cell: &ExportedCell,
    offers: &[String],
) -> Option<Computed> {
    let Ruling::Points(exported) = target.ruling(&cell.grade)? else { return None };
    let arithmetic = target.arithmetic();
    let can_be_capped = arithmetic.above_maximum == AboveMaximum::MayBeCapped
        && target.column.points_max == Some(exported);
    let numbers = || offers.iter().filter_map(|offer| Some((offer.clone(), decimal(offer)?)));
    for (offer, points) in numbers() {
        if offer == cell.grade {
            return None;
        } else if can_be_capped && exported < points {
            return Some(Computed::Capped(offer));
        } else if arithmetic.can_round(points, &cell.text) {
            return Some(Computed::Rounded(offer));
        }
    }
    // The learning platform judges lateness by the latest upload, even if an earlier one counts
    // here.
    let can_be_late = report.upload().is_some_and(|it| it.is_late || it.passed_over.is_some());
    let (higher, _) = numbers().find(|(_, points)| exported < *points)?;
    (arithmetic.deducts_for_lateness && can_be_late).then_some(Computed::Deducted(higher))
}
