//! Tells the rules that a failed run proves to be broken from those that it only suggests.

use lab_cluster::Notes;
use lab_record::{Fact, Hint};
use lab_rules::{Breach, Severity, Trail, Violation, rule};
use lab_trace::Trace;
use labrt_host::{Failure, FailureKind, Finding};

use crate::evidence::Explanation;
use crate::hints::hint;
use crate::locks::{rule_of_held_lock, rules_of_deadlock};
use crate::reasons::{Aim, Guess, Reasons};

/// A longer list is no advice.
const GUESSES_MAX: usize = 3;
/// Only a leader can break these rules.
const OF_LEADERS: [&str; 12] =
    ["E7", "E12", "C1", "C2", "C5", "C6", "R1", "R2", "R3", "B3", "B4", "N6"];
/// These rules count all servers. The rules of part 5C take their place if the voters can change.
const OF_FIXED_VOTERS: [&str; 2] = ["E7", "C2"];

/// The symptom of a failure, and its rules.
#[derive(Default)]
pub struct Diagnosis {
    /// The visible effect.
    pub symptom: &'static str,
    /// The earlier violation from which it has followed.
    pub origin: Option<Breach>,
    /// The first rule that the run proves to be broken.
    pub proven: Option<&'static str>,
    /// Other rules that may be broken, the likeliest first.
    pub guesses: Vec<Guess>,
    /// All rules whose violation can have this symptom in this run, with or without a reason.
    pub suspects: Vec<&'static str>,
    /// The events that led to it.
    pub trail: Vec<Fact>,
    /// Their lines. The one that is closest to the bug comes first.
    pub focus: Vec<String>,
    /// Advice for the proven rule, or else for the likeliest one.
    pub hint: Option<Hint>,
}

impl Diagnosis {
    /// Without a `trace`, there is no trail, and there are fewer reasons for guesses.
    pub fn of(
        failure: &Failure,
        findings: &[Finding],
        notes: &Notes,
        test: &Aim,
        trace: Option<&Trace>,
    ) -> Self {
        let after =
            |hazard: Option<&Violation>| Self::after(hazard, failure, findings, notes, test, trace);
        let own = after(None);
        // An assertion in correct code can fail because of the damage that a latent violation has done.
        // Next to any other proof, a latent violation may be a second bug.
        if own.proven.is_some() && failure.kind != FailureKind::Panic {
            let Some(first) = hazards(notes).find(|it| leads_to_violation(it, notes)) else {
                return own;
            };
            let mut earlier = after(Some(first));
            let proven = earlier.proven.or(own.proven);
            earlier.guesses.retain(|it| Some(it.rule) != proven);
            return Self { origin: Some(first.breach), proven, ..earlier };
        }
        // Harmless behaviour shows in most runs, so coming first is not enough to get the blame.
        let suspects = notes.violation.as_ref().map_or(Vec::new(), Violation::rules);
        let is_aim = |rule: &&str| test.is_aimed && test.rules.contains(rule);
        let provoked = hazards(notes).find(|it| it.breach.rules.first().is_some_and(is_aim));
        let symptom = notes
            .violation
            .as_ref()
            .map(|it| it.breach)
            .filter(|it| it.is_safety() && !it.is_vague);
        let has_same_rule = |it: &Violation| {
            symptom.is_some_and(|last| last.rules.first() == it.breach.rules.first())
        };
        let fits = |it: &&Violation| {
            !notes.frequent_hazards.contains(&it.breach)
                && it.breach.rules.iter().any(|rule| suspects.contains(rule) || is_aim(rule))
        };
        if let Some(related) = provoked.or_else(|| hazards(notes).find(fits)) {
            return Self { origin: Some(related.breach), ..after(Some(related)) };
        }
        let has_own_reason = notes.has_clients || own.guesses.first().is_some_and(Guess::is_strong);
        match hazards(notes).next().filter(|_| !has_own_reason) {
            Some(other) => Self {
                origin: has_same_rule(other).then_some(other.breach),
                ..after(Some(&other.clone().unproven_if(true)))
            },
            None => own,
        }
    }

