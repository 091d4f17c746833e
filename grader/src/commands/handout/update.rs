//! Gives a hand-out the framework of a newer one. The students' sources stay as they are, and every
//! file that the update replaces or removes is kept.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use lab_record::places::{FRAMEWORK_FOLDER, has_framework_folder};

use super::{crate_manifest, files, lock_file, new_points};
use crate::build::compat::{log_crate, new_names};
use crate::build::workspace::sources_in;
use crate::error::GradeError;
use crate::lab::{STAGE_FILE, own_scenarios, points, student_crates};
use crate::reports::counted;
use crate::support::files::{copy, files_below, last_number_in, move_to, write_bytes};
use crate::support::print::{remark, some_of};

/// The folder in the hand-out with the backups of each update.
const KEPT: &str = ".before-update";
/// The files that students may edit, and that an update keeps. No grading depends on them.
const SETTINGS: [&str; 6] =
    [CARGO_SETTINGS, ".devcontainer", ".gitignore", ".ignore", ".vscode", own_scenarios::FILE];
/// The file that names the runner of `cargo test`, in the hand-out and in each of the students' crates.
const CARGO_SETTINGS: &str = ".cargo/config.toml";
/// Paths that hand-outs had up to release 0.7.0. In a later hand-out, such a file is the student's
/// own.
const RETIRED: &[&str] = &[
    "CHANGELOG.md",
    "docs/battery-4.md",
    "docs/debugging.md",
    "docs/decisions.md",
    "docs/design/lateness.md",
    "docs/results.md",
    "docs/stability.md",
    "docs/submissions.md",
    "grader/Cargo.toml",
    "grader/build.rs",
    "grader/help",
    "grader/mutants",
    "grader/src",
    "harness",
    "serve/Cargo.toml",
    "serve/page",
    "serve/src",
    "serve/tests",
    "tests/crates",
    "tests/mutants",
    "tests/picture",
    "tests/record",
];

/// Makes the hand-out in `folder` like the one in `new`, which comes from the lab in `source`.
pub(super) fn update(source: &Path, new: &Path, folder: &Path) -> Result<(), GradeError> {
    let below = |root: &Path, place: &Path| -> BTreeSet<PathBuf> {
        let files = if place.is_file() {
            vec![place.to_owned()]
        } else {
            files_below(place).unwrap_or_default()
        };
        files.iter().filter_map(|file| Some(file.strip_prefix(root).ok()?.to_owned())).collect()
    };
    let own: Vec<&str> =
        student_crates::names().chain(SETTINGS).filter(|name| folder.join(name).exists()).collect();
    let is_framework = |path: &&PathBuf| !own.iter().any(|name| path.starts_with(name));
    let differs =
        |path: &&PathBuf| fs::read(new.join(path)).ok() != fs::read(folder.join(path)).ok();

    // Also collect the old framework files that `new` lacks. A leftover source file can break the
    // build.
    let mut paths = below(new, new);
    let retired = if has_framework_folder(folder) { &[] } else { RETIRED };
    let others = retired.iter().chain(&[STAGE_FILE]).map(|&place| place.to_owned());
    for place in files::framework().chain(others) {
        paths.extend(below(folder, &folder.join(place)));
    }
    paths.remove(Path::new(lock_file::NAME));
    let all_kept = folder.join(KEPT);
    let kept = all_kept.join((last_number_in(&all_kept) + 1).to_string());
    let news = news(new, folder, &kept);
    let mut changed: Vec<&PathBuf> = paths.iter().filter(is_framework).filter(differs).collect();
    // Removals come first, so that an interrupted update still finds the retired files.
    changed.sort_by_key(|path| new.join(path).exists());
    for path in &changed {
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
    let mut count = changed.len() + update_cargo_settings(new, folder, &kept)?;
    count += update_manifests(folder, &kept)?;
    count += update_lock_file(source, new, folder, &kept)?;
    remark!("handout {} changed in {}", counted(count, "file"), folder.display());
    news.iter().for_each(|line| remark!("{line}"));
    if kept.exists() {
        write_bytes(b"*\n", &all_kept.join(".gitignore"))?;
        remark!(
            "kept    each replaced or removed file in `{}`; if you had changed or added one, it is there",
            kept.display()
        );
    }
    let manifests = student_crates::names().map(|krate| Path::new(krate).join("Cargo.toml"));
    let others: Vec<String> =
        manifests.filter(|path| differs(&path)).map(|path| path.display().to_string()).collect();
    if !others.is_empty() {
        remark!(
            "note    the grader uses the lab's own manifests, which differ from {}",
            some_of(&others)
        );
    }
    Ok(())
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
    if !has_framework_folder(folder) {
        lines.push(format!("moves   the grader and the harness into `{FRAMEWORK_FOLDER}/`"));
    }
    for krate in student_crates::names() {
        if new.join(krate).exists() && !folder.join(krate).exists() {
            lines.push(format!("adds    the crate `{krate}`"));
        }
    }
    lines.extend(new_names::clashes(new, folder));
    lines
}

/// Updates the cargo settings, unless the student has written their own. Returns the number of
/// changed files.
fn update_cargo_settings(new: &Path, folder: &Path, kept: &Path) -> Result<usize, GradeError> {
    let mut count = 0;
    for place in student_crates::names().chain([""]) {
        let settings = Path::new(place).join(CARGO_SETTINGS);
        let [from, to] = [new, folder].map(|root| root.join(&settings));
        if is_missing_or_outdated(&to, &from) {
            if to.exists() {
                move_to(&to, &kept.join(&settings))?;
            }
            copy(&from, &to).map_err(GradeError::not_written(to))?;
            count += 1;
        } else if place.is_empty() && from.exists() && !names_the_runner(&to) {
            remark!(
                "note    your own `{CARGO_SETTINGS}` stays, so the battery's flags need `--test battery`, \
                 and doc tests need `--doc`; to avoid both, add the lines of a new hand-out's file to it"
            );
        }
    }
    Ok(count)
}

fn names_the_runner(settings: &Path) -> bool {
    fs::read_to_string(settings).is_ok_and(|text| text.contains("LAB_RUNNER"))
}

/// Updates the manifests of the students' crates. Returns the number of changed files.
fn update_manifests(folder: &Path, kept: &Path) -> Result<usize, GradeError> {
    let sources = sources_in(folder).unwrap_or_default();
    let mut count = 0;
    for krate in student_crates::names() {
        let manifest = Path::new(krate).join("Cargo.toml");
        let old = fs::read_to_string(folder.join(&manifest)).unwrap_or_default();
        let ambiguous = log_crate::ambiguous_file(&sources, krate);
        if let Some(file) = &ambiguous
            && log_crate::added_to(&old).is_some()
        {
            remark!(
                "note    `{krate}` does not get the crate `log`, because `use log::` in {file} would be \
                 ambiguous; to get it, write `use crate::log::` there, and update again"
            );
        }
        let new = crate_manifest::updated(&old, ambiguous.is_none());
        if new != old {
            move_to(&folder.join(&manifest), &kept.join(&manifest))?;
            write_bytes(new.as_bytes(), &folder.join(&manifest))?;
            count += 1;
        }
    }
    Ok(count)
}

/// Whether `file` is missing, or is an older version of the lab's settings in `new`. The lab's own
/// versions are recognised by the comment in their first line.
fn is_missing_or_outdated(file: &Path, new: &Path) -> bool {
    let Ok(new) = fs::read_to_string(new) else { return false };
    let Ok(old) = fs::read_to_string(file) else { return !file.exists() };
    old.lines().next() == new.lines().next() && old.lines().ne(new.lines())
}
