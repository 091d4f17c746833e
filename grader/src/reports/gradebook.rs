//! Writes the files that a learning platform imports. They never replace a grade that somebody else
//! has entered.

use std::collections::{BTreeMap, BTreeSet};

use super::{counted, number, part_names};
use crate::error::GradeError;
use crate::results::Report;
use crate::results::ledger::{OFFERS, OVERWRITTEN, Offers, Transaction};
use crate::students::intake::shown;
use crate::students::lms::{Entered, GradeColumn};
use crate::students::roster::{Member, Roster, parts_in};
use crate::support::print::some_of;
use crate::support::text::{decimal, without_formula};

/// The file with all students, and the one with those whose points have changed since the first one.
const ALL: &str = "gradebook";
const CHANGES: &str = "gradebook-changes";

/// The points for one column.
pub(crate) struct Sheet<'a> {
    pub(crate) column: &'a GradeColumn,
    pub(crate) reports: &'a [Report],
}

pub(crate) struct Gradebook<'a> {
    /// The export whose rows the files have.
    pub(crate) roster: &'a Roster,
    /// Whether this command has brought it, so that it shows the learning platform as it is now.
    pub(crate) is_roster_new: bool,
    /// Further exports of the course. Any of them may be the latest.
    pub(crate) other_exports: Vec<&'a Roster>,
    pub(crate) sheets: Vec<Sheet<'a>>,
    /// The points in the gradebooks of other folders.
    pub(crate) other_offers: Vec<Offers>,
    pub(crate) overwrites: bool,
}

/// An old gradebook must not pass for that of new results.
pub(crate) fn remove(ledger: &mut Transaction) -> Result<(), GradeError> {
    let names = [ALL, CHANGES].map(|name| ["csv", "xls"].map(|ending| format!("{name}.{ending}")));
    names.iter().flatten().try_for_each(|name| ledger.remove(name))
}

/// The final points, by the students' IDs.
pub(crate) fn final_points(reports: &[Report]) -> BTreeMap<&str, String> {
    let graded = reports.iter().filter(|report| !report.decision.is_excused());
    graded.filter_map(|it| Some((it.id()?.as_str(), it.grade()?))).collect()
}

/// A grade in the form in which the grader writes points.
fn plain(grade: &str) -> String {
    decimal(grade).map_or_else(|| grade.to_owned(), number)
}

/// The column with the heading that the folder remembers, or else a guess. An error says why there is
/// none.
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
    let of_others = |member: &Member| {
        let Entered::Grade(grade) = roster.entered(member, &column.key) else { return None };
        let (id, grade) = (member.id.as_deref().unwrap_or_default(), plain(&grade));
        let is_ours = points.get(id) == Some(&grade) || offers.has(&column.key, id, &grade);
        (!is_ours).then(|| format!("{} {}", member.label, shown(&grade)))
    };
    let others: Vec<String> = roster.members.iter().filter_map(of_others).collect();
    if others.is_empty() || !roster.layout.is_of_course {
        return Ok(column);
    }
    Err(format!("the column `{}` has other grades: {}", shown(&column.title), some_of(&others)))
}

/// The records of a folder, and the lines for the instructor.
struct Books {
    offers: Offers,
    overwritten: Offers,
    lines: Vec<String>,
}

