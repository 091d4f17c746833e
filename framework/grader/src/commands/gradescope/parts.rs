//! Decides which parts the autograder grades, so that packed hidden tests really run.

use std::collections::BTreeSet;

use crate::error::GradeError;
use crate::lab::points::{Grading, part_of};
use crate::lab::{optional, student_crates, test_crates};
use crate::run::selection::select;

/// The `named` parts. If they have no hidden test, adds the hidden part that goes with them.
pub(super) fn with_hidden(
    mut named: Vec<String>,
    grading: &Grading,
) -> Result<Vec<String>, GradeError> {
    let selected = select(&named, grading)?;
    let is_public =
        |test: &str| optional::has(test) || test_crates::main_tests().any(|it| it == test);
    let hidden: Vec<_> = grading.test_names().filter(|test| !is_public(test)).collect();
    match (&grading.hidden, hidden.first()) {
        (None, None) => return Ok(named),
        (None, Some(test)) => {
            let why = format!("`{test}` has points, and is not a public test");
            return Err(GradeError::usage(why, "the same command with --hidden DIR"));
        }
        (Some(folder), None) => {
            let why = format!("no hidden test in `{}` has points", folder.display());
            let instead = "the same command, when a grading.toml in that folder has their part";
            return Err(GradeError::usage(why, instead));
        }
        (Some(_), Some(_)) => {}
    }
    let are_assigned = hidden.iter().all(|test| grading.companion_of(test).is_some());
    if are_assigned || selected.iter().any(|test| hidden.contains(test)) {
        return Ok(named);
    }
    // A hidden part of a later deadline would cost every student its points.
    let is_needed = |tests: &[String], krate: &str| tests.iter().any(|it| grading.needs(it, krate));
    let is_due =
        student_crates::names().all(|it| !is_needed(&hidden, it) || is_needed(&selected, it));
    let parts: BTreeSet<_> = hidden.iter().map(|test| part_of(test).to_owned()).collect();
    if parts.len() == 1 && is_due {
        named.extend(parts);
        return Ok(named);
    }
    let why = format!(
        "it is not clear which hidden parts go with {}; there are {}",
        named.join(" "),
        parts.into_iter().collect::<Vec<_>>().join(", ")
    );
    Err(GradeError::usage(
        why,
        "the same command with all parts that are due, also the hidden ones",
    ))
}
