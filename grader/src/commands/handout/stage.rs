//! Limits a hand-out to the parts that are out so far, and keeps hidden tests out of its points.
//!
//! The sources of all public tests stay in it. So a hand-out has the same framework at each stage,
//! and a seed repeats the same run for the student and for the instructor.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use crate::build::binding;
use crate::error::{GradeError, Indented};
use crate::lab::points::{self, Grading, part_of};
use crate::lab::{STAGE_FILE, optional, student_crates};
use crate::support::files::{files_below, remove_folder, write_bytes};

const MANIFEST: &str = "tests/Cargo.toml";

/// The parts of a hand-out.
pub(super) struct Stage {
    /// Whether it has all public parts of the project's points file, also those of a later release.
    pub(super) is_whole: bool,
    /// The parts that somebody has named. Only optional ones add to a whole hand-out.
    pub(super) parts: BTreeSet<String>,
}

impl Stage {
    /// Only these `parts`, or a whole hand-out if there are none.
    pub(super) fn of(parts: BTreeSet<String>) -> Self {
        Stage { is_whole: parts.is_empty(), parts }
    }

    pub(super) fn of_hand_out(folder: &Path) -> Self {
        let text = fs::read_to_string(folder.join(STAGE_FILE)).unwrap_or_default();
        let mut stage = Stage::of(text.split_whitespace().map(str::to_owned).collect());
        // An update replaces a damaged points file.
        if stage.is_whole
            && let Ok(grading) = Grading::of_project(folder)
        {
            stage.parts = grading.optional_parts();
        }
        stage
    }
}

/// The parts of the project's points file that are not hidden.
pub(super) fn public_parts(project: &Path) -> Result<BTreeSet<String>, GradeError> {
    let sources = project.join("tests/src");
    let files = files_below(&sources).map_err(GradeError::not_written(&sources))?;
    let text: String = files.iter().filter_map(|file| fs::read_to_string(file).ok()).collect();
    let code: String = text.lines().filter(|line| !line.trim_start().starts_with("//")).collect();
    let words: BTreeSet<&str> = code.split(|it: char| !it.is_alphanumeric() && it != '_').collect();
    let grading = Grading::of_project(project)?;
    let mut parts = grading.optional_parts();
    // A hidden part may have the name of an optional one.
    let unused = &optional::parts(|_| true) - &parts;
    let is_public = |part: &str| words.contains(part) && !unused.contains(part);
    for name in grading.test_names().filter(|name| is_public(part_of(name))) {
        if !optional::has(&name) && name.split("::").any(|word| !words.contains(word)) {
            return Err(GradeError::Config {
                what: format!("`{name}` is not a public test, and its part is public"),
                facts: Indented(format!("students would find it in {}", points::FILE)),
                mend: "give hidden tests a part of their own".to_owned(),
            });
        }
        parts.insert(part_of(&name).to_owned());
    }
    Ok(parts)
}

/// Gives the points file in `folder` the parts of `stage`, as far as they are `public` or optional.
pub(super) fn write_points(
    folder: &Path,
    stage: &Stage,
    public: &BTreeSet<String>,
) -> Result<(), GradeError> {
    let grading = Grading::of_project(folder)?.with_optional(folder, &stage.parts)?;
    let mut parts = public | &grading.optional_parts();
    parts.retain(|part| stage.is_whole || stage.parts.contains(part));
    let path = folder.join(points::FILE);
    let limited = points::with_parts(&grading.text, &parts)
        .map_err(|error| GradeError::NotRead { path: path.clone(), why: error.to_string() })?;
    write_bytes(limited.as_bytes(), &path)
}

/// Makes `cargo test` in `folder` build the optional parts that have points there. Students can name others
/// only in a whole hand-out whose course has chosen none.
pub(super) fn limit_optional_parts(folder: &Path, stage: &Stage) -> Result<(), GradeError> {
    let has_any = !Grading::of_project(folder)?.optional_parts().is_empty();
    if has_any {
        replace(&folder.join(MANIFEST), "\ndefault = [", "\ndefault = [\"extensions\", ")?;
    }
    if has_any || !stage.is_whole {
        remove_folder(&folder.join(optional::POINTS_FOLDER))?;
    }
    Ok(())
}

/// Makes `cargo test` in `folder` run only the tests that have points there.
pub(super) fn limit_tests(folder: &Path) -> Result<(), GradeError> {
    let code = r#"const POINTS: Option<&str> = Some(include_str!("../grading.toml"));"#;
    binding::replace_constant(folder, "POINTS", code)
        .map_err(GradeError::not_written(folder.join(binding::FILE)))
}

/// Notes that the hand-out in `folder` has only `parts`, for its next update.
pub(super) fn write_parts(folder: &Path, parts: &BTreeSet<String>) -> Result<(), GradeError> {
    let names: String = parts.iter().map(|part| format!("{part}\n")).collect();
    write_bytes(names.as_bytes(), &folder.join(STAGE_FILE))
}

/// Makes `cargo test` in `folder` compile only the students' crates that its tests run.
pub(super) fn limit_crates(folder: &Path) -> Result<(), GradeError> {
    let grading = Grading::of_project(folder)?;
    for krate in student_crates::names() {
        if !grading.test_names().any(|test| grading.can_run(&test, krate)) {
            let comment = format!("\n# No part of this stage runs {krate}.");
            replace(&folder.join(MANIFEST), &format!("\n{krate}.workspace = true"), &comment)?;
            replace(&folder.join(binding::FILE), &format!("without = \"{krate}\""), "true")?;
        }
    }
    Ok(())
}

fn replace(path: &Path, from: &str, to: &str) -> Result<(), GradeError> {
    let text = fs::read_to_string(path).map_err(GradeError::not_written(path))?;
    write_bytes(text.replace(from, to).as_bytes(), path)
}
