//! Writes the grades and the gradebook in the results folder of one deadline.

use std::collections::BTreeMap;
use std::fs;
use std::path::PathBuf;

use super::draft::Draft;
use super::scale;
use crate::error::GradeError;
use crate::reports::caveats::explain_to_students;
use crate::reports::gradebook::{self, Sheet};
use crate::reports::target::Target;
use crate::reports::{class_maximum, feedback, files, lateness, number, part_names};
use crate::results::ledger::{
    COLUMN, OFFERS, Offers, ROSTER, SCALE, SETTINGS, SIMILARITIES, Settings, Similarities,
    Transaction,
};
use crate::results::{Abridged, Report};
use crate::students::lms::{GradeColumn, Lms};
use crate::students::roster::Roster;

/// The abridged report of each student in the folder of a deadline, by name. `unreadable` gets a sentence for
/// each log that is damaged.
pub(super) fn students(
    ledger: &Transaction,
    fresh: Vec<Report>,
    unreadable: &mut Vec<String>,
) -> Result<Vec<Report>, GradeError> {
    let mut fresh: BTreeMap<String, Report> =
        fresh.into_iter().map(|report| (report.submission.clone(), report)).collect();
    let mut reports = Vec::new();
    for name in ledger.students() {
        // The log of a fresh report is read too, so that the next command finds it in the cache.
        let logged = Abridged::read(&ledger.path(&name), ledger.cache());
        match fresh.remove(&name).map_or(logged.map(|it| it.report), Ok) {
            Ok(mut report) => {
                report.submission = name;
                reports.push(report);
            }
            Err(GradeError::NotRead { path, why }) => {
                let path = path.display();
                unreadable.push(format!("the tables lack {name}: `{path}` cannot be read: {why}"));
            }
            Err(error) => return Err(error),
        }
    }
    Similarities::read(&ledger.path(SIMILARITIES))?.mark(&mut reports);
    Settings::mark_outdated(&ledger.path(SETTINGS), &mut reports)?;
    Ok(reports)
}

