//! The notes of a trial: violations that did not fail its test, and what the runtime has noticed.

use lab_report::Note;
use lab_rules::{Severity, Violation};
use labrt_host::{RuntimeWarning, WarningKind};

use crate::test::Battery;

/// Turns a warning into a note. The note is the same in every run, so that a report can show it
/// once.
pub(crate) fn from_violation(warning: &Violation, battery: Battery<'_>) -> Note {
    let rule = warning.proven_rule();
    let guess = if rule.is_none() { warning.breach.rules.first().copied() } else { None };
    Note::Warning {
        violation: Some(warning.breach.name().to_owned()),
        symptom: warning.breach.symptom.to_owned(),
        rule: rule.map(str::to_owned),
        guess: guess.map(str::to_owned),
        test: battery.test_targeting(warning.breach).map(|test| test.name.to_owned()),
        is_hazard: warning.breach.severity == Severity::Latent,
    }
}

pub(crate) fn from_runtime(warning: &RuntimeWarning) -> Note {
    let RuntimeWarning { kind, thread, machine, at, count, .. } = warning;
    let rule = match kind {
        WarningKind::WaitUnderLock { .. } => Some("L4"),
        WarningKind::ForgottenNotify { .. } => Some("S2"),
        WarningKind::ForeignCall { .. } | WarningKind::BusyLoop { .. } => None,
    };
    let label = rule.map(|rule| format!("rule {rule}: ")).unwrap_or_default();
    let machine =
        machine.as_ref().map_or(String::new(), |machine| format!(" of machine '{machine}'"));
    let times = if *count > 1 { format!(", {count} times") } else { String::new() };
    let occasion = format!("thread '{thread}'{machine}, at {}{times}", lab_report::seconds(*at));
    Note::Runtime { words: format!("{label}{kind}"), occasion, rule: rule.map(str::to_owned) }
}
