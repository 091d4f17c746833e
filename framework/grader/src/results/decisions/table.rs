//! The decisions of a results folder: matches the rows to students, checks them, and lets the
//! grader add and withdraw its own rows.

use std::collections::{BTreeMap, BTreeSet};
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use super::file::{self, Row};
use super::names::Names;
use crate::error::{GradeError, Indented};
use crate::results::decision::{Decision, Ruling, Subject};
use crate::results::ledger::{APPLIED, COMMENTS, DECISIONS};
use crate::results::report::Report;
use crate::students::intake::shown;
use crate::students::roster::{LineError, Table};

const PRIVATE_COMMENT: &str = "private_comment";

#[derive(Clone, Debug, Default)]
pub(crate) struct Decisions {
    path: PathBuf,
    rows: Vec<Row>,
    /// The file as the instructor saved it. `None` once the grader has changed a row.
    bytes: Option<Vec<u8>>,
    /// Whether the file's column `comment` is one that the instructor had added for private use.
    has_private_comments: bool,
}

impl Decisions {
    /// Reads the decisions that the last command applied, which the folder's tables show.
    pub(crate) fn applied(folder: &Path) -> Result<Self, GradeError> {
        Decisions::applied_at(|name| folder.join(name))
    }

    /// Like [`Decisions::applied`], with the path of each of the folder's files.
    pub(crate) fn applied_at(path: impl Fn(&str) -> PathBuf) -> Result<Self, GradeError> {
        let mut applied = Decisions::read(&path(APPLIED))?;
        applied.rows.iter_mut().for_each(|row| row.is_applied = true);
        if applied.has_comments() && !path(COMMENTS).exists() {
            applied.hide_comments();
        }
        Ok(applied)
    }

    fn has_comments(&self) -> bool {
        self.rows.iter().any(|row| !row.decision.comment.is_empty())
    }

    /// Renames the column `comment`, which up to release 0.9.0 no student could read.
    fn hide_comments(&mut self) {
        for row in self.rows.iter_mut().filter(|row| !row.decision.comment.is_empty()) {
            row.others
                .insert(PRIVATE_COMMENT.to_owned(), std::mem::take(&mut row.decision.comment));
        }
        self.has_private_comments = true;
        self.bytes = None;
    }

    /// The name and the content of each file that records these decisions as applied.
    pub(crate) fn records(&self, is_term: bool) -> Vec<(&'static str, Vec<u8>)> {
        let mut records = vec![(APPLIED, self.bytes(is_term))];
        if self.has_comments() {
            records.push((COMMENTS, b"for students\n".to_vec()));
        }
        records
    }

    /// Reads the decisions with the instructor's edits since the last command. If `decisions.csv`
    /// was deleted, the applied decisions still hold.
    pub(crate) fn edited(folder: &Path) -> Result<Self, GradeError> {
        let path = folder.join(DECISIONS);
        let applied = Decisions::applied(folder)?;
        if !path.exists() {
            return Ok(applied);
        }
        let mut edited = Decisions::read(&path)?;
        let is_renamed = edited.rows.iter().any(|row| row.others.contains_key(PRIVATE_COMMENT));
        if applied.has_private_comments && !is_renamed {
            edited.hide_comments();
        } else if edited.bytes == applied.bytes {
            return Ok(Decisions { path, ..applied });
        }
        for row in &mut edited.rows {
            row.is_applied = applied.rows.iter().any(|it| it.has_cells_of(row));
            // Once the instructor edits an adopted grade, the row no longer counts as adopted.
            let mut earlier = applied.rows.iter().filter(|it| {
                it.student == row.student
                    && it.deadline == row.deadline
                    && it.decision.has_reason(Decision::ENTERED)
            });
            if row.decision.has_reason(Decision::ENTERED)
                && earlier.any(|it| it.decision.grade != row.decision.grade)
            {
                row.decision = row.decision.clone().without_reason(Decision::ENTERED);
                edited.bytes = None;
            }
        }
        Ok(edited)
    }

    /// Reads the applied decisions, and fails if `decisions.csv` has edits that are not applied
    /// yet. This is for commands that would lose or ignore such edits.
    pub(crate) fn settled(folder: &Path) -> Result<Self, GradeError> {
        let applied = Decisions::applied(folder)?;
        let edited = Decisions::edited(folder)?;
        if applied.rows.iter().all(|it| edited.rows.iter().any(|row| it.has_cells_of(row)))
            && edited.rows.iter().all(|row| row.is_applied)
        {
            return Ok(applied);
        }
        let why = format!("`{}` has edits that do not count yet", edited.path.display());
        let instead =
            format!("./grade.sh decide {}        and then the same command", folder.display());
        Err(GradeError::usage(why, &instead))
    }

