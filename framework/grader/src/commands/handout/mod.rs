//! Writes or updates the hand-out, and checks that it can be solved.

mod additions;
mod changes;
mod check;
mod deadlines;
mod files;
mod lock_file;
mod manifests;
mod new_points;
mod readme;
mod record;
mod runs;
mod skeletons;
mod stage;
mod unused;
mod update;

use std::collections::BTreeSet;
use std::path::Path;

use lab_report::places::is_project;

use crate::build::working_tree::share_with_hand_out;
use crate::commands::cli::HandoutArgs;
use crate::error::GradeError;
use crate::exit_code;
use crate::lab::points;
use crate::support::print::remark;
use record::Record;
use stage::Stage;
use update::Edits;

pub(crate) fn handout(args: &HandoutArgs) -> Result<u8, GradeError> {
    let project = std::path::absolute(&args.place.workspace)
        .map_err(GradeError::not_written(&args.place.workspace))?;
    let parts: BTreeSet<String> = args.parts.iter().cloned().collect();
    match &args.folder {
        Some(folder) if args.update => {
            let edits = if args.overwrite { Edits::Overwrite } else { Edits::Stop };
            update_from(&project, folder, &parts, edits)?;
        }
        Some(folder) => {
            let file_count = files::write(&project, folder, &Stage::new(parts))?;
            lock_file::resolve(&project, folder);
            remark!("handout {file_count} files in {}; start with its README.md", folder.display());
        }
        None => {}
    }
    if !args.check {
        return Ok(exit_code::ALL_PASSED);
    }
    // The check works on a copy, because it writes results and the reference solution into the
    // hand-out.
    let place = project.join("target").join("handout");
    let copy = place.join("lab");
    if copy.exists() {
        std::fs::remove_dir_all(&copy).map_err(GradeError::not_written(&copy))?;
    }
    files::write(
        &project,
        &copy,
        &args.folder.as_deref().map_or(Stage::new(BTreeSet::new()), Stage::read),
    )?;
    let target = place.join("target");
    share_with_hand_out(&project, &target)?;
    check::check(&project, &copy, &target)
}

/// Updates the hand-out in `folder`, and adds `parts` to those that it has. `source` is the project, or
/// a newer hand-out that a student has got.
fn update_from(
    source: &Path,
    folder: &Path,
    parts: &BTreeSet<String>,
    edits: Edits,
) -> Result<(), GradeError> {
    let is_source = folder.canonicalize().ok() == source.canonicalize().ok();
    if is_project(folder) || !folder.join(points::FILE).is_file() {
        let why = format!("`{}` is not a hand-out", folder.display());
        return Err(GradeError::usage(why, "NEW/grade.sh handout OLD --update"));
    }
    if is_source {
        let why = format!(
            "`{}` cannot update itself; run the command in the newer hand-out, or in the lab's project",
            folder.display()
        );
        return Err(GradeError::usage(why, "NEW/grade.sh handout OLD --update"));
    }
    if Record::read(folder).is_empty() {
        let why = format!(
            "`{}` cannot be updated: it is older than release 0.9.0, or has lost its `{}`",
            folder.display(),
            record::FILE
        );
        let instead =
            "the lab in a fresh hand-out; copy the folder `src` of each of your crates into it";
        return Err(GradeError::usage(why, instead));
    }
    let new = tempfile::tempdir().map_err(GradeError::not_written(std::env::temp_dir()))?;
    if is_project(source) || !parts.is_empty() {
        let mut stage = Stage::read(folder);
        stage.parts.extend(parts.iter().cloned());
        files::write(source, new.path(), &stage)?;
    } else {
        files::copy_hand_out(source, new.path())?;
    }
    update::update(source, new.path(), folder, edits)
}
