//! Writes the gradebook files that a learning platform imports. They never replace a grade that
//! somebody else has entered.
//!
//! An *export* is a table downloaded from the platform. An *offer* is a grade that the grader has
//! written to one of these files.

use std::collections::{BTreeMap, BTreeSet};

use super::caveats::caveats;
use super::closing::Closing;
use super::counted;
use super::target::{Target, can_get_automatic_zero};
use crate::error::GradeError;
use crate::results::ledger::{Books, Offers, Transaction};
use crate::results::{EXCUSED, Report};
use crate::students::intake::shown;
use crate::students::lms::{Entered, GradeColumn, ImportForm};
use crate::students::roster::{Member, Roster};
use crate::support::print::some_of;
use crate::support::text::{plain_number, without_formula};

/// The names of the files with all students, with those whose points have changed since the first
/// gradebook or the last export, and with those whose points this command changes.
const ALL: &str = "gradebook";
const CHANGES: &str = "gradebook-changes";
const LATEST: &str = "gradebook-latest";

/// A student, with a cell for each column.
type Row<'a> = (&'a Member, Vec<String>);

/// The points for one column.
pub(crate) struct Sheet<'a> {
    pub(crate) target: Target<'a>,
    pub(crate) reports: Vec<Report>,
}

pub(crate) struct Gradebook<'a> {
    /// The export that supplies the rows of the files.
    pub(crate) roster: &'a Roster,
    pub(crate) sheets: Vec<Sheet<'a>>,
    /// The students whom the command names. It says which of their cells the import changes.
    pub(crate) named: &'a BTreeSet<String>,
    /// The students' reports before this command.
    pub(crate) before: &'a [Report],
}

/// The cells that an import may set in one column, by the students' IDs.
type Filled = BTreeMap<String, String>;

/// Removes the gradebook files, so that an old one is not mistaken for that of the new results.
pub(crate) fn remove(ledger: &mut Transaction) -> Result<(), GradeError> {
    let names =
        [ALL, CHANGES, LATEST].map(|name| ["csv", "xls"].map(|ending| format!("{name}.{ending}")));
    names.iter().flatten().try_for_each(|name| ledger.remove(name))
}

/// The final points, by the students' IDs.
pub(crate) fn final_points(reports: &[Report]) -> BTreeMap<&str, String> {
    let graded = reports.iter().filter(|report| !report.decision.is_excused());
    graded.filter_map(|it| Some((it.id()?.as_str(), it.grade()?))).collect()
}

/// Chooses the column for the points: the one with the `remembered` heading, or else the one that
/// fits `parts`. Fails with a reason if there is none, or if a guessed column has other grades.
pub(crate) fn column<'a>(
    roster: &'a Roster,
    remembered: Option<&str>,
    parts: &[&str],
    reports: &[Report],
    offers: &Offers,
) -> Result<&'a GradeColumn, String> {
    if let Some(heading) = remembered {
        return roster.column_as_before(heading);
    }
    let column = roster.certain_column_for(parts)?;
    let points = final_points(reports);
    let zeroed = reports.iter().filter(|it| can_get_automatic_zero(roster.lms, it));
    let zeroed: BTreeSet<&str> = zeroed.filter_map(|it| Some(it.id()?.as_str())).collect();
    let entered_by_others = |member: &Member| {
        let Entered::Grade(grade) = roster.entered(member, &column.key) else { return None };
        let id = member.id.as_deref().unwrap_or_default();
        let grade = plain_number(&grade);
        // A learning platform may give 0 for a missing submission.
        let is_ours = points.get(id).map_or("0", String::as_str) == grade
            || (grade == "0" && zeroed.contains(id))
            || offers.has(&column.key, id, &grade);
        (!is_ours).then(|| format!("{} {}", member.label, shown(&grade)))
    };
    let others: Vec<String> = roster.members.iter().filter_map(entered_by_others).collect();
    if others.is_empty() || !roster.layout.is_of_course {
        return Ok(column);
    }
    Err(format!("the column `{}` has other grades: {}", shown(&column.title), some_of(&others)))
}

