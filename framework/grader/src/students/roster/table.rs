//! Reads a table as spreadsheets and people save it.

use std::fs::File;
use std::io::{self, Read};
use std::ops::Range;
use std::path::Path;

use csv::ReaderBuilder;

use crate::support::text::{decode, is_binary, letters};

/// The limits of a table. The export of a very large course has a tenth of each.
const MEBIBYTES_MAX: usize = 16;
const ROWS_MAX: usize = 50_000;
const COLUMNS_MAX: usize = 5_000;
/// The possible separators. If several fit equally well, the last one wins.
const SEPARATORS: [char; 4] = ['|', '\t', ';', ','];
/// How many rows are searched for the headings. Titles and notes may come before them.
const HEAD_ROWS_MAX: usize = 20;
/// Common headings, which tell the row of headings from a title above it.
const USUAL_HEADINGS: [&str; 13] = [
    "file",
    "filename",
    "submission",
    "dayslate",
    "studentid",
    "id",
    "name",
    "email",
    "username",
    "identifier",
    "fullname",
    "lastname",
    "sid",
];

pub(super) const DAYS_LATE: &str = "dayslate";
/// The columns that the instructor can add to an export.
pub(super) const ADDED: [&str; 3] = ["file", "team", DAYS_LATE];

const DESCRIBING: [&str; 20] = [
    "student",
    "id",
    "sisuserid",
    "sisloginid",
    "section",
    "identifier",
    "fullname",
    "emailaddress",
    "idnumber",
    "group",
    "lastname",
    "firstname",
    "name",
    "username",
    "studentid",
    "orgdefinedid",
    "sid",
    "email",
    "team",
    DAYS_LATE,
];

#[derive(Clone, Debug)]
pub(crate) struct Table {
    pub(crate) head: Row,
    /// The letters and digits of each heading.
    keys: Vec<String>,
    pub(crate) rows: Vec<Row>,
    pub(crate) has_tabs: bool,
    pub(super) has_byte_order_mark: bool,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Row {
    pub(crate) line: usize,
    pub(crate) cells: Vec<String>,
}

/// A line number, and what is wrong with that line.
pub(crate) struct LineError(pub(crate) usize, pub(crate) String);

impl Row {
    /// Empty if the table has no such column, or the row ends before it.
    pub(crate) fn cell(&self, column: Option<usize>) -> &str {
        column.and_then(|column| self.cells.get(column)).map_or("", |cell| cell.trim())
    }

    /// The ID in this column, without the `#` that Brightspace puts in front or the `.0` that a
    /// spreadsheet may add.
    pub(crate) fn id(&self, column: Option<usize>) -> &str {
        self.cell(column).trim_start_matches('#').trim_end_matches(".0")
    }

    fn filled_count(&self) -> usize {
        self.cells.iter().filter(|cell| !cell.trim().is_empty()).count()
    }

    fn usual_count(&self) -> usize {
        self.cells.iter().filter(|cell| USUAL_HEADINGS.contains(&&*letters(cell))).count()
    }
}

impl Table {
    /// Reads the file of a table, unless it is too large for one.
    pub(crate) fn load(path: &Path) -> io::Result<Vec<u8>> {
        let limit = MEBIBYTES_MAX << 20;
        let mut bytes = Vec::new();
        File::open(path)?.take(limit as u64 + 1).read_to_end(&mut bytes)?;
        if bytes.len() > limit {
            return Err(io::Error::other(format!("a table may have at most {MEBIBYTES_MAX} MiB")));
        }
        Ok(with_byte_order_mark(bytes))
    }

