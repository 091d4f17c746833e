//! The test scenarios that a student writes. They run on the student's machine, and are never
//! graded.

use std::path::Path;
use std::{fs, io};

use super::points::part_of;

/// The file with the scenarios, relative to the workspace root.
pub(crate) const FILE: &str = "tests/my_scenarios.rs";
/// The part that all these scenarios belong to: their names begin with `my::`.
const PART: &str = "my";

/// Whether the test with this name is one of the student's own scenarios.
pub(crate) fn has(name: &str) -> bool {
    part_of(name) == PART
}

/// Whether a command-line argument may name one of the student's scenarios. This is a guess from
/// the source text: only the battery knows for sure, and it takes time to build.
pub(crate) fn may_be_named_by(word: &str, workspace: &Path) -> bool {
    let text = || fs::read_to_string(workspace.join(FILE)).unwrap_or_default();
    has(word) || text().contains(&format!("\"{PART}::{word}\""))
}

/// Replaces the scenarios by an empty list in `copy`, the grader's private copy of a workspace.
/// They might not compile with a submission.
pub(crate) fn remove_from(copy: &Path) -> io::Result<()> {
    let file = copy.join(FILE);
    if !file.exists() {
        return Ok(());
    }
    fs::remove_file(&file)?;
    fs::write(file, "pub(crate) const TESTS: &[lab_harness::Test] = &[];\n")
}
