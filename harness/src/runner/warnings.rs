//! The words for a breach that did not fail its test.

use crate::rules::{Severity, Violation};
use crate::test::Battery;

/// The beginning of each such note.
pub(super) const PREFIX: &str = "warning: ";

/// The symptom, with its rule if that is proven.
pub(super) fn title(warning: &Violation) -> String {
    let rule = warning.proven_rule().map_or(String::new(), |rule| format!(" (rule {rule})"));
    format!("{}{rule}", warning.breach.symptom)
}

/// The note about a warning. It is the same in every run, so that a report can show it once.
pub(super) fn note(warning: &Violation, battery: Battery<'_>) -> String {
    let aimed = warning.breach.rules.first().and_then(|rule| battery.test_about(rule));
    let aimed = aimed.map_or("an aimed test", |test| test.name);
    let others =
        if warning.breach.severity == Severity::Hazard { " and the random runs" } else { "" };
    format!("{PREFIX}{}; this can fail {aimed}{others}", title(warning))
}