    pub(crate) fn read(bytes: &[u8]) -> Result<Self, LineError> {
        // Some programs for DOS end a file with Ctrl-Z.
        let text = decode(bytes).trim_end_matches('\x1a').replace("\r\n", "\n").replace('\r', "\n");
        // With a line break at the end, an open quote in the last row shows like any other.
        let text = text + "\n";
        if is_binary(&text) {
            return Err(LineError(1, "it is not text; save the spreadsheet as CSV".to_owned()));
        }
        check_size(&text)?;
        let (separator, text) = match declared_separator(&text) {
            Some((separator, rest)) => (separator, rest),
            None => (likeliest_separator(&text), text.as_str()),
        };
        let text = &without_blanks_before_quotes(text, separator);
        let mut rows = rows(text, separator);
        check_quotes(&rows, text)?;
        let Some(at) = head_among(&rows) else {
            return Err(LineError(1, "it is empty".to_owned()));
        };
        let head = rows.remove(at);
        rows.drain(..at);
        // Lists that were copied together repeat their headings.
        rows.retain(|row| row.cells != head.cells);
        let has_byte_order_mark = bytes.starts_with("\u{feff}".as_bytes());
        let keys = head.cells.iter().map(|heading| letters(heading)).collect();
        Ok(Table { head, keys, rows, has_tabs: separator == '\t', has_byte_order_mark })
    }

    /// The column with the first of these headings that the table has. They are given in lower case,
    /// and without blanks and punctuation.
    pub(crate) fn column(&self, headings: &[&str]) -> Option<usize> {
        let find = |wanted: &&str| self.keys.iter().position(|key| key == wanted);
        headings.iter().find_map(find)
    }

    /// The columns with these headings, in the same order.
    pub(crate) fn columns(&self, headings: &[&str]) -> Vec<usize> {
        headings.iter().filter_map(|heading| self.column(&[heading])).collect()
    }

    pub(crate) fn has(&self, heading: &str) -> bool {
        self.column(&[heading]).is_some()
    }

    pub(crate) fn places(&self) -> Range<usize> {
        0..self.head.cells.len()
    }

    pub(crate) fn heading(&self, column: usize) -> &str {
        self.head.cell(Some(column))
    }

    pub(super) fn rename(&mut self, column: usize, heading: &str) {
        heading.clone_into(&mut self.head.cells[column]);
        self.keys[column] = letters(heading);
    }

    pub(crate) fn cells(&self, column: usize) -> impl Iterator<Item = &str> {
        self.rows.iter().map(move |row| row.cell(Some(column)))
    }

    /// Whether the instructor has added this column to an export.
    pub(crate) fn is_added(&self, column: usize) -> bool {
        self.keys.get(column).is_some_and(|key| ADDED.contains(&key.as_str()))
    }

