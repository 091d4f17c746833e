//! The battery for the runs. It is given, built in the working tree, or built in a copy of the
//! framework with a submission's sources.

mod bans;
pub(crate) mod build;
pub(crate) mod compile;
mod foreign;
mod shared;
mod statics;
mod toolchain;
pub(crate) mod workspace;

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use crate::cli::BatteryArgs;
use crate::error::GradeError;
use crate::grading::Grading;
use crate::print::remark;
use crate::sandbox::how_it_ended;

/// The battery in the flags, or the one of the working tree, which is built first.
pub(crate) fn open(
    args: &BatteryArgs,
    grading: &Grading,
    is_optimised: bool,
) -> Result<PathBuf, GradeError> {
    let path = match &args.battery {
        None => compile::build(&args.place.workspace, is_optimised, None)?,
        Some(path) => path.clone(),
    };
    check_points(&path, grading)?;
    // The path must be absolute, because processes start in another folder.
    std::path::absolute(&path).map_err(GradeError::NoProcess)
}

/// Compares the tests of `battery` with the file of points. The battery may have further tests,
/// because an instructor's file must survive an update.
pub(crate) fn check_points(battery: &Path, grading: &Grading) -> Result<(), GradeError> {
    let listed = tests(battery)?;
    grading.check_against(&listed)?;
    if let Some(sentence) = grading.unnamed(&listed) {
        remark!("note    {sentence}");
    }
    Ok(())
}

pub(crate) fn tests(battery: &Path) -> Result<Vec<String>, GradeError> {
    let no_listing = |why: String| GradeError::NoListing { path: battery.to_owned(), why };
    let absolute = std::path::absolute(battery).map_err(GradeError::NoProcess)?;
    let said = Command::new(absolute)
        .args(["--list", "--format", "terse"])
        .stdin(Stdio::null())
        .output()
        .map_err(|error| no_listing(error.to_string()))?;
    if !said.status.success() {
        return Err(no_listing(how_it_ended(said.status)));
    }
    let text = String::from_utf8_lossy(&said.stdout);
    let names = text.lines().filter_map(|line| line.strip_suffix(": test"));
    Ok(names.map(str::to_owned).collect())
}
