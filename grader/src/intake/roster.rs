//! `roster.csv`: what the course knows about each submission, such as the student's ID.

use std::path::{Path, PathBuf};

use csv::{ReaderBuilder, Trim};

use super::listing::{Cell, Entry, ROSTER, name};
use crate::error::{GradeError, Indented};

/// A line of the file: the name of a submission, and the other cells.
struct Row {
    line: usize,
    cells: Vec<String>,
}

pub(crate) fn find(entries: &[Entry]) -> Option<PathBuf> {
    let path = entries.first()?.path.parent()?.join(ROSTER);
    path.is_file().then_some(path)
}

/// Adds to each submission what the file says about it. Returns the names in the file that no
/// submission has.
pub(crate) fn join(path: &Path, entries: &mut [Entry]) -> Result<Vec<String>, GradeError> {
    let wrong = |line: usize, fact: &str| GradeError::Config {
        what: format!("`{}` is not a roster", path.display()),
        facts: Indented(format!("{}:{line}  {fact}", path.display())),
        mend: format!("mend line {line}"),
    };
    let bytes = std::fs::read(path)
        .map_err(|error| GradeError::NotRead { path: path.to_owned(), why: error.to_string() })?;
    let text = String::from_utf8(bytes)
        .map_err(|_| wrong(1, "it is not UTF-8; in Excel, save it as \"CSV UTF-8\""))?;
    let rows = rows(text.trim_start_matches('\u{feff}'));
    let mut rows = rows.map_err(|error| wrong(1, &error.to_string()))?.into_iter();
    let Some(head) = rows.next() else { return Err(wrong(1, "it is empty")) };
    let mut unknown = Vec::new();
    for Row { line, cells } in rows {
        let is_of = |entry: &&mut Entry| {
            // Two files can have the same name without their endings.
            let file = entry.path.with_file_name(&cells[0]);
            file == entry.path || (entry.name == name(&cells[0]) && !file.exists())
        };
        let Some(entry) = entries.iter_mut().find(is_of) else {
            unknown.push(cells[0].clone());
            continue;
        };
        if !entry.roster.is_empty() {
            return Err(wrong(line, &format!("`{}` is in it twice", cells[0])));
        }
        for (column, value) in head.cells.iter().zip(&cells).skip(1) {
            let is_days_late = column.to_lowercase().replace([' ', '_'], "") == "dayslate";
            if is_days_late && !value.is_empty() {
                let days = days(value)
                    .ok_or_else(|| wrong(line, &format!("`{value}` is not a number of days")))?;
                entry.days_late = Some(days);
            }
            entry.roster.push(Cell { column: column.clone(), value: value.clone() });
        }
    }
    Ok(unknown)
}

/// A begun day counts as a whole one.
fn days(text: &str) -> Option<u32> {
    let days: f64 = text.replace(',', ".").parse().ok()?;
    days.is_finite().then_some(days.max(0.0).ceil() as u32)
}

/// The lines of a table as spreadsheets write it: a cell in quotes can contain anything, and where
/// the comma is the decimal point, semicolons separate the cells.
fn rows(text: &str) -> Result<Vec<Row>, csv::Error> {
    let head = text.lines().find(|line| !line.trim().is_empty()).unwrap_or_default();
    let count = |separator: &u8| head.matches(char::from(*separator)).count();
    let separator = [b'\t', b';', b','].into_iter().max_by_key(count).unwrap_or(b',');
    let text = without_blanks_before_quotes(text);
    let mut reader = ReaderBuilder::new();
    reader.delimiter(separator).has_headers(false).flexible(true).trim(Trim::All);

    let mut rows = Vec::new();
    for record in reader.from_reader(text.as_bytes()).records() {
        let record = record?;
        if record.iter().all(str::is_empty) {
            continue;
        }
        // The position of a record is in front of the empty lines above it.
        let start = record.position().map_or(0, |position| position.byte() as usize);
        let rest = text[start..].trim_start_matches(['\r', '\n']);
        let line = text[..text.len() - rest.len()].matches('\n').count() + 1;
        rows.push(Row { line, cells: record.iter().map(str::to_owned).collect() });
    }
    Ok(rows)
}

/// People write `ann, "Doe, Ann"`. In CSV, a quote only counts at the very beginning of a cell.
fn without_blanks_before_quotes(text: &str) -> String {
    let mut pieces: Vec<&str> = text.split('"').collect();
    for outside in pieces.iter_mut().step_by(2) {
        let trimmed = outside.trim_end_matches(' ');
        if trimmed.ends_with([',', ';', '\t', '\n']) {
            *outside = trimmed;
        }
    }
    pieces.join("\"")
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The submissions `ann` and `bob`, with what this roster says about them.
    fn joined(roster: &str) -> Result<(Vec<Entry>, Vec<String>), GradeError> {
        let folder = tempfile::tempdir().expect("a folder");
        let path = folder.path().join(ROSTER);
        std::fs::write(&path, roster).expect("a file");
        let entry = |name: &str, file: &str| Entry {
            name: name.to_owned(),
            path: folder.path().join(file),
            ..Entry::default()
        };
        let mut entries = vec![entry("ann", "ann"), entry("bob_b", "bob b.tar.gz")];
        let unknown = join(&path, &mut entries)?;
        Ok((entries, unknown))
    }

    #[test]
    fn a_spreadsheet_is_read_whatever_its_separator_is() {
        for roster in [
            "file,id,Days late\nbob b.tar.gz,7,\n\nann,\"1,\n\"\"2\"\"\",1.2\ncleo,,\n",
            "file, id, Days late\nbob b.tar.gz, 7\nann, \"1,\n\"\"2\"\"\" , 1.2\ncleo\n",
            "\u{feff}file;id;Days late\r\nbob b.tar.gz;7;\r\nann;\"1,\n\"\"2\"\"\";1,2\r\ncleo;;\r\n",
        ] {
            let (entries, unknown) = joined(roster).expect("a roster");
            assert_eq!(unknown, ["cleo"]);
            let (ann, bob) = (&entries[0], &entries[1]);
            assert_eq!((ann.days_late, bob.days_late), (Some(2), None));
            assert_eq!(
                ann.roster[0],
                Cell { column: "id".to_owned(), value: "1,\n\"2\"".to_owned() }
            );
            assert_eq!(bob.roster[0].value, "7");
        }
    }

    #[test]
    fn files_that_differ_only_in_their_endings_get_their_own_rows() {
        let folder = tempfile::tempdir().expect("a folder");
        let roster = "file,days_late\nann.zip,2\nann.tar,1\n";
        for (name, text) in [("ann.tar", ""), ("ann.zip", ""), (ROSTER, roster)] {
            std::fs::write(folder.path().join(name), text).expect("a file");
        }
        let mut entries = crate::intake::list(folder.path(), |_| false).expect("a list");
        join(&folder.path().join(ROSTER), &mut entries).expect("a roster");
        assert_eq!((entries[0].days_late, entries[1].days_late), (Some(1), Some(2)));
    }

    #[test]
    fn a_line_that_makes_no_sense_is_named() {
        for (roster, fact) in [
            ("", "roster.csv:1  it is empty"),
            ("name,days_late\nann,two\n", "roster.csv:2  `two` is not a number of days"),
            ("name,id\r\n\r\nann,1\r\nann,3\r\n", "roster.csv:4  `ann` is in it twice"),
            ("name,id\nann,1\n\nbob b,2\nann,3\n", "roster.csv:5  `ann` is in it twice"),
        ] {
            let said = joined(roster).expect_err("no roster").to_string();
            assert!(said.contains(fact), "{said}");
        }
    }
}