    /// Empty if there is no such file.
    fn read(path: &Path) -> Result<Self, GradeError> {
        let empty = Decisions { path: path.to_owned(), ..Decisions::default() };
        let bytes = match Table::load(path) {
            Ok(bytes) => bytes,
            Err(error) if error.kind() == ErrorKind::NotFound => return Ok(empty),
            Err(error) => {
                return Err(GradeError::NotRead { path: empty.path, why: error.to_string() });
            }
        };
        let rows = file::read(&bytes).map_err(|LineError(line, why)| empty.wrong(line, &why))?;
        Ok(Decisions { rows, bytes: Some(bytes), ..empty })
    }

    pub(crate) fn bytes(&self, is_term: bool) -> Vec<u8> {
        self.bytes.clone().unwrap_or_else(|| file::write(&self.rows, is_term))
    }

    fn wrong(&self, line: usize, why: &str) -> GradeError {
        let path = self.path.display();
        GradeError::Config {
            what: format!("the decisions in `{path}` cannot be applied"),
            facts: Indented(format!("{path}:{line}  {why}")),
            remedy: format!("fix line {line}"),
        }
    }

    /// Matches the rows for `deadline` to their students.
    pub(crate) fn bind_to(&mut self, deadline: &str, names: &Names) {
        for row in self.rows.iter_mut().filter(|row| row.deadline.eq_ignore_ascii_case(deadline)) {
            row.owner = names.find(&row.student).cloned();
            // The name has become ambiguous, because a namesake joined the class. Treat the row as
            // new, so that `check` rejects it and the decision is not silently lost.
            if row.owner.is_none() && names.has(&row.student) {
                row.is_applied = false;
            }
        }
    }

    /// Matches the rows to the students of `reports`, which all belong to one deadline.
    pub(crate) fn bind(&mut self, reports: &[Report]) {
        let deadline = reports.first().map_or("", |report| &report.deadline);
        if self.rows.iter().any(|row| row.deadline.eq_ignore_ascii_case(deadline)) {
            let mut names = Names::default();
            reports
                .iter()
                .for_each(|it| names.add(&it.submission, it.student.as_ref(), &it.roster));
            self.bind_to(deadline, &names);
        }
    }

    /// Returns the reports of one deadline with the decisions applied.
    pub(crate) fn apply(&mut self, reports: Vec<Report>) -> Vec<Report> {
        self.bind(&reports);
        reports
            .into_iter()
            .map(|report| {
                let decision = self.about(&report.subject());
                report.decided(&decision)
            })
            .collect()
    }

    /// Refuses new rows that cannot be applied. Returns notes about rows without an effect.
    pub(crate) fn check(&self, is_term: bool) -> Result<Vec<String>, GradeError> {
        let mut notes = Vec::new();
        let mut seen = BTreeMap::<Subject, Vec<&Row>>::new();
        if self.has_private_comments {
            notes.push(format!(
                "students read the column `comment` of {DECISIONS}, so yours is now `{PRIVATE_COMMENT}`"
            ));
        }
        let has_effect = |row: &&Row| !row.decision.is_empty() || !row.decision.comment.is_empty();
        for row in self.rows.iter().filter(has_effect) {
            let student = shown(&row.student);
            let decision = &row.decision;
            let earlier = seen.entry(subject(row)).or_default();
            if let Some(other) = earlier.iter().find(|it| it.contradicts(row)) {
                let why = format!(
                    "`{student}` has {decision} here, and {} in line {}",
                    other.decision, other.line
                );
                return Err(self.wrong(row.line, &why));
            }
            earlier.push(row);
            if is_term && (decision.attempt.is_some() || decision.days_late.is_some()) {
                return Err(self.wrong(
                    row.line,
                    "an attempt and days late belong in the folder of their deadline",
                ));
            }
            if row.owner.is_none() {
                let place = if row.deadline.is_empty() {
                    String::new()
                } else {
                    format!(" in a deadline `{}`", shown(&row.deadline))
                };
                let why = format!(
                    "`{student}` names no single student{place}; take a name from the first column of scores.csv"
                );
                // A student may leave the roster after a decision.
                if !row.is_applied {
                    return Err(self.wrong(row.line, &why));
                }
                notes.extend((!decision.is_dropped).then(|| format!("{DECISIONS}: {why}")));
            }
        }
        Ok(notes)
    }

    /// The columns that decide nothing, and that only new rows use. They may be misspelt.
    pub(crate) fn unknown_columns(&self) -> BTreeSet<String> {
        let headings = |is_applied| {
            let rows = self.rows.iter().filter(|row| row.is_applied == is_applied);
            rows.flat_map(|row| row.others.keys()).map(|it| shown(it)).collect::<BTreeSet<_>>()
        };
        &headings(false) - &headings(true)
    }

    /// A warning for each adopted grade that `applied` has and this table has lost.
    pub(crate) fn lost_since(&self, applied: &Decisions) -> Vec<String> {
        let is_gone = |old: &&Row| {
            let is_successor = |row: &Row| {
                row.student == old.student
                    && row.deadline == old.deadline
                    && row.decision.grade.is_some()
                    && (row.is_adopted() || !row.is_applied)
            };
            old.is_adopted() && !self.rows.iter().any(is_successor)
        };
        let sentence = |row: &Row| {
            format!(
                "{DECISIONS} has lost the grader's row for {}, so an import replaces that grade: {}",
                shown(&row.student),
                row.decision.explained()
            )
        };
        applied.rows.iter().filter(is_gone).map(sentence).collect()
    }