    /// The diagnosis if this earlier `hazard` has caused the failure.
    fn after(
        hazard: Option<&Violation>,
        failure: &Failure,
        findings: &[Finding],
        notes: &Notes,
        test: &Aim,
        trace: Option<&Trace>,
    ) -> Self {
        let violation = notes.violation.as_ref().filter(|_| failure.kind == FailureKind::Host);
        let mut reasons = Reasons::default();
        let mut diagnosis = match violation {
            Some(violation) => Self::of_violation(violation, failure, notes, test),
            None => Self::of_runtime(failure, &mut reasons),
        };
        if let Some(hazard) = hazard {
            if let Some(asserted) = diagnosis.proven.filter(|_| violation.is_none()) {
                reasons.add_fact(asserted, "the assertion names it");
            }
            diagnosis.suspects.splice(..0, hazard.rules());
            diagnosis.proven = hazard.proven_rule();
            reasons.add_violation(hazard, "the earlier facts", notes.suspect);
        }
        if let Some(violation) = violation {
            reasons.add_violation(violation, "the facts above", notes.suspect);
            if notes.shard_notes.is_some() && violation.breach.move_rules == Some(&["M9"]) {
                reasons.add_fact("M9", "the facts above are about the snapshots of a group");
            }
        }
        if !notes.voters.is_empty() {
            diagnosis.replace_rules_of_fixed_voters();
        }
        // The trail of a panic or a deadlock belongs to its own thread.
        let shown = violation.and(hazard).or(violation);
        let evidence = trace.and_then(|it| Explanation::of(it, shown, (failure, findings), notes));
        let Explanation { trail, focus, clues, obeyed, has_lost_write, blame, advice, .. } =
            evidence.unwrap_or_default();
        let unsaved = missing_save(notes).filter(|_| has_lost_write && hazard.is_none());
        if let Some((breach, rule)) = unsaved {
            diagnosis.origin = Some(breach);
            reasons.add_origin(rule);
        }
        // A wrong step has few causes. If the trail rules out the usual one, the next takes its place.
        if let Some(breach) = shown.map(|it| it.breach).filter(|it| it.is_safety() && !it.is_vague)
            && let [usual, next, ..] = breach.rules
            && obeyed.contains(usual)
        {
            reasons.add_fact(
                next,
                &format!("the facts above fit it, and the trail is evidence against {usual}"),
            );
        }
        reasons.add_clues(clues, &mut diagnosis.suspects);
        // A test that gets no leader has provoked nothing yet.
        if violation.is_some_and(|it| !(it.breach.is_vague && it.breach.trail == Trail::Election)) {
            reasons.add_test(test, notes.suspect);
        }
        let proven = diagnosis.proven;
        diagnosis
            .suspects
            .retain(|it| violation.is_none() || proven == Some(it) || is_possible(it, notes));
        if let (None, Some(advice)) = (proven, blame) {
            let hint = Some(advice.into_hint(None));
            return Self { trail, focus, hint, ..diagnosis };
        }
        let mut candidates = diagnosis.suspects.clone();
        candidates.retain(|it| Some(*it) != proven && !obeyed.contains(it));
        let mut guesses = reasons.guesses(&candidates);
        guesses.truncate(GUESSES_MAX);
        let is_supported = |it: &&Guess| {
            it.has_evidence
                || shown.is_some_and(|shown| shown.breach.rules.first() == Some(&it.rule))
        };
        let likeliest = unsaved
            .map(|(_, rule)| rule)
            .or(proven)
            .or(guesses.first().filter(is_supported).map(|it| it.rule));
        // The advice for a vague symptom is about finding the rule.
        let breach = shown.map(|it| it.breach).filter(|it| {
            if it.is_vague { proven.is_none() } else { likeliest.is_some() || it.rules.is_empty() }
        });
        let hint = hint(likeliest, breach, advice);
        Self { guesses, trail, focus, hint, ..diagnosis }
    }

    fn replace_rules_of_fixed_voters(&mut self) {
        self.proven.take_if(|rule| OF_FIXED_VOTERS.contains(rule));
        if self.suspects.iter().any(|rule| OF_FIXED_VOTERS.contains(rule)) {
            self.suspects.retain(|rule| !OF_FIXED_VOTERS.contains(rule));
            self.suspects.splice(..0, ["J3", "J1", "J2", "J4", "J5", "J7"]);
        }
    }

    fn of_violation(violation: &Violation, failure: &Failure, notes: &Notes, test: &Aim) -> Self {
        let mut suspects = violation.rules();
        if notes.shard_notes.is_some() {
            // In a sharded service, a move is a likelier cause than the rules of a single group.
            suspects.splice(..0, move_rules(violation.breach, test.rules));
        }
        let mut proven = violation.proven_rule();
        if proven.is_none() && !violation.breach.is_safety() {
            proven = rule_of_held_lock(failure);
        }
        suspects.extend(proven);
        Self { symptom: violation.breach.symptom, proven, suspects, ..Self::default() }
    }

