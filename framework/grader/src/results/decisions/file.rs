//! Reads the rows of `decisions.csv` as people and spreadsheets save them, and writes them.

use std::collections::{BTreeMap, BTreeSet};

use crate::results::decision::{Decision, Ruling};
use crate::students::intake::shown;
use crate::students::lms::{Lateness, Style};
use crate::students::roster::{self, LineError, Table, encode};
use crate::support::text::{decimal, folded, letters, without_formula};

const HEADINGS: [&str; 9] = [
    "student",
    "points",
    "adjustment",
    "excused",
    "attempt",
    "days_late",
    "dropped",
    "reason",
    "comment",
];
/// Only the table of a term needs this column.
const DEADLINE: &str = "deadline";

/// The spellings of "yes". A spreadsheet saves booleans in its user's language.
const YES: [&str; 13] =
    ["yes", "y", "x", "1", "true", "ex", "ja", "wahr", "waar", "oui", "vrai", "verdadero", "vero"];
const NO: [&str; 11] =
    ["", "no", "n", "0", "false", "nein", "falsch", "onwaar", "non", "faux", "falso"];

#[derive(Clone, Debug, Default)]
pub(super) struct Row {
    pub(super) line: usize,
    /// The student, as the instructor has typed it.
    pub(super) student: String,
    /// The name of that student's results folder, once the row is matched to a student.
    pub(super) owner: Option<String>,
    /// Empty for the folder's own grade.
    pub(super) deadline: String,
    pub(super) decision: Decision,
    /// The cells in any extra columns that the instructor has added, by heading.
    pub(super) others: BTreeMap<String, String>,
    /// Whether an earlier command has accepted this row.
    pub(super) is_applied: bool,
}

impl Row {
    /// Whether the grader added this row for a grade that was entered on the learning platform.
    pub(super) fn is_adopted(&self) -> bool {
        self.decision.has_reason(Decision::ENTERED)
    }

    /// Whether the two rows set the same thing, and neither takes precedence. An adopted grade
    /// overrules a row that an earlier command applied, but not one that the instructor just typed.
    pub(super) fn contradicts(&self, other: &Row) -> bool {
        let overrules = |one: &Row, earlier: &Row| {
            let rest = Decision { grade: None, ..one.decision.clone() };
            one.is_adopted()
                && earlier.is_applied
                && !earlier.is_adopted()
                && !rest.overlaps(&earlier.decision)
        };
        self.decision.overlaps(&other.decision)
            && !overrules(self, other)
            && !overrules(other, self)
    }

    pub(super) fn has_cells_of(&self, other: &Row) -> bool {
        self.student == other.student
            && self.deadline == other.deadline
            && self.decision == other.decision
            && self.others == other.others
    }
}

pub(super) fn read(bytes: &[u8]) -> Result<Vec<Row>, LineError> {
    let table = Table::read(bytes)?;
    let wrong = |why: String| Err(LineError(table.head.line, why));
    if !table.has("student") {
        return wrong(format!("the first row must have headings: {}", HEADINGS.join(",")));
    }
    let mut seen = BTreeSet::new();
    for heading in table.places().map(|at| table.heading(at)).filter(|it| !it.is_empty()) {
        if !seen.insert(letters(heading)) {
            return wrong(format!("there are two columns `{}`", shown(heading)));
        }
    }
    table.rows.iter().map(|it| row(&table, it).map_err(|why| LineError(it.line, why))).collect()
}

fn row(table: &Table, row: &roster::Row) -> Result<Row, String> {
    let cells = Cells { table, row };
    let mut others = BTreeMap::new();
    for at in (0..row.cells.len()).filter(|at| !row.cell(Some(*at)).is_empty()) {
        let heading = table.heading(at);
        let cell = row.cell(Some(at));
        if heading.is_empty() {
            return Err(format!(
                "`{}` has no heading; put quotes around a cell with a comma",
                shown(cell)
            ));
        }
        if !HEADINGS.iter().chain([&DEADLINE]).any(|it| letters(it) == letters(heading)) {
            others.insert(heading.to_owned(), cell.to_owned());
        }
    }
    let days = cells.number("days_late")?;
    if days.is_some_and(|days| days < 0.0) {
        return Err(
            "`days_late` replaces the days of the roster, so it cannot be negative".to_owned()
        );
    }
    let file = cells.text("attempt").split('/').rfind(|name| !name.is_empty());
    let decision = Decision {
        grade: cells.ruling()?,
        attempt: file.map(str::to_owned),
        days_late: days.and_then(|days| Lateness::from_days(days)?.days()),
        is_dropped: cells.is_ticked("dropped")?,
        reason: cells.text("reason").to_owned(),
        comment: cells.text("comment").to_owned(),
    };
    let [student, deadline] = ["student", DEADLINE].map(|it| cells.text(it).to_owned());
    Ok(Row {
        line: row.line,
        student,
        owner: None,
        is_applied: false,
        deadline: deadline.to_uppercase(),
        decision,
        others,
    })
}

