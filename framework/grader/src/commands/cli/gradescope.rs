//! The flags of `gradescope`.

use std::path::PathBuf;

use clap::Args;

use super::PlaceArgs;
use crate::error::GradeError;
use crate::lab::installed;

/// Packs the autograder for Gradescope: the working tree, its points and the hidden tests.
#[derive(Debug, Args)]
pub(crate) struct GradescopeArgs {
    /// The file to write
    #[arg(value_name = "FILE.zip")]
    pub(crate) file: PathBuf,

    /// The parts that are due [default: those in recipes/gradescope/settings.sh]
    #[arg(value_name = "PART")]
    pub(crate) parts: Vec<String>,

    /// A folder with tests of your own, and with their points [default: `hidden` in the points file]
    #[arg(long, value_name = "DIR")]
    pub(crate) hidden: Option<PathBuf>,

    /// Points, weights and limits, in place of tests/grading.toml
    #[arg(long, value_name = "FILE")]
    pub(crate) grading: Option<PathBuf>,

    #[command(flatten)]
    pub(crate) place: PlaceArgs,
}

impl GradescopeArgs {
    /// Prefers the lab around the current folder. The installed program's own copy lacks its edits.
    pub(super) fn find_project(&mut self) -> Result<(), GradeError> {
        if self.place.named.is_none() && installed::is_installed() {
            self.place.named = installed::lab_around_here();
        }
        self.place.find_framework()
    }
}
