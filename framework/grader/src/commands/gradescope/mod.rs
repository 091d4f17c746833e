//! Packs the autograder for Gradescope: the working tree, the recipe, the points and the hidden tests.

mod contents;
mod parts;

use std::fs::File;
use std::path::Path;

use lab_report::places::is_project;
use zip::{CompressionMethod, ZipArchive};

use crate::commands::cli::GradescopeArgs;
use crate::error::GradeError;
use crate::exit_code;
use crate::lab::points::{self, Grading};
use crate::run::selection;
use crate::support::files::write_bytes;
use crate::support::pack;
use crate::support::print::remark;
use crate::support::text::number;
use contents::Contents;

pub(crate) fn gradescope(args: &GradescopeArgs) -> Result<u8, GradeError> {
    let project = &args.place.workspace;
    if !is_project(project) {
        let why = "the autograder tests itself on the reference solution, which a hand-out lacks";
        return Err(GradeError::usage(why, "the same command in the lab's project"));
    }
    check_destination(&args.file)?;
    let points_file = args.grading.clone().unwrap_or_else(|| project.join(points::FILE));
    let grading = Grading::read(&points_file, &points_file)?;
    let points = grading.text.clone();
    let grading = grading.with_hidden(args.hidden.as_deref())?;

    let mut contents = Contents::read(project)?;
    contents.add_points(&points, &points_file, grading.hidden.as_deref())?;
    let named = if args.parts.is_empty() { contents.parts() } else { args.parts.clone() };
    let grading = selection::with_named_parts(grading, project, &named)?;
    let parts = parts::with_hidden(named, &grading)?;
    let tests = selection::select(&parts, &grading)?;
    contents.set_parts(&parts);

    let zip = pack::zip(&contents.into_files(), CompressionMethod::Deflated);
    write_bytes(&zip.map_err(GradeError::not_written(&args.file))?, &args.file)?;
    let total: f64 = tests.iter().filter_map(|test| grading.test(test)).map(|it| it.points).sum();
    let total = number(total);
    remark!(
        "packed  {}: it grades {}, with {total} points\n\
         next    upload it under \"Configure Autograder\", and set the autograder's points to {total}",
        args.file.display(),
        parts.join(" ")
    );
    Ok(exit_code::ALL_PASSED)
}

/// Only an earlier autograder may be replaced. Another zip file may be the download of a class.
fn check_destination(file: &Path) -> Result<(), GradeError> {
    let is_autograder = || {
        let archive = File::open(file).ok().and_then(|it| ZipArchive::new(it).ok());
        archive.is_some_and(|it| it.index_for_name(contents::ENTRY_POINT).is_some())
    };
    let why = if file.extension().is_none_or(|ending| ending != "zip") {
        format!("`{}` does not end in .zip", file.display())
    } else if file.exists() && !is_autograder() {
        format!("`{}` exists, and is not an autograder", file.display())
    } else {
        return Ok(());
    };
    Err(GradeError::usage(why, "./grade.sh gradescope NEW.zip [PART]..."))
}
