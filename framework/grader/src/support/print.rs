//! Prints to stdout and stderr. std's macros panic when the reader has closed the pipe, as in
//! `./grade.sh 2>&1 | head`; the reader may do that, and it does not end the grading.

use std::fmt::Display;
use std::io::{Write, stderr, stdout};

use console::{Alignment, measure_text_width, pad_str};

/// Like `println!`.
macro_rules! say {
    ($($text:tt)*) => { $crate::support::print::out(format_args!("{}\n", format_args!($($text)*))) };
}
/// Like `eprintln!`.
macro_rules! remark {
    ($($text:tt)*) => { $crate::support::print::err(format_args!("{}\n", format_args!($($text)*))) };
}
pub(crate) use {remark, say};

/// Prints to stdout, and flushes it.
pub(crate) fn out(text: impl Display) {
    let mut stdout = stdout().lock();
    let _ = write!(stdout, "{text}").and_then(|()| stdout.flush());
}

/// The columns and lines of the terminal, or 80 and 50 if stdout is not a terminal.
pub(crate) fn size() -> (usize, usize) {
    if let Ok(size) = rustix::termios::tcgetwinsize(stdout())
        && size.ws_col > 0
    {
        return (size.ws_col.into(), size.ws_row.into());
    }
    (80, 50)
}

pub(crate) fn err(text: impl Display) {
    let _ = write!(stderr().lock(), "{text}");
}

/// Formats rows as columns: the first `left_count` are aligned on the left, the others on the
/// right.
pub(crate) fn table(rows: &[Vec<String>], left_count: usize) -> String {
    let width = |column: usize| {
        let cells = rows.iter().filter_map(|row| row.get(column));
        cells.map(|cell| measure_text_width(cell)).max().unwrap_or(0)
    };
    let widths: Vec<usize> = (0..rows.iter().map(Vec::len).max().unwrap_or(0)).map(width).collect();
    let mut text = String::new();
    for row in rows {
        let mut line = " ".to_owned();
        for (column, cell) in row.iter().enumerate() {
            let alignment = if column < left_count { Alignment::Left } else { Alignment::Right };
            line.push_str(&format!(" {} ", pad_str(cell, widths[column], alignment, None)));
        }
        text.push_str(line.trim_end());
        text.push('\n');
    }
    text
}

/// Joins the first few names, and appends the number of the others: `a, b and 3 more`.
pub(crate) fn some_of(names: &[impl AsRef<str>]) -> String {
    const SHOWN_MAX: usize = 8;
    let shown: Vec<&str> = names.iter().take(SHOWN_MAX).map(AsRef::as_ref).collect();
    match names.len() - shown.len() {
        0 => shown.join(", "),
        rest => format!("{} and {rest} more", shown.join(", ")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_wide_letter_takes_two_columns() {
        let rows = [["王伟", "7"], ["Adam", "15"]].map(|row| row.map(str::to_owned).to_vec());
        assert_eq!(table(&rows, 1), "  王伟   7\n  Adam  15\n");
    }
}
