//! The parts of lab 5. They are built, run and counted only if a command or a points file names them.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use super::points::{Grading, part_of};
use super::test_crates::optional_tests;
use crate::error::GradeError;

/// The folder with a points file for each part. A hand-out lacks it if its course chooses the parts.
pub(crate) const POINTS_FOLDER: &str = "tests/extensions/points";

/// Whether `test` is one of lab 5.
pub(crate) fn has(test: &str) -> bool {
    optional_tests().any(|known| known == test)
}

/// The parts of those tests of lab 5 that are `wanted`.
pub(crate) fn parts(wanted: impl Fn(&str) -> bool) -> BTreeSet<String> {
    optional_tests().filter(|test| wanted(test)).map(|test| part_of(test).to_owned()).collect()
}

/// The points file of `part`, from the root of a workspace.
fn points_file(part: &str) -> PathBuf {
    Path::new(POINTS_FOLDER).join(format!("{part}.toml"))
}

impl Grading {
    /// Adds those of the optional `parts` that it lacks, with the points that `workspace` has for them.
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

    /// The optional parts that it has.
    pub(crate) fn optional_parts(&self) -> BTreeSet<String> {
        parts(|test| self.test(test).is_some())
    }

    /// Cargo's flags for a battery with all its tests.
    pub(crate) fn features(&self) -> Features {
        if self.optional_parts().is_empty() { &[] } else { &["--features=lab-tests/extensions"] }
    }
}

/// The result of [`Grading::features`].
pub(crate) type Features = &'static [&'static str];
