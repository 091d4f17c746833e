//! Distinguishes a panic of the battery from a panic of the submission, by its source location.

use lab_report::places::is_battery_file;
use labrt_host::{RunError, RunErrorKind};

/// The location of a panic, as `file:line:column`. `None` for any other failure.
pub(crate) fn place_of_panic(failure: &RunError) -> Option<String> {
    // The runtime adds the last line, so a submission's text cannot forge it.
    let place = failure.message.lines().last()?.strip_prefix("at ")?;
    (failure.kind == RunErrorKind::Panic).then(|| place.replace('\\', "/"))
}

/// Whether the harness or a scenario of the battery has panicked. An instructor's test is neither: it
/// may fail a submission with an assertion.
pub(crate) fn is_own_panic(failure: &RunError) -> bool {
    let Some(place) = place_of_panic(failure) else { return false };
    // A submission's `make` with `#[track_caller]` would report its panics at the call in this
    // file.
    let calls_submission = place.contains("/submission.rs");
    // A thread without a machine never runs the submission's code, so its panic in std is the
    // battery's.
    let is_in_std = place.contains("library/") && failure.machine.is_none();
    is_battery_file(&place) && !calls_submission || is_in_std
}
