//! Limits a hand-out to a *stage*, the parts that the course has released so far. Also keeps hidden
//! tests out of its points file.
//!
//! The sources of all public tests stay in it. So a hand-out has the same framework at each stage,
//! and a seed repeats the same run for the student and for the instructor.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use super::manifests;
use crate::build::binding;
use crate::error::{GradeError, Indented};
use crate::lab::points::{self, Grading, part_of};
use crate::lab::{STAGE_FILE, optional, student_crates, test_crates};
use crate::support::files::{remove_folder, write_bytes};

/// The parts of a hand-out.
pub(super) struct Stage {
    /// Whether the hand-out has all public parts of the project's points file, including those that
    /// a later release adds.
    pub(super) is_whole: bool,
    /// The parts that were named explicitly. In a whole hand-out, only optional parts make a
    /// difference.
    pub(super) parts: BTreeSet<String>,
}

impl Stage {
    /// Only these `parts`, or a whole hand-out if there are none.
    pub(super) fn new(parts: BTreeSet<String>) -> Self {
        Stage { is_whole: parts.is_empty(), parts }
    }

    pub(super) fn read(folder: &Path) -> Self {
        let text = fs::read_to_string(folder.join(STAGE_FILE)).unwrap_or_default();
        let mut stage = Stage::new(text.split_whitespace().map(str::to_owned).collect());
        // Ignore a damaged points file, because the update replaces it.
        if stage.is_whole
            && let Ok(grading) = Grading::read_in_project(folder)
        {
            stage.parts = grading.optional_parts();
        }
        stage
    }
}

/// The parts of the project's points file that are not hidden.
pub(super) fn public_parts(project: &Path) -> Result<BTreeSet<String>, GradeError> {
    let grading = Grading::read_in_project(project)?;
    // A hidden part may have the name of an optional one, so only its tests tell them apart.
    let mut public = grading.optional_parts();
    public.extend(test_crates::main_tests().map(|test| part_of(test).to_owned()));
    let mut parts = BTreeSet::new();
    for name in grading.test_names().filter(|name| public.contains(part_of(name))) {
        if !optional::has(&name) && test_crates::main_tests().all(|test| test != name) {
            return Err(GradeError::Config {
                what: format!("`{name}` is not a public test, and its part is public"),
                facts: Indented(format!("students would find it in {}", points::FILE)),
                remedy: "give hidden tests a part of their own".to_owned(),
            });
        }
        parts.insert(part_of(&name).to_owned());
    }
    Ok(parts)
}

/// Limits the points file in `folder` to the parts of `stage` that are `public` or optional.
pub(super) fn write_points(
    folder: &Path,
    stage: &Stage,
    public: &BTreeSet<String>,
) -> Result<(), GradeError> {
    let grading = Grading::read_in_project(folder)?.with_optional(folder, &stage.parts)?;
    let mut parts = public | &grading.optional_parts();
    parts.retain(|part| stage.is_whole || stage.parts.contains(part));
    let path = folder.join(points::FILE);
    let limited = points::with_parts(&grading.text, &parts)
        .map_err(|error| GradeError::NotRead { path: path.clone(), why: error.to_string() })?;
    write_bytes(limited.as_bytes(), &path)
}

/// Makes `cargo test` in `folder` build and run only the parts in `grading`, which is its points file.
/// Returns the students' crates that they run.
pub(super) fn limit_battery(
    folder: &Path,
    stage: &Stage,
    grading: &Grading,
    unused: &[&str],
) -> Result<Vec<&'static str>, GradeError> {
    // A whole hand-out builds all its crates: an instructor may grade in it with hidden tests that
    // run any of them.
    let is_run = |krate: &&str| {
        stage.is_whole || grading.test_names().any(|test| grading.can_run(&test, krate))
    };
    let crates: Vec<_> =
        student_crates::names().filter(|it| !unused.contains(it)).filter(is_run).collect();
    let has_lab_5 = !grading.optional_parts().is_empty();
    manifests::limit_battery(folder, &crates, has_lab_5)?;
    write_bytes(binding::for_hand_out(&crates).as_bytes(), &folder.join(binding::FILE))?;
    // Students can name an optional part only in a whole hand-out whose course has chosen none.
    if has_lab_5 || !stage.is_whole {
        remove_folder(&folder.join(optional::POINTS_FOLDER))?;
    }
    Ok(crates)
}

/// Records that the hand-out in `folder` has only `parts`, for its next update.
pub(super) fn write_parts(folder: &Path, parts: &BTreeSet<String>) -> Result<(), GradeError> {
    let names: String = parts.iter().map(|part| format!("{part}\n")).collect();
    write_bytes(names.as_bytes(), &folder.join(STAGE_FILE))
}
