//! Gives a hand-out the files of a newer one. It stops before it would replace an edited file, and
//! keeps every file that it replaces or removes.

use std::fs;
use std::path::{Path, PathBuf};

use lab_report::places::is_project;

use super::additions::SKELETONS;
use super::changes::{CARGO_SETTINGS, Changes};
use super::{lock_file, new_points};
use crate::error::GradeError;
use crate::lab::{points, student_crates};
use crate::reports::counted;
use crate::support::files::{last_number_in, move_to, write_bytes};
use crate::support::print::{remark, some_of};

/// The folder in the hand-out with the backups of each update.
const KEPT: &str = ".before-update";
/// How many edited files an error names.
const NAMED_MAX: usize = 50;

/// How an update treats the edited files that it must replace or remove.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Edits {
    Stop,
    Overwrite,
}

/// Makes the hand-out in `folder` like the one in `new`, which comes from the lab in `source`.
pub(super) fn update(
    source: &Path,
    new: &Path,
    folder: &Path,
    edits: Edits,
) -> Result<(), GradeError> {
    let mut changes = Changes::find(source, new, folder)?;
    if edits == Edits::Stop && !changes.edited.is_empty() {
        return Err(refusal(source, folder, &changes));
    }
    let all_kept = folder.join(KEPT);
    let kept = all_kept.join((last_number_in(&all_kept) + 1).to_string());
    let news = news(new, folder, &kept);
    // Removals come first, so that an interrupted update still finds the files to remove.
    changes.changed.sort_by_key(|path| new.join(path).exists());
    for path in &changes.changed {
        let from = new.join(path);
        let to = folder.join(path);
        if to.exists() {
            move_to(&to, &kept.join(path))?;
        }
        if from.exists() {
            // The copy gets the current time. With an older one, cargo would keep its last build.
            let made = fs::create_dir_all(to.parent().unwrap_or(folder));
            made.and_then(|()| fs::copy(&from, &to)).map_err(GradeError::not_written(&to))?;
        } else {
            remove_empty_folders_around(&to);
        }
    }
    changes.record.write(folder)?;
    let count = changes.changed.len() + update_lock_file(source, new, folder, &kept)?;
    remark!("handout {} changed in {}", counted(count, "file"), folder.display());
    news.iter().for_each(|line| remark!("{line}"));
    if kept.exists() {
        write_bytes(b"*\n", &all_kept.join(".gitignore"))?;
        remark!("kept    each replaced or removed file in `{}`", kept.display());
    }
    print_what_stays(source, new, folder, &changes);
    Ok(())
}

fn refusal(source: &Path, folder: &Path, changes: &Changes<'_>) -> GradeError {
    let mut why = format!(
        "the update would replace or remove these files in `{}`, and you have edited or added them",
        folder.display()
    );
    for name in names(&changes.edited).iter().take(NAMED_MAX) {
        why.push_str(&format!("\n  {name}"));
    }
    if changes.edited.len() > NAMED_MAX {
        why.push_str(&format!("\n  and {} more", changes.edited.len() - NAMED_MAX));
    }
    let mut instead =
        format!("the same command with --overwrite, which moves these files to `{KEPT}/`");
    if is_project(source) {
        instead.push_str(
            "\n        to keep an edit, first make it in the project: in `handout/`, `docs/` or \
             `tests/grading.toml`",
        );
    }
    GradeError::usage(why, &instead)
}

fn names(paths: &[PathBuf]) -> Vec<String> {
    paths.iter().map(|path| path.display().to_string()).collect()
}

/// Names the files that still differ from those in `new`.
fn print_what_stays(source: &Path, new: &Path, folder: &Path, changes: &Changes<'_>) {
    if !changes.kept_pages.is_empty() {
        remark!("keeps   your edits of {}", some_of(&names(&changes.kept_pages)));
    }
    if !changes.held_back.is_empty() {
        let skeletons = if is_project(source) { source.join(SKELETONS) } else { source.into() };
        remark!(
            "keeps   {}, because you have worked on that crate; the newer skeleton is in `{}`",
            names(&changes.held_back).join(", "),
            skeletons.display()
        );
    }
    let settings = fs::read_to_string(folder.join(CARGO_SETTINGS));
    if settings.is_ok_and(|text| !text.contains("LAB_RUNNER")) {
        remark!(
            "note    your own `{CARGO_SETTINGS}` stays, so the battery's flags need `--test battery`, \
             and doc tests need `--doc`; to avoid both, add the lines of a new hand-out's file to it"
        );
    }
    let mut manifests: Vec<_> =
        student_crates::names().map(|krate| Path::new(krate).join("Cargo.toml")).collect();
    manifests.retain(|path| {
        fs::read(new.join(path)).is_ok_and(|lab| fs::read(folder.join(path)).ok() != Some(lab))
    });
    if !manifests.is_empty() {
        remark!(
            "note    the grader uses the lab's own manifests, which differ from {}",
            some_of(&names(&manifests))
        );
    }
}

/// Replaces the lock file in `folder` with that of `new`, and fits it to the student's manifests.
/// Returns the number of changed files.
fn update_lock_file(
    source: &Path,
    new: &Path,
    folder: &Path,
    kept: &Path,
) -> Result<usize, GradeError> {
    let [from, to, old] = [new, folder, kept].map(|root| root.join(lock_file::NAME));
    if to.exists() {
        move_to(&to, &old)?;
    }
    fs::copy(from, &to).map_err(GradeError::not_written(&to))?;
    lock_file::resolve(source, folder);
    if fs::read(&old).ok() != fs::read(&to).ok() {
        return Ok(1);
    }
    move_to(&old, &to)?;
    remove_empty_folders_around(&old);
    Ok(0)
}

fn remove_empty_folders_around(file: &Path) {
    for folder in file.ancestors().skip(1) {
        if fs::remove_dir(folder).is_err() {
            break;
        }
    }
}

/// Describes the changes that matter to a course: those of its parts, its points and its crates.
fn news(new: &Path, folder: &Path, kept: &Path) -> Vec<String> {
    let [before, after] =
        [folder, new].map(|root| fs::read_to_string(root.join(points::FILE)).unwrap_or_default());
    let mut lines = new_points::describe(&before, &after, &kept.join(points::FILE));
    for krate in student_crates::names() {
        if new.join(krate).exists() && !folder.join(krate).exists() {
            lines.push(format!("adds    the crate `{krate}`"));
        }
    }
    lines
}
