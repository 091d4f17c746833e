//! Chooses the earlier latent violation that gets the blame for a failure.
//!
//! Harmless latent violations occur in most runs, so coming first is not enough: the module `link`
//! must also connect the violation to the failure.

use lab_cluster::Findings;
use lab_rules::{Breach, Severity, Violation};
use labrt_host::RunErrorKind;

use crate::link::is_linked;
use crate::reasons::Guess;
use crate::rule_id::RuleId;
use crate::run::Run;

/// An earlier violation, and its link to the failure.
pub(crate) enum Earlier<'a> {
    /// The test has provoked the violation, or the violation breaks a rule that can cause the
    /// failure.
    Origin(&'a Violation),
    /// The failure proves a rule itself, but an earlier violation by the same server can have
    /// caused it.
    BeforeProof(&'a Violation),
    /// The violation is either linked to the failure, or has a rule that can cause it. The trail
    /// follows the failure, and the violation's rule is only a guess: the checkers report only the
    /// first violation of each kind, and there may be more.
    Possible(&'a Violation),
}

/// Chooses the earlier violation to blame, if any. `proven` and `guesses` come from a diagnosis of
/// the failure alone.
pub(crate) fn choose<'a>(
    run: &Run<'a>,
    proven: Option<RuleId>,
    guesses: &[Guess],
) -> Option<Earlier<'a>> {
    let findings = run.findings;
    // An assertion in correct code can fail because of the damage that a latent violation has done.
    // Next to any other proof, a latent violation may be a second bug.
    if proven.is_some() && run.failure.kind != RunErrorKind::Panic {
        return linked(run).find(|it| leads_to_violation(it, findings)).map(Earlier::BeforeProof);
    }
    let origin = provoked(run).or_else(|| with_common_rule(run));
    if let Some(origin) = origin.or_else(|| replaced_entries(run)) {
        return Some(Earlier::Origin(origin));
    }
    // A service has many ways to fail while its Raft shows harmless latent violations.
    if findings.setup.has_clients || guesses.first().is_some_and(Guess::is_strong) {
        return None;
    }
    let can_cause = |earlier: &&Violation| {
        let rules = findings.violation.as_ref().map_or(&[][..], |it| it.breach.rules);
        let is_safety = findings.violation.as_ref().is_some_and(|it| it.breach.is_safety());
        is_safety && earlier.breach.rules.first().is_some_and(|rule| rules.contains(rule))
    };
    linked(run).next().or_else(|| latent(findings).find(can_cause)).map(Earlier::Possible)
}

fn linked<'a>(run: &Run<'a>) -> impl Iterator<Item = &'a Violation> {
    latent(run.findings).filter(|earlier| is_linked(earlier, run))
}

/// The earlier latent violations that can have had an effect, in order.
fn latent(findings: &Findings) -> impl Iterator<Item = &Violation> {
    let has_cause = findings.violation.as_ref().is_none_or(|it| !it.breach.rules.is_empty());
    let has_effect = |breach: Breach| match breach {
        // The harness's own service tolerates a stale snapshot.
        Breach::STALE_SNAPSHOT => false,
        _ => {
            breach.severity == Severity::Latent
                && (findings.has_lost_state || !breach.is_missing_save)
        }
    };
    findings.warnings.iter().filter(move |it| has_cause && has_effect(it.breach))
}

/// Whether the server that failed also made the `earlier` violation, and its rule can cause the
/// failure.
fn leads_to_violation(earlier: &Violation, findings: &Findings) -> bool {
    let Some(last) = &findings.violation else { return false };
    let server = |it: &Violation| it.act_in_run()?.server();
    !earlier.breach.is_missing_save
        && !findings.frequent_latent.contains(&earlier.breach)
        && server(earlier).is_some_and(|it| Some(it) == server(last))
        && earlier.breach.rules.first().is_some_and(|it| last.breach.rules.contains(it))
}

/// The first linked violation whose main rule the test targets.
fn provoked<'a>(run: &Run<'a>) -> Option<&'a Violation> {
    linked(run).find(|it| it.breach.rules.first().is_some_and(|rule| run.test.targets(rule)))
}

/// The first linked violation that is rare in this run, and shares a rule with the failure or the
/// test.
fn with_common_rule<'a>(run: &Run<'a>) -> Option<&'a Violation> {
    let suspects = run.findings.violation.as_ref().map_or(Vec::new(), Violation::rules);
    let is_common = |rule: &&str| suspects.contains(rule) || run.test.targets(rule);
    linked(run).find(|it| {
        !run.findings.frequent_latent.contains(&it.breach) && it.breach.rules.iter().any(is_common)
    })
}

/// The linked step in which a follower took the entries of a deposed leader, if the failure shows a
/// wrong log. The rules of that violation are about terms, so it shares none with the failure.
fn replaced_entries<'a>(run: &Run<'a>) -> Option<&'a Violation> {
    if run.findings.violation.as_ref()?.breach != Breach::DIFFERENT_COMMANDS {
        return None;
    }
    linked(run).find(|it| it.breach == Breach::STALE_LEADER_ACCEPTED)
}
