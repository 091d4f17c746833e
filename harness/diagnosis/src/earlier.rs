//! Chooses the earlier latent violation that gets the blame for a failure.
//!
//! Harmless behaviour shows in most runs, so coming first is not enough: `link` must agree.

use lab_cluster::Notes;
use lab_rules::{Breach, Severity, Violation};
use labrt_host::FailureKind;

use crate::link::is_linked;
use crate::reasons::Guess;
use crate::rule_id::RuleId;
use crate::run::Run;

/// An earlier violation, and its link to the failure.
pub(crate) enum Earlier<'a> {
    /// The test has provoked it, or it breaks a rule that can cause the failure.
    Origin(&'a Violation),
    /// The failure proves a rule itself, but the same server made this step before, which can cause it.
    BeforeProof(&'a Violation),
    /// It is either near the failure, or has a rule that can cause it. The trail follows the failure, and
    /// its rule is only a guess: the checkers report the first violation of a kind, and there may be more.
    Possible(&'a Violation),
}

/// `proven` and `guesses` are those of the failure alone.
pub(crate) fn choose<'a>(
    run: &Run<'a>,
    proven: Option<RuleId>,
    guesses: &[Guess],
) -> Option<Earlier<'a>> {
    let notes = run.notes;
    // An assertion in correct code can fail because of the damage that a latent violation has done.
    // Next to any other proof, a latent violation may be a second bug.
    if proven.is_some() && run.failure.kind != FailureKind::Panic {
        return linked(run).find(|it| leads_to_violation(it, notes)).map(Earlier::BeforeProof);
    }
    if let Some(origin) = provoked(run).or_else(|| with_common_rule(run)) {
        return Some(Earlier::Origin(origin));
    }
    // A service has many ways to fail while its Raft shows harmless latent violations.
    if notes.has_clients || guesses.first().is_some_and(Guess::is_strong) {
        return None;
    }
    let can_cause = |earlier: &&Violation| {
        let rules = notes.violation.as_ref().map_or(&[][..], |it| it.breach.rules);
        let is_safety = notes.violation.as_ref().is_some_and(|it| it.breach.is_safety());
        is_safety && earlier.breach.rules.first().is_some_and(|rule| rules.contains(rule))
    };
    linked(run).next().or_else(|| latent(notes).find(can_cause)).map(Earlier::Possible)
}

fn linked<'a>(run: &Run<'a>) -> impl Iterator<Item = &'a Violation> {
    latent(run.notes).filter(|earlier| is_linked(earlier, run))
}

/// The earlier latent violations that can have had an effect, in order.
fn latent(notes: &Notes) -> impl Iterator<Item = &Violation> {
    let has_cause = notes.violation.as_ref().is_none_or(|it| !it.breach.rules.is_empty());
    let has_effect = |breach: Breach| match breach {
        // The service of the harness copes with it.
        Breach::STALE_SNAPSHOT => false,
        _ => {
            breach.severity == Severity::Hazard && (notes.has_lost_state || !breach.is_missing_save)
        }
    };
    notes.warnings.iter().filter(move |it| has_cause && has_effect(it.breach))
}

/// Whether the server that has failed made this earlier step, and its rule can cause the failure.
fn leads_to_violation(earlier: &Violation, notes: &Notes) -> bool {
    let Some(last) = &notes.violation else { return false };
    let server = |it: &Violation| it.act_in_run()?.server();
    !earlier.breach.is_missing_save
        && !notes.frequent_hazards.contains(&earlier.breach)
        && server(earlier).is_some_and(|it| Some(it) == server(last))
        && earlier.breach.rules.first().is_some_and(|it| last.breach.rules.contains(it))
}

/// The first one whose main rule the test targets.
fn provoked<'a>(run: &Run<'a>) -> Option<&'a Violation> {
    linked(run).find(|it| it.breach.rules.first().is_some_and(|rule| run.test.targets(rule)))
}

/// The first one that is rare in this run, and shares a rule with the failure or the test.
fn with_common_rule<'a>(run: &Run<'a>) -> Option<&'a Violation> {
    let suspects = run.notes.violation.as_ref().map_or(Vec::new(), Violation::rules);
    let is_common = |rule: &&str| suspects.contains(rule) || run.test.targets(rule);
    linked(run).find(|it| {
        !run.notes.frequent_hazards.contains(&it.breach) && it.breach.rules.iter().any(is_common)
    })
}

/// The gravest missing save that can cause the failure, and the rule that explains both.
pub(crate) fn missing_save(notes: &Notes) -> Option<(Breach, RuleId)> {
    let rules = notes.violation.as_ref()?.breach.rules;
    let with_common_rule = |breach: Breach| {
        let rule = breach.rules.iter().find(|rule| rules.contains(rule))?;
        Some((breach, RuleId::parse(rule)?))
    };
    let unsaved =
        notes.warnings.iter().map(|warning| warning.breach).filter(|breach| breach.is_missing_save);
    unsaved.filter_map(with_common_rule).min_by_key(|(it, _)| it.severity != Severity::Hazard)
}
