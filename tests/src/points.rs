//! Reads the points file, for the tests of a hand-out and the summary of `cargo test`. Only the grader
//! computes scores.

use std::fs;
use std::path::{Path, PathBuf};

use lab_runner::own_workspace;
use toml::{Table, Value};

pub(crate) fn parse(text: &str) -> Result<Table, toml::de::Error> {
    text.parse()
}

/// The entry of the points `file` for the test with this name.
pub(crate) fn line<'a>(file: &'a Table, name: &str) -> Option<&'a Value> {
    let (part, scenario) = name.split_once("::")?;
    file.get("part")?.get(part)?.get("tests")?.get(scenario)
}

/// The path of an optional part's points file. A hand-out has this file only if students may choose
/// to run the part.
pub(crate) fn optional_file(part: &str) -> PathBuf {
    own_workspace().join(format!("tests/extensions/points/{part}.toml"))
}

/// The points of the test with this name, or `None` if no file has any. The files are read at run
/// time, so that a change of the points needs no rebuild.
pub(crate) fn for_test(name: &str) -> Option<f64> {
    let main = own_workspace().join("tests/grading.toml");
    in_file(&main, name).or_else(|| in_file(&optional_file(name.split_once("::")?.0), name))
}

fn in_file(path: &Path, name: &str) -> Option<f64> {
    let file = parse(&fs::read_to_string(path).ok()?).ok()?;
    let part = file.get("part")?.get(name.split_once("::")?.0)?;
    let sum: f64 = part.get("tests")?.as_table()?.values().filter_map(points).sum();
    // The tests of a part share its points in proportion to their numbers.
    Some(points(line(&file, name)?)? * points(part)? / sum.max(1.0))
}

fn points(entry: &Value) -> Option<f64> {
    Some(entry.get("points").unwrap_or(entry).as_integer()? as f64)
}