impl Draft<'_> {
    /// Applies the decisions, and writes the reports and the gradebook. Returns the reports for the
    /// tables.
    pub(super) fn finish_deadline(&mut self) -> Result<Vec<Report>, GradeError> {
        let mut unreadable = Vec::new();
        let reports =
            students(self.ledger, std::mem::take(&mut self.outcome.fresh), &mut unreadable)?;
        for sentence in unreadable {
            self.closing.todo(sentence, self.closing.commands.grade_class());
        }
        match Similarities::bytes_of(reports.iter()) {
            Some(bytes) => self.ledger.write(SIMILARITIES, &bytes)?,
            None => self.ledger.remove(SIMILARITIES)?,
        }
        self.decisions.bind(&reports);
        for (subject, attempt) in &self.outcome.choices {
            self.decisions.choose(subject, attempt.clone());
        }
        self.books.record_export(self.outcome.export.as_deref());
        let roster = Roster::kept_at(&self.ledger.path(ROSTER))?;
        if roster.as_ref().is_none_or(|it| it.layout.import.is_none()) {
            self.close_without_export(roster.as_ref(), &reports);
        }
        let roster = roster.filter(|it| it.layout.import.is_some() && !reports.is_empty());
        let mut import = None;
        if let Some(roster) = &roster
            && let Some(target) = self.target(roster, &reports)?
        {
            let column = target.column;
            import = Some((roster, target));
            self.ledger.write(COLUMN, column.heading.as_bytes())?;
            if self.outcome.export.is_some() && self.books.exports.has_later_one() {
                self.closing.note("this export is older than another that you have named, so its grades decide nothing");
            }
            self.leave_earlier_column(target, &reports);
            let fingerprint = self.books.exports.current();
            self.books.exports.see(roster, fingerprint.as_deref(), &column.key);
            self.adopt(roster, target, &reports)?;
        }
        self.write_lineage(self.before, &reports)?;
        let mut reports = self.decisions.apply(reports);
        if let Some((_, target)) = import {
            explain_to_students(target, &self.books, &mut reports);
        }
        lateness::without_policy(&reports).into_iter().for_each(|it| self.closing.note(it));
        files::refresh(self.ledger, &reports)?;
        if let Some((roster, target)) = import {
            self.write_gradebook(roster, vec![Sheet { target, reports: reports.clone() }])?;
        }
        feedback::write(self.ledger, roster.as_ref(), &reports, &mut self.closing)?;
        if roster.is_some() {
            self.books.close(self.ledger)?;
        }
        Ok(reports)
    }

    /// The column for the points. `None` if the instructor must choose it, or how the points fit it.
    fn target<'a>(
        &mut self,
        roster: &'a Roster,
        reports: &[Report],
    ) -> Result<Option<Target<'a>>, GradeError> {
        let remembered = fs::read_to_string(self.ledger.path(COLUMN)).ok();
        let parts: Vec<_> = part_names(reports).into_iter().collect();
        let column =
            gradebook::column(roster, remembered.as_deref(), &parts, reports, &self.books.offers);
        match column {
            Ok(column) => self.fitting_target(roster, column, reports),
            Err(why) => {
                let run = format!(
                    "{} --column 'TITLE'    # add --scale if its maximum is not {}",
                    self.closing.commands.decide(),
                    number(class_maximum(reports))
                );
                self.closing.todo(format!("there is no gradebook: {why}"), run);
                Ok(None)
            }
        }
    }

    /// The target for `column`, unless the instructor must first say how the points fit it.
    pub(super) fn fitting_target<'a>(
        &mut self,
        roster: &Roster,
        column: &'a GradeColumn,
        reports: &[Report],
    ) -> Result<Option<Target<'a>>, GradeError> {
        let file = self.ledger.path(SCALE);
        let target = scale::target(roster, column, &file)?;
        let decided: Vec<_> = reports.iter().map(|it| self.decided(it)).collect();
        let fit = scale::check_fit(target, &decided, &file, &self.closing.commands.decide());
        Ok(fit.map(|()| target).map_err(|todo| self.closing.todos.push(todo)).ok())
    }

    /// Names the table with the grades, or asks for the export that a download needs.
    pub(super) fn close_without_export(&mut self, roster: Option<&Roster>, reports: &[Report]) {
        let scores = self.closing.commands.file("scores.csv");
        let mut platforms = reports.iter().filter_map(Report::upload).map(|upload| upload.lms);
        match (roster, platforms.find(|lms| *lms != Lms::None)) {
            (Some(roster), _) => {
                let kind = roster.kind();
                self.closing.import =
                    Some(format!("{scores}; there is no gradebook, because the roster is {kind}"));
            }
            (None, Some(lms)) => {
                let what = format!(
                    "there is no gradebook without the export of {}",
                    lms.platform().name()
                );
                self.closing
                    .todo(what, format!("{} --roster FILE", self.closing.commands.grade_class()));
            }
            // A single submission is a self-check, or an autograder's.
            (None, None) => self.closing.import = (reports.len() > 1).then_some(scores),
        }
    }
}

/// Reconstructs the offers (the grades written for import) of a folder from a release before 0.4.0,
/// which did not record them. Its gradebook had the points of the reports in `before`.
pub(super) fn adopt_old_gradebook(
    ledger: &mut Transaction,
    before: &[Report],
) -> Result<(), GradeError> {
    let old = |name: &str| -> PathBuf { ledger.folder().join(name) };
    let has_gradebook = ["gradebook.csv", "gradebook.xls"].iter().any(|name| old(name).exists());
    if !has_gradebook || ledger.path(OFFERS).exists() {
        return Ok(());
    }
    let Ok(Some(roster)) = Roster::kept_at(&old(ROSTER)) else { return Ok(()) };
    let column = match fs::read_to_string(old(COLUMN)) {
        Ok(heading) => roster.column_as_before(&heading),
        Err(_) => match roster.layout.grades.as_slice() {
            [only] => Ok(only),
            _ => roster.column_for(&part_names(before).into_iter().collect::<Vec<_>>()),
        },
    };
    let Ok(column) = column else { return Ok(()) };
    let mut offers = Offers::default();
    for (id, points) in gradebook::final_points(before) {
        offers.add(&column.key, id, &points, true);
    }
    ledger.write(OFFERS, &offers.bytes())
}
