//! Describes an error in a points file.

use std::path::{Path, PathBuf};

use crate::error::{GradeError, Indented};

/// The first number with a decimal point in a value on one line.
pub(super) fn fraction_in(value: &str) -> Option<&str> {
    let mut words = value.split([' ', ',', '=', '{', '}']);
    let fraction = words.find(|word| word.contains('.') && word.parse::<f64>().is_ok());
    if value.contains('\n') { None } else { fraction }
}

/// The file and the line number at `offset` in `text`. The text is the file at `path`, followed by
/// the files in `appended`, each of which begins at its offset.
pub(super) fn place<'a>(
    path: &'a Path,
    text: &str,
    appended: &'a [(PathBuf, usize)],
    offset: usize,
) -> (&'a Path, usize) {
    let (path, start) = match appended.iter().rfind(|(_, start)| *start <= offset) {
        Some((further, start)) => (further.as_path(), *start),
        None => (path, 0),
    };
    (path, text.bytes().take(offset).skip(start).filter(|byte| *byte == b'\n').count() + 1)
}

pub(super) fn wrong_at(path: &Path, line: usize, what: String, fact: &str) -> GradeError {
    GradeError::Config {
        what,
        facts: Indented(format!("{}:{line}  {fact}", path.display())),
        remedy: format!("fix line {line}"),
    }
}

/// The listed name that is most similar to a misspelt one.
pub(super) fn nearest<'a>(name: &str, listed: &'a [String]) -> Option<&'a str> {
    let distance = |other: &str| strsim::levenshtein(name, other);
    let nearest = listed.iter().map(String::as_str).min_by_key(|other| distance(other));
    nearest.filter(|other| distance(other) <= name.len() / 2)
}
