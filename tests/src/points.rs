//! The points of a test, for the summary of `cargo test`. Only the grader computes scores.

use std::fs;
use std::path::Path;

use toml::{Table, Value};

/// `None` if `grading.toml` is missing, or has no points for the test. The file is read at run time,
/// so that other points need no other binary.
pub(crate) fn of_test(name: &str) -> Option<f64> {
    let file = Path::new(env!("CARGO_MANIFEST_DIR")).join("grading.toml");
    let all: Table = fs::read_to_string(file).ok()?.parse().ok()?;
    let (part, scenario) = name.split_once("::")?;
    let line = all.get("part")?.get(part)?.get("tests")?.get(scenario)?;
    match line.get("points").unwrap_or(line) {
        Value::Integer(points) => Some(*points as f64),
        other => other.as_float(),
    }
}
