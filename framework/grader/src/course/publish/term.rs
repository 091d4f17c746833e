//! Writes the grades and the gradebook in the folder of an academic term, which combines deadlines.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use super::draft::Draft;
use super::scale;
use crate::course::join::deadlines::{Deadline, Joined, Term};
use crate::error::GradeError;
use crate::reports::caveats::explain_to_students;
use crate::reports::closing::{Commands, Todo};
use crate::reports::files;
use crate::reports::gradebook::{self, Sheet};
use crate::reports::target::Target;
use crate::results::ledger::{
    COLUMN, DEADLINES, EXPORTS, Exports, OFFERS, OVERWRITTEN, Offers, ROSTER, SCALE,
};
use crate::results::{Decision, Decisions, Report};
use crate::students::lms::GradeColumn;
use crate::students::roster::Roster;

/// A column of the gradebook, with its deadline and any second chances.
struct Assignment<'a> {
    target: Target<'a>,
    deadlines: Vec<&'a Deadline>,
}

/// An export, and its fingerprint.
type Export<'a> = (&'a Roster, Option<String>);

impl Draft<'_> {
    /// Applies the decisions, and writes the reports and the gradebook. Returns the reports for the
    /// tables.
    pub(super) fn finish_term(&mut self, term: &Term) -> Result<Vec<Report>, GradeError> {
        let named = Roster::kept_at(&self.ledger.path(ROSTER))?;
        let roster = named.as_ref().or(term.last_roster()).filter(|it| it.layout.import.is_some());
        term.deadlines.iter().for_each(|deadline| self.decisions.bind(&deadline.reports()));
        let reports = match roster {
            Some(roster) => self.totals_with_gradebook(term, roster, named.is_some())?,
            None => {
                let totals = self.totals(term)?;
                self.close_without_export(named.as_ref().or(term.last_roster()), &totals);
                self.decisions.apply(totals)
            }
        };
        self.write_lineage(&[], &[])?;
        self.before.iter().try_for_each(|report| self.ledger.remove(&report.submission))?;
        for report in &reports {
            let folder = self.ledger.replace(&report.submission)?;
            fs::create_dir(&folder).map_err(GradeError::not_written(&folder))?;
            files::write_for_student(report, &folder)?;
        }
        Ok(reports)
    }

    /// Joins the deadlines into one report for each student. Decisions about the totals are not
    /// applied yet.
    fn totals(&mut self, term: &Term) -> Result<Vec<Report>, GradeError> {
        term.deadlines.iter().try_for_each(|deadline| self.compare_decisions(deadline))?;
        let Joined { reports, notes, namesakes } =
            term.join(&mut self.decisions, self.ledger.cache())?;
        notes.iter().for_each(|note| self.closing.note(note));
        for sentence in namesakes {
            let merge = self.closing.commands.merge();
            self.closing.todo(
                sentence,
                format!("each deadline's grading with a --roster that has IDs, then {merge}"),
            );
        }
        self.decisions.bind(&reports);
        Ok(reports)
    }

    /// Fills a column for each deadline, or one with the total.
    fn totals_with_gradebook(
        &mut self,
        term: &Term,
        roster: &Roster,
        is_named: bool,
    ) -> Result<Vec<Report>, GradeError> {
        let exports = self.exports(term, roster, is_named)?;
        let assignments = assignments(term, roster)?;
        let misfits: Vec<_> = assignments.iter().map(|it| self.misfit(it)).collect();
        for (assignment, _) in assignments.iter().zip(&misfits).filter(|(_, it)| it.is_none()) {
            self.see(&exports, assignment.target.column);
            let reports = assignment.reports_behind(&self.books.exports)?;
            self.adopt(roster, assignment.target, &reports)?;
        }
        let totals = self.totals(term)?;

        let heading = fs::read_to_string(self.ledger.path(COLUMN)).ok();
        let covered_count: usize = assignments.iter().map(|it| it.deadlines.len()).sum();
        let has_all_columns = covered_count == term.deadlines.len();
        // The total must not replace the grades of one deadline, unless the instructor asks for that.
        let mut total = Err("not every deadline has a column of its own".to_owned());
        if heading.is_some() || (is_named && !has_all_columns) {
            total = gradebook::column(roster, heading.as_deref(), &[], &totals, &self.books.offers);
        }
        let total = match total {
            Ok(column) => Ok(self.fitting_target(roster, column, &totals)?),
            Err(why) => Err(why),
        };
        if let Ok(Some(target)) = total
            && assignments.iter().all(|it| it.target.column.key != target.column.key)
        {
            self.leave_earlier_column(target, &totals);
            self.see(&exports, target.column);
            self.adopt(roster, target, &totals)?;
        }
        let mut totals = self.decisions.apply(totals);
        match total {
            Ok(None) => {}
            Ok(Some(target)) => {
                self.withhold_totals(target, &totals);
                explain_to_students(target, &self.books, &mut totals);
                self.write_gradebook(roster, vec![Sheet { target, reports: totals.clone() }])?
            }
            Err(_) if heading.is_none() && has_all_columns => {
                if scale::is_on(&self.ledger.path(SCALE)) {
                    assignments.iter().try_for_each(Assignment::check_scaled)?;
                }
                if misfits.iter().all(Option::is_none) {
                    self.write_assignments(roster, &assignments, &totals)?;
                }
                self.closing.todos.extend(misfits.into_iter().flatten());
            }
            Err(why) => self.closing.todo(
                format!("there is no gradebook: {why}"),
                format!(
                    "{} --roster FILE --column TITLE, with a column for the total",
                    self.closing.commands.merge()
                ),
            ),
        }
        self.books.close(self.ledger)?;
        Ok(totals)
    }

    /// The decision that is missing before a deadline's points can go into its column. The
    /// term's `--no-scale` decides it for all deadlines.
    fn misfit(&self, assignment: &Assignment<'_>) -> Option<Todo> {
        let Deadline { name, shares, .. } = assignment.deadlines[0];
        let own = self.ledger.path(SCALE);
        let file =
            if scale::is_decided(&own) && !scale::is_on(&own) { &own } else { &shares.scale };
        let decide = Commands::new(Path::new(&format!("RESULTS-{name}")), None).decide();
        let todo =
            scale::check_fit(assignment.target, &assignment.reports(), file, &decide).err()?;
        Some(Todo {
            what: format!("{}; decide it in the folder of {name}, and merge again", todo.what),
            ..todo
        })
    }

    fn write_assignments(
        &mut self,
        roster: &Roster,
        assignments: &[Assignment<'_>],
        totals: &[Report],
    ) -> Result<(), GradeError> {
        for total in totals.iter().filter(|it| self.decisions.about(&it.subject()).grade.is_some())
        {
            let name = &total.submission;
            let commands = &self.closing.commands;
            let run = format!(
                "{}\n{} --column TITLE",
                commands.decide_after("give it a `deadline`"),
                commands.merge()
            );
            self.closing
                .todo(format!("the decision about the total of {name} is in no column"), run);
        }
        let dropped: Vec<_> =
            totals.iter().filter(|it| it.decision.is_dropped).map(Report::id).collect();
        let decided = |report: Report| {
            let mut decision = self.decisions.about(&report.subject());
            decision.is_dropped |= report.id().is_some() && dropped.contains(&report.id());
            report.decided(&decision)
        };
        let sheets = assignments.iter().map(|it| Sheet {
            target: it.target,
            reports: it.reports().into_iter().map(decided).collect(),
        });
        self.write_gradebook(roster, sheets.collect())
    }

    /// Returns all exports of the course. Also adds the exports and offers that the deadlines have
    /// recorded to `self.books`.
    fn exports<'a>(
        &mut self,
        term: &'a Term,
        roster: &'a Roster,
        is_named: bool,
    ) -> Result<Vec<Export<'a>>, GradeError> {
        let books = &mut self.books;
        let mut exports = Vec::new();
        for Deadline { shares, .. } in &term.deadlines {
            let own =
                shares.roster.as_ref().filter(|it| it.lms == roster.lms && it.layout.is_of_course);
            let Some(own) = own else { continue };
            let seen = Exports::read(&shares.file(EXPORTS))?;
            exports.push((own, seen.current()));
            books.other_exports.join(&seen);
            books.other_offers.extend([
                Offers::read(&shares.file(OFFERS))?,
                Offers::read(&shares.file(OVERWRITTEN))?,
            ]);
        }
        books.exports.join(&books.other_exports);
        books.record_export(self.outcome.export.as_deref());
        if is_named {
            exports.push((roster, books.exports.current()));
        }
        Ok(exports)
    }

    fn see(&mut self, exports: &[Export<'_>], column: &GradeColumn) {
        for (export, fingerprint) in exports {
            self.books.exports.see(export, fingerprint.as_deref(), &column.key);
        }
    }

    /// Compares the term's decisions with those of `deadline`. The term's decision wins, but a
    /// different decision that the deadline has gained since the last merge is a conflict.
    fn compare_decisions(&mut self, deadline: &Deadline) -> Result<(), GradeError> {
        let mut earlier =
            Decisions::applied(&self.ledger.folder().join(DEADLINES).join(&deadline.name))?;
        let mut conflicts = Vec::new();
        let reports = deadline.shares.reports();
        earlier.bind(&reports);
        for mut report in reports {
            let is_new = report.decision.grade.is_some()
                && earlier.about(&report.subject()).grade != report.decision.grade;
            report.deadline.clone_from(&deadline.name);
            let name = &report.submission;
            let part = &deadline.name;
            let own = self.decisions.about(&report.subject());
            if own.grade == report.decision.grade
                && own.has_reason(Decision::ENTERED)
                && !self.decisions.has_typed_grade(&report.subject())
            {
                self.decisions.release(&report.subject());
            } else if is_new
                && own.is_fixed()
                && own.grade != report.decision.grade
                && self.outcome.is_merge
            {
                conflicts.push(format!(
                    "{name}: {part} has {}; the term has {}",
                    report.decision.explained(),
                    own.explained()
                ));
            } else if own.is_fixed() && self.outcome.is_merge && own.grade != report.decision.grade
            {
                let grade = report.grade().unwrap_or("none".to_owned());
                self.closing.note(format!("the folder of {part} gives {name} {grade}, but the term's decision stays: {own}"));
            } else if self.outcome.overwrites && report.decision.has_reason(Decision::ENTERED) {
                self.closing.note(format!(
                    "{name} in {part}: {}; take it back in the folder of that deadline",
                    report.decision
                ));
            }
        }
        GradeError::if_conflicts(
            "a deadline and the term have different decisions",
            &conflicts,
            "delete the wrong row in its decisions.csv, then the same command again",
        )
    }
}

