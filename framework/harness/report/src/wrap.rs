//! Breaks the long lines of a report.

/// The width of a report, in characters.
pub(crate) const WIDTH: usize = 120;
/// A non-breaking space. `wrapped` prints it as an ordinary one.
pub(crate) const GLUE: &str = "\u{a0}";

/// Breaks `line` at spaces. The lines after the first begin with `indent` spaces. A word that is too
/// long stays whole.
pub(crate) fn wrapped(line: &str, indent: usize) -> String {
    let own_indent = line.len() - line.trim_start_matches(' ').len();
    let mut text = line[..own_indent].to_owned();
    let mut column = own_indent;
    for (place, word) in line[own_indent..].split(' ').enumerate() {
        let width = word.chars().count();
        if indent < column && column + width >= WIDTH {
            text += &format!("\n{:indent$}", "");
            column = indent;
        } else if place > 0 {
            text.push(' ');
            column += 1;
        }
        text += &word.replace(GLUE, " ");
        column += width;
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_that_fits_stays_as_it_is() {
        let line = format!("  a  {}", "é".repeat(WIDTH - 5));
        assert_eq!(wrapped(&line, 4), line);
    }

    #[test]
    fn a_longer_one_goes_on_below_and_loses_no_word() {
        let first = format!("  a {}", "b".repeat(WIDTH - 5));
        assert_eq!(wrapped(&format!("{first} c d"), 4), format!("{first}\n    c d"));
        let long_word = "x".repeat(2 * WIDTH);
        assert_eq!(wrapped(&format!("  {long_word} y"), 4), format!("  {long_word}\n    y"));
    }
}