struct Cells<'a> {
    table: &'a Table,
    row: &'a roster::Row,
}

impl Cells<'_> {
    /// The text in the column `heading`. A dash counts as empty. A leading apostrophe is removed if
    /// it only stops a spreadsheet from reading the cell as a formula.
    fn text(&self, heading: &str) -> &str {
        match self.row.cell(self.table.column(&[&letters(heading)])) {
            "-" | "–" => "",
            text => text
                .strip_prefix('\'')
                .filter(|it| it.starts_with(['=', '+', '-', '@']))
                .unwrap_or(text),
        }
    }

    fn number(&self, heading: &str) -> Result<Option<f64>, String> {
        let text = self.text(heading);
        match decimal(&text.replace(['−', '–'], "-")) {
            None if !text.is_empty() => {
                Err(format!("`{}` in `{heading}` is not a number", shown(text)))
            }
            number => Ok(number),
        }
    }

    fn is_ticked(&self, heading: &str) -> Result<bool, String> {
        match folded(self.text(heading)).as_str() {
            word if YES.contains(&word) || word == heading => Ok(true),
            word if NO.contains(&word) => Ok(false),
            word => Err(format!("`{}` in `{heading}` is neither yes nor no", shown(word))),
        }
    }

    fn ruling(&self) -> Result<Option<Ruling>, String> {
        if self.text("points").starts_with(['+', '-', '−', '–']) {
            return Err(
                "`points` is the whole grade; a number with a sign belongs in `adjustment`"
                    .to_owned(),
            );
        }
        let adjustment = self.number("adjustment")?.filter(|points| *points != 0.0);
        match (self.number("points")?, adjustment, self.is_ticked("excused")?) {
            (points, None, false) => Ok(points.map(Ruling::Points)),
            (None, Some(points), false) => Ok(Some(Ruling::Adjustment(points))),
            (None, None, true) => Ok(Some(Ruling::Excused)),
            _ => Err("only one of `points`, `adjustment` and `excused` can be filled".to_owned()),
        }
    }
}

pub(super) fn write(rows: &[Row], is_term: bool) -> Vec<u8> {
    let others: BTreeSet<&str> =
        rows.iter().flat_map(|row| row.others.keys()).map(String::as_str).collect();
    let headings: Vec<&str> =
        HEADINGS.into_iter().chain(is_term.then_some(DEADLINE)).chain(others).collect();
    let mut lines = vec![headings.iter().map(|it| without_formula(it)).collect::<Vec<_>>()];
    lines.extend(
        rows.iter().map(|row| headings.iter().map(|it| without_formula(&cell(row, it))).collect()),
    );
    // Without a byte order mark, Excel does not read the file as UTF-8.
    encode(&lines, Style::Csv, !lines.iter().flatten().all(|cell| cell.is_ascii()))
}

fn cell(row: &Row, heading: &str) -> String {
    let Decision { grade, attempt, days_late, is_dropped, reason, comment } = &row.decision;
    match (heading, grade) {
        ("student", _) => row.student.clone(),
        ("points", Some(Ruling::Points(points)))
        | ("adjustment", Some(Ruling::Adjustment(points))) => points.to_string(),
        ("excused", Some(Ruling::Excused)) => "yes".to_owned(),
        ("attempt", _) => attempt.clone().unwrap_or_default(),
        ("days_late", _) => days_late.map(|days| days.to_string()).unwrap_or_default(),
        ("dropped", _) if *is_dropped => "yes".to_owned(),
        ("reason", _) => reason.clone(),
        ("comment", _) => comment.clone(),
        (DEADLINE, _) => row.deadline.clone(),
        _ => row.others.get(heading).cloned().unwrap_or_default(),
    }
}