/// Groups the deadlines by gradebook column. Drops a column whose deadlines have different tests.
fn assignments<'a>(term: &'a Term, roster: &'a Roster) -> Result<Vec<Assignment<'a>>, GradeError> {
    let mut assignments: Vec<Assignment<'a>> = Vec::new();
    for deadline in &term.deadlines {
        let is_on_platform = deadline.shares.roster.as_ref().is_some_and(|it| it.lms == roster.lms);
        let (Some(column), true) = (deadline.column(), is_on_platform) else { continue };
        // The column's title or maximum may have changed since the deadline was graded.
        let column = roster.column_as_before(&column.heading).unwrap_or(column);
        let target = scale::target(roster, column, &deadline.shares.scale)?;
        match assignments.iter_mut().find(|it| it.target.column.key == column.key) {
            Some(known) if known.target.scale != target.scale => {
                let first = &known.deadlines[0].name;
                let second = &deadline.name;
                return Err(GradeError::usage(
                    format!(
                        "only one of {first} and {second} scales the points for `{}`",
                        column.shown()
                    ),
                    "the grading of the other one with --scale, and then this command",
                ));
            }
            Some(known) => known.deadlines.push(deadline),
            None => assignments.push(Assignment { target, deadlines: vec![deadline] }),
        }
    }
    assignments
        .retain(|it| it.deadlines.array_windows().all(|[one, next]| one.tests == next.tests));
    Ok(assignments)
}