    /// A failure that the runtime has found.
    fn of_runtime(failure: &Failure, reasons: &mut Reasons) -> Self {
        let (proven, guess) = match failure.kind {
            FailureKind::Panic => (rule_of_assertion(&failure.message), None),
            FailureKind::WaitUnderLock => {
                // A thread that handles a request has the name of its method.
                let method = failure.thread.as_deref().unwrap_or_default().to_lowercase();
                let guess = ("N8", "the waiting thread handles a snapshot");
                (Some("L4"), method.contains("snapshot").then_some(guess))
            }
            FailureKind::DeadlockCycle => {
                let rules = rules_of_deadlock(failure);
                let reason =
                    "a full or unbuffered channel is in the cycle, and acts like a second lock";
                (rules.first().copied(), rules.get(1).map(|rule| (*rule, reason)))
            }
            FailureKind::StepLimit => (None, Some(("R3", "a thread takes steps without a pause"))),
            _ => (None, None),
        };
        let symptom = match failure.kind {
            FailureKind::WaitUnderLock => "a thread waits while it holds a lock",
            FailureKind::Panic if lab_record::Failure::is_placeholder(&failure.message) => {
                lab_record::Failure::UNWRITTEN_CODE
            }
            kind => kind.title(),
        };
        if let Some((rule, reason)) = guess {
            reasons.add_fact(rule, reason);
        }
        let suspects = proven.into_iter().chain(guess.map(|(rule, _)| rule)).collect();
        Self { symptom, proven, suspects, ..Self::default() }
    }
}

/// The earlier latent violations that can have had an effect, in order.
fn hazards(notes: &Notes) -> impl Iterator<Item = &Violation> {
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
fn leads_to_violation(hazard: &Violation, notes: &Notes) -> bool {
    let server = |it: &Violation| it.act_in_run()?.server();
    notes.violation.as_ref().is_some_and(|last| {
        !hazard.breach.is_missing_save
            && !notes.frequent_hazards.contains(&hazard.breach)
            && server(hazard).is_some_and(|it| Some(it) == server(last))
            && hazard.breach.rules.first().is_some_and(|it| last.breach.rules.contains(it))
    })
}

/// The gravest missing save that can cause the failure, and the rule that explains both.
fn missing_save(notes: &Notes) -> Option<(Breach, &'static str)> {
    let rules = notes.violation.as_ref()?.breach.rules;
    let unsaved = notes.warnings.iter().map(|it| it.breach).filter(|it| it.is_missing_save);
    let related =
        unsaved.filter_map(|it| Some((it, *it.rules.iter().find(|rule| rules.contains(rule))?)));
    related.min_by_key(|(it, _)| it.severity != Severity::Hazard)
}

/// An assertion of a submission may begin with the ID of the rule that it checks.
fn rule_of_assertion(message: &str) -> Option<&'static str> {
    // `assert_eq` puts its own words before those of the assertion.
    let own = message.strip_prefix("assertion `").and_then(|it| it.split_once("` failed: "));
    let (id, _) = own.map_or(message, |(_, own)| own).split_once(": ")?;
    Some(rule(id)?.id)
}

/// Whether a violation of this rule can be a cause in this run.
fn is_possible(rule: &str, notes: &Notes) -> bool {
    match rule {
        _ if notes.is_scripted && OF_LEADERS.contains(&rule) => false,
        "P1" => {
            let is_unsaved = notes.violation.as_ref().is_some_and(|it| it.breach.is_missing_save);
            notes.has_restarts || is_unsaved
        }
        "P2" | "P3" => notes.has_restarts,
        "N3" => {
            let mut all = notes.warnings.iter().chain(&notes.violation);
            notes.has_restarts
                && (notes.has_snapshots || all.any(|it| it.breach == Breach::APPLIED_AFTER_RESTART))
        }
        _ if rule == "K8" || rule == "M9" || rule.starts_with('N') => notes.has_snapshots,
        _ if rule.starts_with('K') => notes.has_clients || rule == "K10",
        _ => true,
    }
}

/// The rules about moves that may cause `breach`. Those of the test come first, in its order.
fn move_rules(breach: Breach, of_test: &[&str]) -> Vec<&'static str> {
    let mut rules = breach.move_rules.unwrap_or_default().to_vec();
    rules.sort_by_key(|rule| of_test.iter().position(|it| it == rule).unwrap_or(usize::MAX));
    rules
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_rule_of_the_test_comes_first_only_if_it_can_cause_the_symptom() {
        assert_eq!(
            move_rules(Breach::APPEND_LOST, &["M9", "M4"])[..5],
            ["M9", "M4", "M3", "M5", "M2"]
        );
        assert_eq!(move_rules(Breach::APPLIED_TWICE, &["M11"]), ["M6", "M7", "M9", "M1"]);
        assert_eq!(move_rules(Breach::TWO_VOTES, &["M9"]), [""; 0], "it is a mistake of Raft");
    }
}