    /// The columns of an export that describe a student.
    pub(crate) fn describing_columns(&self) -> Vec<usize> {
        self.places().filter(|at| DESCRIBING.contains(&self.keys[*at].as_str())).collect()
    }
}

/// Migrates a table in UTF-16 without a byte order mark. The results folders of releases up to 0.9.0
/// can contain one, as the instructor saved it.
fn with_byte_order_mark(mut bytes: Vec<u8>) -> Vec<u8> {
    let is_mostly_zero = |first: usize| {
        let zero_count = bytes.iter().skip(first).step_by(2).filter(|byte| **byte == 0).count();
        bytes.len() < 4 * zero_count
    };
    let mark = match encoding_rs::Encoding::for_bom(&bytes) {
        None if is_mostly_zero(1) => [0xff, 0xfe],
        None if is_mostly_zero(0) => [0xfe, 0xff],
        _ => return bytes,
    };
    bytes.splice(..0, mark);
    bytes
}

/// Refuses a table beyond the limits, without parsing it. A spreadsheet can add any number of empty
/// rows and columns, which do not count.
fn check_size(text: &str) -> Result<(), LineError> {
    let lines = (1..).zip(text.lines().map(|line| line.trim_end_matches(SEPARATORS)));
    for (count, (number, line)) in lines.filter(|(_, line)| !line.is_empty()).enumerate() {
        let is_wide = |separator: &char| line.matches(*separator).nth(COLUMNS_MAX - 1).is_some();
        if count > ROWS_MAX {
            return Err(LineError(number, format!("a table may have at most {ROWS_MAX} rows")));
        } else if line.len() >= COLUMNS_MAX && SEPARATORS.iter().any(is_wide) {
            let why = format!("a table may have at most {COLUMNS_MAX} columns");
            return Err(LineError(number, why));
        }
    }
    Ok(())
}

/// The separator in Excel's first line `sep=,`, and the text from the end of that line.
fn declared_separator(text: &str) -> Option<(char, &str)> {
    let (line, rest) = text.split_at(text.find('\n')?);
    let separator = line.trim_start_matches('"').strip_prefix("sep=")?.chars().next()?;
    separator.is_ascii().then_some((separator, rest))
}

fn likeliest_separator(text: &str) -> char {
    let start = text.lines().take(2 * HEAD_ROWS_MAX).collect::<Vec<_>>().join("\n");
    let merit = |separator: &char| {
        let rows = rows(&start, *separator);
        let usual_count = rows.iter().map(Row::usual_count).max();
        let widths = || rows.iter().map(|row| row.cells.len());
        (usual_count, widths().filter(|width| *width > 1).count(), widths().sum::<usize>())
    };
    SEPARATORS.into_iter().max_by_key(merit).unwrap_or(',')
}

/// Finds the row of headings: the first one that has the most `USUAL_HEADINGS`. Rows with a single
/// cell rank last, because they are titles.
fn head_among(rows: &[Row]) -> Option<usize> {
    let first = &rows[..rows.len().min(HEAD_ROWS_MAX)];
    let merit = |row: &Row| (row.filled_count().min(2), row.usual_count());
    let best = first.iter().map(merit).max()?;
    first.iter().position(|row| merit(row) == best)
}

/// The rows that are not empty.
fn rows(text: &str, separator: char) -> Vec<Row> {
    let mut reader = ReaderBuilder::new();
    reader.delimiter(separator as u8).has_headers(false).flexible(true);
    let mut rows = Vec::new();
    // With text in memory and rows of any length, the reader has no errors.
    for record in reader.from_reader(text.as_bytes()).into_records().flatten() {
        // The position of a record is that of the empty lines above it, so add those lines.
        let (line, byte) = record.position().map_or((1, 0), |it| (it.line(), it.byte()));
        let empty_count = text[byte as usize..].bytes().take_while(|it| *it == b'\n').count();
        let cells = record.iter().map(str::to_owned).collect();
        rows.push(Row { line: line as usize + empty_count, cells });
    }
    rows.retain(|row| row.filled_count() > 0);
    rows
}

/// People type `ann, "Doe, Ann"`, but in CSV a quote only counts at the beginning of a cell.
fn without_blanks_before_quotes(text: &str, separator: char) -> String {
    let mut pieces: Vec<&str> = text.split('"').collect();
    for unquoted in pieces.iter_mut().step_by(2) {
        let trimmed = unquoted.trim_end_matches(' ');
        if trimmed.ends_with([separator, '\n']) {
            *unquoted = trimmed;
        }
    }
    pieces.join("\"")
}

/// Refuses an open quote. The reader accepts any text, and would take the rows after it for a part of
/// its cell.
fn check_quotes(rows: &[Row], text: &str) -> Result<(), LineError> {
    let lines: Vec<&str> = text.split_inclusive('\n').collect();
    for (at, row) in rows.iter().enumerate() {
        let end = rows.get(at + 1).map_or(lines.len(), |next| next.line - 1);
        let source = lines[row.line - 1..end].concat();
        let mut rest = source.as_str();
        let is_suspect = |cell: &&String| cell.contains('\n') || cell.matches('"').count() % 2 == 1;
        for cell in row.cells.iter().filter(is_suspect) {
            // Such a cell is right only if the file has it in quotes.
            let quoted = format!("\"{}\"", cell.replace('"', "\"\""));
            let Some((_, after)) = rest.split_once(&quoted) else {
                return Err(LineError(row.line, "a quote begins here and does not end".to_owned()));
            };
            rest = after;
        }
    }
    Ok(())
}
