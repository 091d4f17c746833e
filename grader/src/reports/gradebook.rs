//! Writes the gradebook files that a learning platform imports. They never replace a grade that
//! somebody else has entered.
//!
//! An *export* is a table downloaded from the platform. An *offer* is a grade that the grader has
//! written to one of these files.

use std::collections::{BTreeMap, BTreeSet};

use super::caveats::caveats;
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

/// The names of the file with all students, and of the file with only the students whose points
/// have changed since the first gradebook.
const ALL: &str = "gradebook";
const CHANGES: &str = "gradebook-changes";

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
    /// The students whom the command names. Their corrections are written again, unless an export
    /// has shown them.
    pub(crate) named: &'a BTreeSet<String>,
}

/// The cells that an import may set in one column, by the students' IDs.
#[derive(Default)]
struct Filled {
    cells: BTreeMap<String, String>,
    corrected: BTreeSet<String>,
}

/// Removes the gradebook files, so that an old one is not mistaken for that of the new results.
pub(crate) fn remove(ledger: &mut Transaction) -> Result<(), GradeError> {
    let names = [ALL, CHANGES].map(|name| ["csv", "xls"].map(|ending| format!("{name}.{ending}")));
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
    let column = roster.column_for(parts)?;
    let points = final_points(reports);
    let zeroed = reports.iter().filter(|it| can_get_automatic_zero(roster.lms, it));
    let zeroed: BTreeSet<&str> = zeroed.filter_map(|it| Some(it.id()?.as_str())).collect();
    let of_others = |member: &Member| {
        let Entered::Grade(grade) = roster.entered(member, &column.key) else { return None };
        let id = member.id.as_deref().unwrap_or_default();
        let grade = plain_number(&grade);
        // A learning platform may give 0 for a missing submission.
        let is_ours = points.get(id).map_or("0", String::as_str) == grade
            || (grade == "0" && zeroed.contains(id))
            || offers.has(&column.key, id, &grade);
        (!is_ours).then(|| format!("{} {}", member.label, shown(&grade)))
    };
    let others: Vec<String> = roster.members.iter().filter_map(of_others).collect();
    if others.is_empty() || !roster.layout.is_of_course {
        return Ok(column);
    }
    Err(format!("the column `{}` has other grades: {}", shown(&column.title), some_of(&others)))
}

fn id_of(member: &Member) -> &str {
    member.id.as_deref().unwrap_or_default()
}

