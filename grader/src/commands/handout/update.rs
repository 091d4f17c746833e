//! Gives a hand-out the framework of a newer one. The students' sources stay as they are, and every
//! file that the update replaces or removes is kept.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use super::{files, new_points};
use crate::build::compat::{log_crate, new_names};
use crate::build::workspace::sources_in;
use crate::error::GradeError;
use crate::lab::{STAGE_FILE, own_scenarios, points, student_crates};
use crate::reports::counted;
use crate::support::files::{copy, files_below, last_number_in, move_to, write_bytes};
use crate::support::print::{remark, some_of};

/// The folder in the hand-out for the files of before each update.
const KEPT: &str = ".before-update";
/// Students change these, and nothing in a grading depends on them.
const SETTINGS: [&str; 3] = [".gitignore", ".vscode", own_scenarios::FILE];
/// The file in a student's crate with which `cargo test` finds the battery from there.
const CARGO_SETTINGS: &str = ".cargo/config.toml";
/// Earlier releases handed these out. A student would go on reading them.
const RETIRED: [&str; 2] = ["docs/battery-4.md", "docs/debugging.md"];

/// Makes the hand-out in `folder` like the one in `new`.
pub(super) fn update(new: &Path, folder: &Path) -> Result<(), GradeError> {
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

    // A source that the lab no longer has can keep it from compiling.
    let mut paths = below(new, new);
    for place in files::framework().chain([STAGE_FILE.to_owned()]).chain(RETIRED.map(str::to_owned))
    {
        paths.extend(below(folder, &folder.join(place)));
    }
    let all_kept = folder.join(KEPT);
    let kept = all_kept.join((last_number_in(&all_kept) + 1).to_string());
    let news = news(new, folder, &kept);
    let changed: Vec<&PathBuf> = paths.iter().filter(is_framework).filter(differs).collect();
    for path in &changed {
        let (from, to) = (new.join(path), folder.join(path));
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
    let count = changed.len() + update_crates(new, folder, &kept)?;
    remark!("handout {} changed in {}", counted(count, "file"), folder.display());
    news.iter().for_each(|line| remark!("{line}"));
    if kept.exists() {
        write_bytes(b"*\n", &all_kept.join(".gitignore"))?;
        remark!("kept    the files of before in `{}`", kept.display());
    }
    let manifests = student_crates::names().map(|krate| Path::new(krate).join("Cargo.toml"));
    let others: Vec<String> =
        manifests.filter(|it| differs(&it)).map(|it| it.display().to_string()).collect();
    if !others.is_empty() {
        remark!(
            "note    a grading uses the lab's own manifests, which differ from {}",
            some_of(&others)
        );
    }
    Ok(())
}

fn remove_empty_folders_around(file: &Path) {
    for folder in file.ancestors().skip(1) {
        if fs::remove_dir(folder).is_err() {
            break;
        }
    }
}

/// The lines about those changes that matter to a course: its parts, its points and its crates.
fn news(new: &Path, folder: &Path, kept: &Path) -> Vec<String> {
    let [before, after] =
        [folder, new].map(|root| fs::read_to_string(root.join(points::FILE)).unwrap_or_default());
    let mut lines = new_points::describe(&before, &after, &kept.join(points::FILE));
    for krate in student_crates::names() {
        if new.join(krate).exists() && !folder.join(krate).exists() {
            lines.push(format!("adds    the crate `{krate}`"));
        }
    }
    lines.extend(new_names::clashes(new, folder));
    lines
}

/// Adds to the students' crates in `folder` what those in `new` have got since. Returns the number of
/// changed files.
fn update_crates(new: &Path, folder: &Path, kept: &Path) -> Result<usize, GradeError> {
    let (sources, mut count) = (sources_in(folder).unwrap_or_default(), 0);
    for krate in student_crates::names() {
        let settings = Path::new(krate).join(CARGO_SETTINGS);
        if new.join(&settings).exists() && !folder.join(&settings).exists() {
            let to = folder.join(&settings);
            copy(&new.join(&settings), &to).map_err(GradeError::not_written(to))?;
            count += 1;
        }
        let manifest = Path::new(krate).join("Cargo.toml");
        let text = fs::read_to_string(folder.join(&manifest)).unwrap_or_default();
        let Some(text) = log_crate::added_to(&text) else { continue };
        if let Some(file) = log_crate::ambiguous_file(&sources, krate) {
            remark!(
                "note    `{krate}` does not get the crate `log`, because `use log::` in {file} would be \
                 ambiguous; to get it, write `use crate::log::` there, and update again"
            );
            continue;
        }
        move_to(&folder.join(&manifest), &kept.join(&manifest))?;
        write_bytes(text.as_bytes(), &folder.join(&manifest))?;
        count += 1;
    }
    Ok(count)
}