impl Assignment<'_> {
    /// Fails if the term has `--scale`, but the deadline writes unscaled points into this column.
    /// Both folders read and write the column, so they must agree.
    fn check_scaled(&self) -> Result<(), GradeError> {
        let Target { column, scale, .. } = self.target;
        let fits = |report: &Report| column.points_max == Some(report.score.points_max);
        if scale.is_some() || self.reports().iter().all(fits) {
            return Ok(());
        }
        let name = &self.deadlines[0].name;
        Err(GradeError::usage(
            format!("the folder of {name} writes unscaled points into `{}`", column.shown()),
            &format!(
                "the grading of {name} with --scale, which repeats no run, and then this command"
            ),
        ))
    }

    fn reports(&self) -> Vec<Report> {
        counting(self.deadlines.iter().flat_map(|deadline| deadline.reports()))
    }

    /// The reports that the exported cells refer to. A cell that is older than a second chance
    /// refers to the report of the earlier deadline.
    fn reports_behind(&self, exports: &Exports) -> Result<Vec<Report>, GradeError> {
        let mut reports = self.deadlines[0].reports();
        for deadline in &self.deadlines[1..] {
            let own = Exports::read(&deadline.shares.file(EXPORTS))?;
            let cell = |report: &Report| exports.cell(&self.target.column.key, report.id()?);
            reports.extend(
                deadline
                    .reports()
                    .into_iter()
                    .filter(|it| !cell(it).is_some_and(|cell| own.began_after(cell))),
            );
        }
        Ok(counting(reports))
    }
}

/// The report that counts for each student.
fn counting(reports: impl IntoIterator<Item = Report>) -> Vec<Report> {
    let mut counting = BTreeMap::<String, Report>::new();
    for report in reports {
        let student = report.id().unwrap_or(&report.submission).clone();
        if counting.get(&student).is_none_or(|it| report.rank_in_term() <= it.rank_in_term()) {
            counting.insert(student, report);
        }
    }
    counting.into_values().collect()
}