fn id_of(member: &Member) -> &str {
    member.id.as_deref().unwrap_or_default()
}

impl Gradebook<'_> {
    /// Stages the gradebook files, and records their offers.
    pub(crate) fn write(
        &self,
        ledger: &mut Transaction,
        books: &mut Books,
        closing: &mut Closing,
    ) -> Result<(), GradeError> {
        let Some(form) = &self.roster.layout.import else { return Ok(()) };
        let filled: Vec<Filled> =
            self.sheets.iter().map(|it| self.fill(it, form, books, closing)).collect();
        let all = self.rows(&filled, books, closing);
        let columns: Vec<&GradeColumn> =
            self.sheets.iter().map(|sheet| sheet.target.column).collect();
        // The grader cannot see an import, so a correction stays until an export shows it.
        let is_open = |member: &Member| {
            columns.iter().any(|it| books.offers.is_correction(&it.key, id_of(member)))
        };
        let changed: Vec<_> = all.iter().filter(|(member, _)| is_open(member)).cloned().collect();
        let mut write = |name: &str, rows: &[Row<'_>]| {
            let (ending, bytes) = self.roster.import_file(form, &columns, rows);
            let name = format!("{name}.{ending}");
            ledger.write(&name, &bytes).map(|()| closing.commands.file(&name))
        };
        let path = write(ALL, &all)?;
        let changes = if changed.is_empty() { None } else { Some(write(CHANGES, &changed)?) };
        // Importing an earlier correction again would replace any edit of its cell since then.
        let is_new = |member: &Member| {
            let id = id_of(member);
            let [old, new] = [&books.earlier_offers, &books.offers];
            columns.iter().any(|it| old.latest(&it.key, id) != new.latest(&it.key, id))
        };
        let (latest, earlier): (Vec<_>, Vec<_>) =
            changed.iter().cloned().partition(|(member, _)| is_new(member));

        // For a term, the gradebook of a deadline may have been imported and edited since.
        let mut earlier_offers = books.other_offers.iter().chain([&books.earlier_offers]);
        let is_first =
            !earlier_offers.any(|offers| columns.iter().any(|it| offers.has_column(&it.key)));
        let headings: Vec<_> = columns.iter().map(|it| format!("`{}`", it.shown())).collect();
        let count = counted(all.len(), "student");
        let whole = format!("{path}: {count}, in the column {}", headings.join(" and "));
        closing.import = match changes {
            _ if all.is_empty() => None,
            _ if is_first || books.is_export_new => Some(whole),
            None => {
                Some(format!("{whole}, unless you have imported it already. No grade in it is new"))
            }
            Some(changes) => {
                let mut files = format!(
                    "one file. So far you have imported:\n    nothing: take {whole}\n    \
                     the first gradebook: take {changes}, for {}",
                    labels(&changed)
                );
                if !earlier.is_empty() {
                    let rest = match latest.as_slice() {
                        [] => "no file".to_owned(),
                        rows => format!("{}, for {}", write(LATEST, rows)?, labels(rows)),
                    };
                    files +=
                        &format!("\n    also the changes for {}: take {rest}", labels(&earlier));
                }
                Some(files)
            }
        };
        if !changed.is_empty() {
            form.advice.into_iter().for_each(|advice| closing.note(advice));
        }
        Ok(())
    }

    /// The rows of the gradebook. Importing an empty cell would erase a grade. So a student without
    /// any points gets no row, and a cell without points repeats the value in the export.
    fn rows(&self, filled: &[Filled], books: &Books, closing: &mut Closing) -> Vec<Row<'_>> {
        let mut rows = Vec::new();
        let mut with_gaps = Vec::new();
        for member in &self.roster.members {
            let id = id_of(member);
            match filled.iter().filter(|it| it.contains_key(id)).count() {
                0 => continue,
                count if count < filled.len() => with_gaps.push(&member.label),
                _ => {}
            }
            let cell = |(sheet, filled): (&Sheet<'_>, &Filled)| {
                let key = &sheet.target.column.key;
                let exported = match books.exports.cell(key, id) {
                    Some(latest) if self.roster.entered(member, key) != Entered::NotAssigned => {
                        &latest.text
                    }
                    _ => self.roster.cell(member, key).unwrap_or_default(),
                };
                filled.get(id).cloned().unwrap_or_else(|| without_formula(&plain_number(exported)))
            };
            rows.push((member, self.sheets.iter().zip(filled).map(cell).collect()));
        }
        if !with_gaps.is_empty() && !books.is_export_new {
            closing.todo(
                format!(
                    "the cells without points of {} repeat an earlier export",
                    some_of(&with_gaps)
                ),
                format!("{} --roster FILE, with a current export", closing.commands.merge()),
            );
        }
        rows
    }

    /// Computes the cells of one column, and records them as offers.
    fn fill(
        &self,
        sheet: &Sheet<'_>,
        form: &ImportForm,
        books: &mut Books,
        closing: &mut Closing,
    ) -> Filled {
        let key = sheet.target.column.key.as_str();
        let heading = sheet.target.column.shown();
        let reports: BTreeMap<&str, &Report> =
            sheet.reports.iter().filter_map(|it| Some((it.id()?.as_str(), it))).collect();
        let mut filled = Filled::default();
        let mut left = Vec::new();
        let mut zeros = Vec::new();
        for member in &self.roster.members {
            let id = id_of(member);
            let name = &member.label;
            let Some((report, grade)) =
                reports.get(id).and_then(|it| Some((it, sheet.target.grade(it)?)))
            else {
                if reports.get(id).is_some_and(|it| it.status.is_absent()) {
                    books.offers.add_missing(key, id);
                }
                let is_open = reports
                    .get(id)
                    .is_some_and(|it| it.open_doubt().is_some() || !it.status.is_absent());
                let had_grade = || {
                    self.before
                        .iter()
                        .any(|it| it.id() == member.id.as_ref() && it.grade().is_some())
                };
                match books.offers.latest(key, id) {
                    _ if reports.get(id).is_some_and(|it| it.decision.is_dropped) => {}
                    Some(earlier) if had_grade() && !is_open => closing.todo(
                        format!(
                            "{name} had {earlier} in an earlier gradebook, and has no grade now"
                        ),
                        "if you have imported it, clear that cell by hand",
                    ),
                    _ => left.push(name),
                }
                continue;
            };
            if self.roster.entered(member, key) == Entered::NotAssigned
                || books.withheld.contains(&(key.to_owned(), id.to_owned()))
            {
                continue;
            }
            let Some(cell) = cell(member, &grade, sheet.target, form, books, closing) else {
                continue;
            };
            let is_shown = books.exports.cell(key, id).is_some_and(|it| it.grade == grade);
            if grade == "0" && !is_shown && sheet.target.arithmetic().may_skip_zero {
                zeros.push(name);
            }
            let computed_from = books.computed_from.get(&(key.to_owned(), id.to_owned())).cloned();

            let is_changed = books.offers.latest(key, id) != Some(&grade);
            let exported = books.exports.cell(key, id).map(|cell| cell.grade.clone());
            books.offers.add(key, id, &grade, !books.earlier_offers.has_column(key));
            if books.is_export_new && self.roster.cell(member, key).is_some() {
                match computed_from.as_ref().or(exported.as_ref()) {
                    Some(exported) => books.offers.confirm(key, id, exported),
                    None => books.offers.confirm_empty(key, id),
                }
            }
            // If the exported cell can have been computed from this grade, the platform has the
            // grade already, or somebody typed the cell. Either way, skip it. But with several
            // columns a skipped cell repeats the export, which would replace the exact grade with
            // the rounded one.
            let can_skip = self.sheets.len() == 1 || !sheet.target.arithmetic().rounds;
            if can_skip && computed_from.as_ref() == Some(&grade) {
                continue;
            }
            filled.insert(id.to_owned(), cell);
            if !is_changed && !self.named.contains(&report.submission) {
                continue;
            }
            if let Some(exported) = exported.filter(|exported| *exported != grade) {
                closing.note(format!(
                    "the import changes `{heading}` of {name} from {} to {grade}",
                    shown(&exported)
                ));
            }
        }
        if !left.is_empty() {
            let names = some_of(&left);
            closing.note(format!(
                "`{heading}` gets no grade, not even 0, for {names}; scores.csv says why"
            ));
        }
        if !zeros.is_empty() {
            let platform = sheet.target.lms.platform().name();
            closing.todo(
                format!("some versions of {platform} skip the 0 of {}", some_of(&zeros)),
                "after the import, check these cells",
            );
        }
        self.list_unlisted(sheet, closing);
        caveats(sheet.target, &sheet.reports)
            .iter()
            .for_each(|it| closing.note(format!("`{heading}` {it}")));
        filled
    }

    fn list_unlisted(&self, sheet: &Sheet<'_>, closing: &mut Closing) {
        let listed: BTreeSet<&String> = self.roster.members.iter().flat_map(|it| &it.id).collect();
        let is_unlisted =
            |it: &&Report| it.grade().is_some() && it.id().is_none_or(|id| !listed.contains(id));
        let names: Vec<&String> =
            sheet.reports.iter().filter(is_unlisted).map(|it| &it.submission).collect();
        if !names.is_empty() {
            let heading = sheet.target.column.shown();
            let drop = closing.commands.decide_after("if they have left, fill `dropped`");
            closing.todo(
                format!(
                    "`{heading}` lacks the points of {}: the export has no row for them",
                    some_of(&names)
                ),
                format!("the same command with a new export as --roster\n{drop}"),
            );
        }
    }
}