impl Gradebook<'_> {
    /// Returns the lines to print after the commit.
    pub(crate) fn write(&self, ledger: &mut Transaction) -> Result<Vec<String>, GradeError> {
        let Some(form) = &self.roster.layout.import else { return Ok(Vec::new()) };
        let mut books = Books {
            offers: Offers::read(&ledger.path(OFFERS))?,
            overwritten: Offers::read(&ledger.path(OVERWRITTEN))?,
            lines: Vec::new(),
        };
        let filled: Vec<_> = self.sheets.iter().map(|sheet| self.fill(sheet, &mut books)).collect();
        ledger.write(OFFERS, &books.offers.bytes())?;
        if self.overwrites {
            ledger.write(OVERWRITTEN, &books.overwritten.bytes())?;
        }

        let columns: Vec<&GradeColumn> = self.sheets.iter().map(|sheet| sheet.column).collect();
        let (mut all, mut changed, mut with_gaps) = (Vec::new(), Vec::new(), Vec::new());
        for member in &self.roster.members {
            let id = member.id.as_deref().unwrap_or_default();
            let cells =
                || columns.iter().zip(&filled).map(|(column, points)| (column, points.get(id)));
            if cells().all(|(_, points)| points.is_none()) {
                continue; // an empty cell would erase a grade
            }
            if cells().any(|(_, points)| points.is_none()) {
                with_gaps.push(&member.label);
            }
            let text = |(column, points): (&&GradeColumn, Option<&String>)| {
                points.cloned().unwrap_or_else(|| self.exported(member, column, &books))
            };
            let row = (member, cells().map(text).collect::<Vec<_>>());
            if cells()
                .any(|(it, points)| points.is_some() && books.offers.is_correction(&it.key, id))
            {
                changed.push(row.clone());
            }
            all.push(row);
        }
        let mut lines = books.lines;
        if !with_gaps.is_empty() {
            lines.push(format!(
                "note    the cells without points of {} repeat the export; name a current one with \
                 --roster, or import the gradebook of each deadline",
                some_of(&with_gaps)
            ));
        }
        let mut write = |name: &str, rows: &[(&Member, Vec<String>)]| {
            let (ending, bytes) = self.roster.import_file(form, &columns, rows);
            let name = format!("{name}.{ending}");
            ledger.write(&name, &bytes).map(|()| ledger.folder().join(name))
        };
        let headings: Vec<String> = columns.iter().map(|it| format!("`{}`", it.shown())).collect();
        let (path, count) = (write(ALL, &all)?, counted(all.len(), "student"));
        lines.push(format!(
            "import  {}: {count}, in the column {}",
            path.display(),
            headings.join(" and ")
        ));
        if !changed.is_empty() {
            let names: Vec<&String> = changed.iter().map(|(member, _)| &member.label).collect();
            let path = write(CHANGES, &changed)?;
            lines.push(format!(
                "import  {}: only the corrections, for {}",
                path.display(),
                some_of(&names)
            ));
            lines.extend(form.advice.map(|advice| format!("note    {advice}")));
        }
        Ok(lines)
    }

    /// The student's row in each export, that of `roster` first.
    fn rows<'a>(&'a self, member: &'a Member) -> impl Iterator<Item = (&'a Roster, &'a Member)> {
        let row_in = move |export: &&'a Roster| {
            Some((*export, export.members.iter().find(|other| other.id == member.id)?))
        };
        [(self.roster, member)].into_iter().chain(self.other_exports.iter().filter_map(row_in))
    }

    /// The cell of an export, if somebody else has entered it. An excuse always counts as that.
    fn by_hand(&self, member: &Member, key: &str, books: &Books) -> Option<(Entered, String)> {
        let id = member.id.as_deref()?;
        let is_ours = |grade: &str| {
            let mut all = [&books.offers, &books.overwritten].into_iter().chain(&self.other_offers);
            all.any(|offers| offers.has(key, id, grade))
        };
        self.rows(member).find_map(|(export, row)| match export.entered(row, key) {
            Entered::Nothing => None,
            Entered::Grade(grade) if is_ours(&plain(&grade)) => None,
            other => Some((other, export.cell(row, key)?.to_owned())),
        })
    }

    /// The text for a cell that the import must leave as it is.
    fn exported(&self, member: &Member, column: &GradeColumn, books: &Books) -> String {
        let by_hand = self.by_hand(member, &column.key, books).map(|(_, cell)| cell);
        let mut cells = self.rows(member).filter_map(|(export, row)| export.cell(row, &column.key));
        let cell = by_hand.or(cells.find(|cell| !cell.is_empty()).map(str::to_owned));
        without_formula(&plain(&cell.unwrap_or_default()))
    }

    /// The points that an import may set in one column, by the students' IDs.
    fn fill(&self, sheet: &Sheet<'_>, books: &mut Books) -> BTreeMap<String, String> {
        let (key, heading) = (sheet.column.key.as_str(), sheet.column.shown());
        let is_first = !books.offers.has_column(key);
        let final_points = final_points(sheet.reports);
        let (mut filled, mut left, mut has_grades_by_hand) = (BTreeMap::new(), Vec::new(), false);
        for member in &self.roster.members {
            let (id, name) = (member.id.as_deref().unwrap_or_default(), &member.label);
            let now = match self.roster.entered(member, key) {
                Entered::Grade(grade) => Some(plain(&grade)),
                Entered::Nothing | Entered::Excused => None,
            };
            let Some(points) = final_points.get(id) else {
                match books.offers.latest(key, id) {
                    Some(earlier) => books.lines.push(format!(
                        "note    {name} had {earlier} in an earlier gradebook, and has no points now; \
                         if you have imported it, clear that cell by hand"
                    )),
                    None => left.push(name),
                }
                continue;
            };
            match self.by_hand(member, key, books) {
                Some((Entered::Grade(grade), _)) if plain(&grade) == *points => {}
                Some((Entered::Grade(grade), _)) if self.overwrites => {
                    books.overwritten.add(key, id, &plain(&grade), true);
                }
                Some((entered, cell)) => {
                    has_grades_by_hand |= entered != Entered::Excused;
                    let why =
                        if entered == Entered::Excused { "excused" } else { "entered by hand" };
                    let cell = shown(&cell);
                    books.lines.push(format!(
                        "stays   {name} has `{cell}` in `{heading}` ({why}), and not {points}"
                    ));
                    continue;
                }
                None => {}
            }
            books.offers.add(key, id, points, is_first);
            if let Some(now) = &now {
                if self.is_roster_new {
                    books.offers.confirm(key, id, now);
                }
                if now != points {
                    books.lines.push(format!(
                        "note    the import changes `{heading}` of {name} from {} to {points}",
                        shown(now)
                    ));
                }
            }
            filled.insert(id.to_owned(), points.clone());
        }
        if has_grades_by_hand {
            books.lines.push(
                "        --overwrite replaces the grades that were entered by hand".to_owned(),
            );
        }
        if !left.is_empty() {
            let names = some_of(&left);
            books.lines.push(format!(
                "note    `{heading}` gets no points for {names}; scores.csv says why"
            ));
        }
        let listed: BTreeSet<&String> = self.roster.members.iter().flat_map(|it| &it.id).collect();
        let is_unlisted =
            |it: &&Report| it.is_final() && it.id().is_none_or(|id| !listed.contains(id));
        let unlisted: Vec<&String> =
            sheet.reports.iter().filter(is_unlisted).map(|it| &it.submission).collect();
        if !unlisted.is_empty() {
            let names = some_of(&unlisted);
            books.lines.push(format!(
                "note    `{heading}` lacks the points of {names}: the export has no row for them"
            ));
        }
        let caveats = self.caveats(sheet).into_iter();
        books.lines.extend(caveats.map(|caveat| format!("note    `{heading}` {caveat}")));
        filled
    }

    /// The signs that the column is not the right one for these points.
    fn caveats(&self, Sheet { column, reports }: &Sheet<'_>) -> Vec<String> {
        let mut caveats: Vec<String> = column.caveat.iter().map(|it| (*it).to_owned()).collect();
        let mut maxima = reports.iter().filter(|it| it.is_final()).map(|it| it.score.points_max);
        if let Some(theirs) = column.points_max
            && let Some(ours) = maxima.find(|ours| f64::from(*ours) != theirs)
        {
            caveats.push(format!("is out of {theirs}, and the grading out of {ours} points"));
        }
        let parts = part_names(*reports);
        let named = parts_in(column);
        if !named.is_empty() && !named.iter().any(|part| parts.contains(part.as_str())) {
            let parts = Vec::from_iter(parts).join(" ");
            caveats.push(format!("names another part than {parts}; --column names another column"));
        }
        caveats
    }
}
