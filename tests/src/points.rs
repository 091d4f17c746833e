//! Reads the points file, for the tests of a hand-out and the summary of `cargo test`. Only the grader
//! computes scores.

use std::fs;
use std::path::Path;

use toml::{Table, Value};

pub(crate) fn parse(text: &str) -> Result<Table, toml::de::Error> {
    text.parse()
}

/// The line of the test with this name.
pub(crate) fn line<'a>(file: &'a Table, name: &str) -> Option<&'a Value> {
    let (part, scenario) = name.split_once("::")?;
    file.get("part")?.get(part)?.get("tests")?.get(scenario)
}

/// `None` if `grading.toml` is missing, or has no points for the test. The file is read at run time,
/// so that other points need no other library.
pub(crate) fn of_test(name: &str) -> Option<f64> {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("grading.toml");
    let file = parse(&fs::read_to_string(path).ok()?).ok()?;
    let line = line(&file, name)?;
    match line.get("points").unwrap_or(line) {
        Value::Integer(points) => Some(*points as f64),
        other => other.as_float(),
    }
}
