//! The scenarios that a student writes. They run at home, and no grading has them.

use std::path::Path;
use std::{fs, io};

use super::points::part_of;

/// Their file, from the root of a workspace.
pub(crate) const FILE: &str = "tests/my_scenarios.rs";
/// The name of each begins with this part.
const PART: &str = "my";

/// Whether the test with this name is one.
pub(crate) fn has(name: &str) -> bool {
    part_of(name) == PART
}

/// Whether a word of the command line may name one. Only the battery knows for sure, and it takes
/// time to build.
pub(crate) fn may_be_named_by(word: &str, workspace: &Path) -> bool {
    let text = || fs::read_to_string(workspace.join(FILE)).unwrap_or_default();
    has(word) || text().contains(&format!("\"{PART}::{word}\""))
}

/// Takes them out of `copy`, which is a copy of a workspace. They may not compile with a submission.
pub(crate) fn remove_from(copy: &Path) -> io::Result<()> {
    let file = copy.join(FILE);
    if !file.exists() {
        return Ok(());
    }
    fs::remove_file(&file)?;
    fs::write(file, "pub(crate) const TESTS: &[lab_harness::Test] = &[];\n")
}