impl Gradebook<'_> {
    /// Stages the gradebook files, and records their offers. Returns the lines to print after the
    /// commit.
    pub(crate) fn write(
        &self,
        ledger: &mut Transaction,
        books: &mut Books,
    ) -> Result<Vec<String>, GradeError> {
        let Some(form) = &self.roster.layout.import else { return Ok(Vec::new()) };
        let mut lines = Vec::new();
        let filled: Vec<Filled> =
            self.sheets.iter().map(|it| self.fill(it, form, books, &mut lines)).collect();
        let all = self.rows(&filled, books, &mut lines);
        // A command without corrections keeps the previous ones, which may not be imported yet.
        let corrected: BTreeSet<String> = filled.into_iter().flat_map(|it| it.corrected).collect();
        let is_correction = !corrected.is_empty();
        if is_correction {
            books.offers.corrected = corrected;
        }

        let columns: Vec<&GradeColumn> =
            self.sheets.iter().map(|sheet| sheet.target.column).collect();
        let is_open = |member: &Member| {
            columns.iter().any(|it| books.offers.is_correction(&it.key, id_of(member)))
        };
        let open = all.iter().filter(|(member, _)| is_open(member)).cloned();
        let (changed, earlier): (Vec<_>, Vec<_>) =
            open.partition(|(member, _)| books.offers.corrected.contains(id_of(member)));
        let mut write = |name: &str, rows: &[Row<'_>]| {
            let (ending, bytes) = self.roster.import_file(form, &columns, rows);
            let name = format!("{name}.{ending}");
            ledger.write(&name, &bytes).map(|()| ledger.folder().join(name).display().to_string())
        };
        let path = write(ALL, &all)?;
        // For a term, the gradebook of a deadline may have been imported and edited since.
        let mut earlier_offers = books.other_offers.iter().chain([&books.earlier_offers]);
        let is_first =
            !earlier_offers.any(|offers| columns.iter().any(|it| offers.has_column(&it.key)));
        if is_first || books.is_export_new {
            let headings: Vec<String> =
                columns.iter().map(|it| format!("`{}`", it.shown())).collect();
            let count = counted(all.len(), "student");
            lines
                .push(format!("import  {path}: {count}, in the column {}", headings.join(" and ")));
        } else {
            lines.push(format!("note    {path} has the whole class, and is the file for a first import. It overwrites grades edited on the learning platform; if there are any, name a new export with --roster first"));
        }
        if !changed.is_empty() {
            let path = write(CHANGES, &changed)?;
            if is_correction {
                lines.push(format!(
                    "import  {path}: only the corrections, for {}",
                    labels(&changed)
                ));
                lines.extend(form.advice.map(|advice| format!("note    {advice}")));
            }
        }
        if is_correction && !earlier.is_empty() {
            lines.push(format!(
                "note    it lacks the earlier corrections for {}; if you have not imported them, \
                 grade the class with a new export",
                labels(&earlier)
            ));
        }
        Ok(lines)
    }

    /// The rows of the gradebook. Importing an empty cell would erase a grade. So a student without
    /// any points gets no row, and a cell without points repeats the value in the export.
    fn rows(&self, filled: &[Filled], books: &Books, lines: &mut Vec<String>) -> Vec<Row<'_>> {
        let mut rows = Vec::new();
        let mut with_gaps = Vec::new();
        for member in &self.roster.members {
            let id = id_of(member);
            match filled.iter().filter(|it| it.cells.contains_key(id)).count() {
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
                filled
                    .cells
                    .get(id)
                    .cloned()
                    .unwrap_or_else(|| without_formula(&plain_number(exported)))
            };
            rows.push((member, self.sheets.iter().zip(filled).map(cell).collect()));
        }
        if !with_gaps.is_empty() {
            lines.push(format!(
                "note    the cells without points of {} repeat the export; name a current one with \
                 --roster, or import the gradebook of each deadline",
                some_of(&with_gaps)
            ));
        }
        rows
    }

    /// Computes the cells of one column, records them as offers, and adds notes to `lines`.
    fn fill(
        &self,
        sheet: &Sheet<'_>,
        form: &ImportForm,
        books: &mut Books,
        lines: &mut Vec<String>,
    ) -> Filled {
        let key = sheet.target.column.key.as_str();
        let heading = sheet.target.column.shown();
        let reports: BTreeMap<&str, &Report> =
            sheet.reports.iter().filter_map(|it| Some((it.id()?.as_str(), it))).collect();
        let mut filled = Filled::default();
        let mut left = Vec::new();
        for member in &self.roster.members {
            let id = id_of(member);
            let name = &member.label;
            let Some((report, grade)) =
                reports.get(id).and_then(|it| Some((it, sheet.target.grade(it)?)))
            else {
                if reports.get(id).is_some_and(|it| it.status.is_absent()) {
                    books.offers.add_missing(key, id);
                }
                match books.offers.latest(key, id) {
                    _ if reports.get(id).is_some_and(|it| it.decision.is_dropped) => {}
                    Some(earlier) => lines.push(format!(
                        "note    {name} had {earlier} in an earlier gradebook, and has no points now; \
                         if you have imported it, clear that cell by hand"
                    )),
                    None => left.push(name),
                }
                continue;
            };
            if self.roster.entered(member, key) == Entered::NotAssigned {
                continue;
            }
            let Some(cell) = cell(member, &grade, sheet.target, form, books, lines) else {
                continue;
            };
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
            filled.cells.insert(id.to_owned(), cell);
            if !is_changed && !self.named.contains(&report.submission) {
                continue;
            }
            if books.offers.is_correction(key, id) {
                filled.corrected.insert(id.to_owned());
            }
            if let Some(exported) = exported.filter(|exported| *exported != grade) {
                lines.push(format!(
                    "note    the import changes `{heading}` of {name} from {} to {grade}",
                    shown(&exported)
                ));
            }
        }
        let mut notes = Vec::new();
        if !left.is_empty() {
            notes.push(format!(
                "gets no grade, not even 0, for {}; scores.csv says why",
                some_of(&left)
            ));
        }
        notes.extend(self.unlisted(sheet).into_iter().chain(caveats(sheet.target, &sheet.reports)));
        lines.extend(notes.iter().map(|note| format!("note    `{heading}` {note}")));
        filled
    }

    fn unlisted(&self, sheet: &Sheet<'_>) -> Option<String> {
        let listed: BTreeSet<&String> = self.roster.members.iter().flat_map(|it| &it.id).collect();
        let is_unlisted =
            |it: &&Report| it.grade().is_some() && it.id().is_none_or(|id| !listed.contains(id));
        let names: Vec<&String> =
            sheet.reports.iter().filter(is_unlisted).map(|it| &it.submission).collect();
        (!names.is_empty()).then(|| {
            format!("lacks the points of {}: the export has no row for them", some_of(&names))
        })
    }
}

/// The text that gives a student this grade. `None` if the import must leave the cell alone.
fn cell(
    member: &Member,
    grade: &str,
    target: Target<'_>,
    form: &ImportForm,
    books: &Books,
    lines: &mut Vec<String>,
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
            lines.push(format!(
                "stays   {name} has `{text}` in `{heading}`, which is no score, and not {grade}; \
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
        lines.push(format!("note    {name} is excused; no import can say so, so enter it by hand"));
    }
    form.excuse.map(str::to_owned)
}

fn labels(rows: &[Row<'_>]) -> String {
    some_of(&rows.iter().map(|(member, _)| &member.label).collect::<Vec<_>>())
}
