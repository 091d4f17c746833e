//! Breaks the long lines of a report.

use textwrap::{Options, WordSplitter};

/// The usual width of a report, in characters.
pub(crate) const WIDTH: usize = 120;
/// A non-breaking space. `wrapped` prints it as an ordinary one.
pub(crate) const GLUE: &str = "\u{a0}";

/// Breaks `line` at spaces. The lines after the first begin with `indent` spaces. A word that is too
/// long stays whole.
pub(crate) fn wrapped(line: &str, indent: usize, width: usize) -> String {
    let words = line.trim_start_matches(' ');
    let later_indent = " ".repeat(indent);
    let options = Options::new(width)
        .initial_indent(&line[..line.len() - words.len()])
        .subsequent_indent(&later_indent)
        .word_splitter(WordSplitter::NoHyphenation)
        .break_words(false);
    textwrap::fill(words, options).replace(GLUE, " ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_that_fits_stays_as_it_is() {
        let line = format!("  a  {}", "é".repeat(WIDTH - 5));
        assert_eq!(wrapped(&line, 4, WIDTH), line);
    }

    #[test]
    fn a_longer_one_goes_on_below_and_loses_no_word() {
        let first = format!("  a {}", "b".repeat(WIDTH - 5));
        assert_eq!(wrapped(&format!("{first} c d"), 4, WIDTH), format!("{first}\n    c d"));
        let long_word = "x".repeat(2 * WIDTH);
        assert_eq!(wrapped(&format!("  {long_word} y"), 4, WIDTH), format!("  {long_word}\n    y"));
    }
}
