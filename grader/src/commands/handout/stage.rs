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
use crate::lab::{STAGE_FILE, student_crates};
use crate::support::files::{files_below, write_bytes};

/// The parts of the hand-out in `folder`. Empty if it has all.
pub(super) fn parts_in(folder: &Path) -> BTreeSet<String> {
    let text = fs::read_to_string(folder.join(STAGE_FILE)).unwrap_or_default();
    text.split_whitespace().map(str::to_owned).collect()
}

/// The parts of the project's points file that are not hidden.
pub(super) fn public_parts(project: &Path) -> Result<BTreeSet<String>, GradeError> {
    let sources = project.join("tests/src");
    let files = files_below(&sources).map_err(GradeError::not_written(&sources))?;
    let text: String = files.iter().filter_map(|file| fs::read_to_string(file).ok()).collect();
    let code: String = text.lines().filter(|line| !line.trim_start().starts_with("//")).collect();
    let words: BTreeSet<&str> = code.split(|it: char| !it.is_alphanumeric() && it != '_').collect();
    let grading = Grading::of_project(project)?;
    let mut parts = BTreeSet::new();
    for name in grading.test_names().filter(|name| words.contains(part_of(name))) {
        if name.split("::").any(|word| !words.contains(word)) {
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

/// Leaves only `parts` in the points file of the hand-out in `folder`.
pub(super) fn limit_points(folder: &Path, parts: &BTreeSet<String>) -> Result<(), GradeError> {
    let path = folder.join(points::FILE);
    let text = fs::read_to_string(&path).map_err(GradeError::not_written(&path))?;
    let limited = points::with_parts(&text, parts)
        .map_err(|error| GradeError::NotRead { path: path.clone(), why: error.to_string() })?;
    write_bytes(limited.as_bytes(), &path)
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
    let replace = |file: &str, from: String, to: &str| {
        let path = folder.join(file);
        let text = fs::read_to_string(&path).map_err(GradeError::not_written(&path))?;
        write_bytes(text.replace(&from, to).as_bytes(), &path)
    };
    for krate in student_crates::names() {
        if !grading.test_names().any(|test| grading.can_run(&test, krate)) {
            let comment = format!("\n# No part of this stage runs {krate}.");
            replace("tests/Cargo.toml", format!("\n{krate}.workspace = true"), &comment)?;
            replace(binding::FILE, format!("without = \"{krate}\""), "true")?;
        }
    }
    Ok(())
}
