//! The parts of lab 5. They are built, run and counted only if a command or a points file names them.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use super::points::{Grading, part_of};
use super::test_crates::optional_tests;
use crate::error::GradeError;

/// The folder with a points file for each part. A hand-out lacks it if its course chooses the parts.
pub(crate) const POINTS_FOLDER: &str = "tests/extensions/points";

/// Whether `test` belongs to lab 5.
pub(crate) fn has(test: &str) -> bool {
    optional_tests().any(|known| known == test)
}

/// The parts of lab 5 that have a test for which `wanted` returns true.
pub(crate) fn parts(wanted: impl Fn(&str) -> bool) -> BTreeSet<String> {
    optional_tests().filter(|test| wanted(test)).map(|test| part_of(test).to_owned()).collect()
}

/// The path of the points file of `part`, relative to the workspace root.
fn points_file(part: &str) -> PathBuf {
    Path::new(POINTS_FOLDER).join(format!("{part}.toml"))
}

impl Grading {
    /// Adds the optional `parts` that the points file lacks, with their points from `workspace`.
    pub(crate) fn with_optional(
        mut self,
        workspace: &Path,
        parts: &BTreeSet<String>,
    ) -> Result<Self, GradeError> {
        for part in parts {
            let file = workspace.join(points_file(part));
            if file.exists() && self.parts().all(|(known, _)| known != part) {
                self = self.followed_by(file)?;
            }
        }
        Ok(self)
    }

    /// The parts of lab 5 that this points file has.
    pub(crate) fn optional_parts(&self) -> BTreeSet<String> {
        parts(|test| self.test(test).is_some())
    }

    /// The cargo flags that build a battery with all tests of this points file.
    pub(crate) fn features(&self) -> Features {
        if self.optional_parts().is_empty() { &[] } else { &["--features=lab-tests/extensions"] }
    }
}

/// The result of [`Grading::features`].
pub(crate) type Features = &'static [&'static str];
