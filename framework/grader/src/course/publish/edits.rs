//! Finds manual edits in the tables that the grader writes, because the next command overwrites
//! them.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use crate::error::GradeError;
use crate::reports::csv;
use crate::results::Report;
use crate::results::ledger::{DECISIONS, OFFERS, Offers, Transaction, WRITTEN};
use crate::students::intake::shown;
use crate::students::roster::{Roster, Row, Table, plain_id};
use crate::support::files::names_in;
use crate::support::print::some_of;
use crate::support::text::plain_number;

const SCORES: &str = "scores.csv";
const TABLES: [&str; 7] = [
    SCORES,
    "gradebook.csv",
    "gradebook.xls",
    "gradebook-changes.csv",
    "gradebook-changes.xls",
    "gradebook-latest.csv",
    "gradebook-latest.xls",
];

/// Keeps a copy of each new table, for the next comparison.
pub(super) fn keep_tables(ledger: &mut Transaction) -> Result<(), GradeError> {
    let copies = ledger.replace(WRITTEN)?;
    TABLES.iter().try_for_each(|name| ledger.copy(&ledger.path(name), &copies.join(name)))
}

/// Returns the name of each file that looks like `decisions.csv`, but has no effect. A spreadsheet
/// may have saved it in another format, or a shared drive may have kept a conflicting copy.
pub(super) fn stray_decisions(folder: &Path) -> Vec<String> {
    let is_stray = |name: &String| {
        name != DECISIONS && name.starts_with("decisions") && folder.join(name).is_file()
    };
    names_in(folder).into_iter().filter(is_stray).map(|name| shown(&name)).collect()
}

/// Returns a message for each table in `folder` that was edited by hand. `reports` are its results.
pub(crate) fn edits_in(folder: &Path, reports: &[Report]) -> Vec<String> {
    let sentence = |name: &&str| {
        let path = folder.join(name);
        let bytes = fs::read(&path).ok()?;
        let rows = match fs::read(folder.join(WRITTEN).join(name)) {
            Ok(written) if written == bytes => return None,
            Ok(written) => edited_rows(&bytes, &written, &[]),
            // Releases before 0.7.0 kept no copies, so only the points can be compared.
            Err(_) if *name == SCORES => edited_rows(
                &bytes,
                csv::table(reports).as_bytes(),
                &["submission", "total", "final"],
            ),
            Err(_) => Some(rows_never_offered(folder, &path)?),
        };
        let place = match rows {
            Some(rows) if rows.is_empty() => return None,
            Some(rows) => {
                format!(", in the rows of {}", some_of(&rows.into_iter().collect::<Vec<_>>()))
            }
            None => String::new(),
        };
        Some(format!("`{}` differs from what the grader writes{place}", path.display()))
    };
    TABLES.iter().filter_map(sentence).collect()
}

/// The first cell of each row that differs, in all columns or in those with these `headings`. A
/// spreadsheet may sort the rows, and write numbers in its own way. `None` if the table cannot be read.
fn edited_rows(edited: &[u8], written: &[u8], headings: &[&str]) -> Option<BTreeSet<String>> {
    let edited = Table::read(edited).ok()?;
    let written = Table::read(written).ok()?;
    let values = |table: &Table, row: &Row| -> BTreeSet<(String, String)> {
        let places = (0..row.cells.len()).filter(|at| !row.cell(Some(*at)).is_empty());
        let places =
            places.filter(|at| headings.is_empty() || headings.contains(&table.heading(*at)));
        places
            .map(|at| (table.heading(at).to_owned(), plain_number(&plain_id(row.cell(Some(at))))))
            .collect()
    };
    let mut names = BTreeSet::new();
    for (one, other) in [(&edited, &written), (&written, &edited)] {
        let known: BTreeSet<_> = other.rows.iter().map(|row| values(other, row)).collect();
        let different = one.rows.iter().filter(|row| !known.contains(&values(one, row)));
        names.extend(different.map(|row| format!("`{}`", shown(row.cell(Some(0))))));
    }
    Some(names)
}

fn rows_never_offered(folder: &Path, gradebook: &Path) -> Option<BTreeSet<String>> {
    let table = Roster::read(gradebook).ok()?;
    let offers = Offers::read(&folder.join(OFFERS)).ok()?;
    let [column] = table.layout.grades.as_slice() else { return None };
    let edited = table.members.iter().filter_map(|member| {
        let offered = offers.latest(&column.key, member.id.as_ref()?)?;
        (*offered != plain_number(table.cell(member, &column.key)?))
            .then(|| format!("`{}`", member.label))
    });
    Some(edited.collect())
}
