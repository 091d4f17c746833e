//! Writes the file that a learning platform imports. It has only the columns that identify a student
//! and those with our points, because an import sets every cell that the file has.

use csv::{QuoteStyle, Terminator, WriterBuilder};

use super::file::Roster;
use super::member::Member;
use super::table::Row;
use crate::students::lms::{GradeColumn, ImportForm, Style};
use crate::support::text::without_formula;

impl Roster {
    /// Returns the file name extension and the content of the import file. Each student has a cell
    /// for each of `columns`.
    pub(crate) fn import_file(
        &self,
        form: &ImportForm,
        columns: &[&GradeColumn],
        students: &[(&Member, Vec<String>)],
    ) -> (&'static str, Vec<u8>) {
        let line = |row: &Row, own: Vec<String>, end: Option<&str>| {
            // The learning platform finds the student by the ID, so that must stay as it is.
            let cell = |at: &usize| match row.cell(Some(*at)) {
                id if Some(*at) == self.layout.sender && !id.starts_with('=') => id.to_owned(),
                id if self.layout.ids.contains(at) && is_login(id) => id.to_owned(),
                "-" => "-".to_owned(),
                text => without_formula(text),
            };
            let mut cells: Vec<String> = form.before.iter().map(cell).chain(own).collect();
            cells.extend(form.after.iter().map(cell).chain(end.map(str::to_owned)));
            cells
        };
        let (end_heading, end) = form.line_end.unzip();
        let headings = columns.iter().map(|column| column.heading.clone()).collect();
        let mut lines = vec![line(&self.table.head, headings, end_heading)];
        if let Some(title) = form.maxima_row {
            let text = |column: &&GradeColumn| {
                column.points_max.map_or(String::new(), |points| format!("{points:.2}"))
            };
            let mut maxima = line(&Row::default(), columns.iter().map(text).collect(), end);
            title.clone_into(&mut maxima[0]);
            lines.push(maxima);
        }
        for (member, points) in students {
            lines.push(line(&self.table.rows[member.row], points.clone(), end));
        }
        let ending = if form.style == Style::Xls { "xls" } else { "csv" };
        (ending, encode(&lines, form.style, self.table.has_byte_order_mark))
    }
}

/// Whether `text` has only the symbols of a login, with which no formula can do harm.
fn is_login(text: &str) -> bool {
    text.chars().all(|symbol| symbol.is_alphanumeric() || "+-._@".contains(symbol))
}

/// Encodes a table in `style`. All `lines` must have the same number of cells.
pub(crate) fn encode(lines: &[Vec<String>], style: Style, has_byte_order_mark: bool) -> Vec<u8> {
    let mut builder = WriterBuilder::new();
    builder.terminator(Terminator::CRLF);
    match style {
        Style::Csv => &mut builder,
        Style::QuotedCsv => builder.quote_style(QuoteStyle::Always),
        Style::Xls => builder.delimiter(b'\t').quote_style(QuoteStyle::Always),
    };
    let mut writer = builder.from_writer(Vec::new());
    for line in lines {
        writer.write_record(line).expect("all lines have the columns of the first one");
    }
    let bytes = writer.into_inner().expect("a vector takes all bytes");
    let mark = if style == Style::Xls || has_byte_order_mark { "\u{feff}" } else { "" };
    let text = format!("{mark}{}", String::from_utf8_lossy(&bytes));
    match style {
        Style::Xls => text.encode_utf16().flat_map(u16::to_le_bytes).collect(),
        Style::Csv | Style::QuotedCsv => text.into_bytes(),
    }
}