    pub(crate) fn subjects(&self) -> BTreeSet<Subject> {
        self.rows.iter().filter(|row| row.decision != Decision::default()).map(subject).collect()
    }

    /// Replaces the rows about `subject` with those in `other`, if the decisions differ.
    pub(crate) fn copy_from(&mut self, other: &Decisions, subject: &Subject) {
        if self.about(subject) != other.about(subject) {
            self.rows.retain(|row| !is_about(row, subject));
            self.rows.extend(other.rows.iter().filter(|row| is_about(row, subject)).cloned());
            self.bytes = None;
        }
    }

    /// Moves the rows of a deadline to its new name, after it was graded again with other parts.
    pub(crate) fn rename_deadline(&mut self, from: &str, to: &str) {
        for row in self.rows.iter_mut().filter(|row| row.deadline.eq_ignore_ascii_case(from)) {
            to.clone_into(&mut row.deadline);
            self.bytes = None;
        }
    }

    /// Combines all rows about `wanted` into one decision. A grade that was adopted from the
    /// learning platform overrules the other rows.
    pub(crate) fn about(&self, wanted: &Subject) -> Decision {
        let mut rows: Vec<_> = self.rows.iter().filter(|row| is_about(row, wanted)).collect();
        rows.sort_by_key(|row| row.is_adopted());
        rows.iter().fold(Decision::default(), |all, row| all.and(&row.decision))
    }

    /// The attempt that is left for `subject` without the one that a command has named.
    pub(crate) fn typed_attempt(&self, subject: &Subject) -> Option<String> {
        let mut rows: Vec<&Row> = self.rows.iter().filter(|row| is_about(row, subject)).collect();
        rows.retain(|row| !row.decision.has_reason(Decision::NAMED));
        rows.sort_by_key(|row| row.is_adopted());
        rows.iter().rev().find_map(|row| row.decision.attempt.clone())
    }

    /// Records the attempt that a command has named. `None` withdraws the one named earlier.
    pub(crate) fn choose(&mut self, subject: &Subject, attempt: Option<String>) {
        self.withdraw(subject, Decision::NAMED, |decision| decision.attempt = None);
        if attempt.is_some() {
            self.add(
                subject,
                Decision { attempt, ..Decision::default() }.with_reason(Decision::NAMED),
            );
        }
    }

    /// Adopts a grade that was entered on the learning platform, by adding a row for it.
    pub(crate) fn adopt(&mut self, subject: &Subject, grade: Ruling) {
        self.release(subject);
        self.rows
            .iter_mut()
            .filter(|row| is_about(row, subject))
            .for_each(|row| row.is_applied = true);
        let decision = Decision { grade: Some(grade), ..Decision::default() };
        self.add(subject, decision.with_reason(Decision::ENTERED));
    }

    /// Whether the instructor has a row with a grade, which would count without an adopted one.
    pub(crate) fn has_typed_grade(&self, subject: &Subject) -> bool {
        self.rows
            .iter()
            .any(|row| is_about(row, subject) && !row.is_adopted() && row.decision.grade.is_some())
    }

    /// Takes an adopted grade back.
    pub(crate) fn release(&mut self, subject: &Subject) {
        self.withdraw(subject, Decision::ENTERED, |decision| decision.grade = None);
    }

    /// Appends a row. The grader never writes into the instructor's rows, so deleting one of the
    /// grader's rows revokes nothing else.
    fn add(&mut self, subject: &Subject, decision: Decision) {
        let Subject { name, deadline } = subject.clone();
        self.rows.push(Row {
            student: name.clone(),
            owner: Some(name),
            deadline,
            decision,
            ..Row::default()
        });
        self.bytes = None;
    }

    /// Withdraws the grader's decision with this `reason`: `clear` empties its cell, and the row is
    /// removed if nothing else is left in it.
    fn withdraw(&mut self, subject: &Subject, reason: &str, clear: fn(&mut Decision)) {
        self.rows.retain_mut(|row| {
            if !is_about(row, subject) || !row.decision.has_reason(reason) {
                return true;
            }
            self.bytes = None;
            row.decision = row.decision.clone().without_reason(reason);
            clear(&mut row.decision);
            row.decision != Decision::default() || !row.others.is_empty()
        });
    }
}

fn subject(row: &Row) -> Subject {
    Subject {
        name: row.owner.as_ref().unwrap_or(&row.student).clone(),
        deadline: row.deadline.clone(),
    }
}

fn is_about(row: &Row, wanted: &Subject) -> bool {
    *row.owner.as_ref().unwrap_or(&row.student) == wanted.name
        && row.deadline.eq_ignore_ascii_case(&wanted.deadline)
}