/// The text that gives a student this grade. `None` if the import must leave the cell alone.
fn cell(
    member: &Member,
    grade: &str,
    target: Target<'_>,
    form: &ImportForm,
    books: &Books,
    closing: &mut Closing,
) -> Option<String> {
    let column = target.column;
    let id = id_of(member);
    let name = &member.label;
    let heading = column.shown();
    if let Some(exported) = books.exports.cell(&column.key, id) {
        // The learning platform has several kinds of excuse, so keep the one that is in the cell.
        let latest = books.offers.latest(&column.key, id);
        if grade == EXCUSED && exported.grade == EXCUSED && latest.is_none_or(|it| it == EXCUSED) {
            return None;
        }
        let is_foreign =
            exported.grade != grade && !books.is_ours(&column.key, id, &exported.grade);
        let is_automatic =
            exported.grade == "0" && books.all_offers().any(|it| it.was_missing(&column.key, id));
        if is_foreign && !is_automatic && target.ruling(&exported.grade).is_none() {
            let text = shown(&exported.text);
            closing.note(format!(
                "{name} has `{text}` in `{heading}`, which is no score, and not {grade}; \
                 --overwrite replaces it"
            ));
            return None;
        }
    }
    if grade != EXCUSED {
        return Some(grade.to_owned());
    }
    if books.other_exports.cell(&column.key, id).is_some_and(|it| it.is_not_assigned(target.lms)) {
        return None;
    }
    if form.excuse.is_none() {
        closing.todo(format!("{name} is excused, and no import can say so"), "enter it by hand");
    }
    form.excuse.map(str::to_owned)
}

fn labels(rows: &[Row<'_>]) -> String {
    some_of(&rows.iter().map(|(member, _)| &member.label).collect::<Vec<_>>())
}
