//! The rules that can explain a failure, and the reasons that its symptom gives for them.

use lab_cluster::Findings;
use lab_rules::{Breach, Violation};
use labrt_host::{RunError, RunErrorKind};

use crate::evidence::{Clue, Explanation, Strength};
use crate::locks::{rule_of_held_lock, rules_of_deadlock};
use crate::reasons::{Guess, Reasons};
use crate::rule_id::RuleId::{self, *};
use crate::rule_id::rule_of_assertion;
use crate::run::Run;

/// Only a leader can break these rules.
const LEADER_RULES: [RuleId; 12] = [E7, E12, C1, C2, C5, C6, R1, R2, R3, B3, B4, N6];
/// These rules count a majority of all servers.
const FIXED_VOTER_RULES: [RuleId; 2] = [E7, C2];
/// These rules replace `FIXED_VOTER_RULES` if the voters can change.
const CHANGING_VOTER_RULES: [RuleId; 6] = [J3, J1, J2, J4, J5, J7];

#[derive(Default)]
pub(crate) struct Suspects {
    /// The rule that the run proves to be broken.
    pub(crate) proven: Option<RuleId>,
    /// All rules that can have this symptom. In a tie of reasons, the first one wins.
    pub(crate) rules: Vec<RuleId>,
    pub(crate) reasons: Reasons,
}

impl Suspects {
    /// Collects the suspects of the failure. If there is an `earlier` violation, its suspects come
    /// first, and only that violation can prove a rule.
    pub(crate) fn new(run: &Run<'_>, earlier: Option<&Violation>) -> Self {
        let mut suspects = match run.violation() {
            Some(violation) => Self::from_violation(violation, run),
            None => Self::from_runtime(run.failure),
        };
        if let Some(earlier) = earlier {
            suspects.add_earlier(earlier, run);
        }
        if let Some(violation) = run.violation() {
            suspects.add_reasons_of_symptom(violation, run.findings);
        }
        if !run.findings.voters.is_empty() {
            suspects.replace_rules_of_fixed_voters();
        }
        suspects
    }

    fn from_violation(violation: &Violation, run: &Run<'_>) -> Self {
        let mut rules = Vec::new();
        if run.findings.shard_notes.is_some() {
            // In a sharded service, a move is a likelier cause than the rules of a single group.
            rules = move_rules(violation.breach, run.test.rules);
        }
        rules.extend(RuleId::parse_all(&violation.rules()));
        let mut proven = violation.proven_rule().and_then(RuleId::parse);
        if proven.is_none() && !violation.breach.is_safety() {
            proven = rule_of_held_lock(run.failure);
        }
        rules.extend(proven);
        Self { proven, rules, ..Self::default() }
    }

    /// The suspects of a failure that the runtime has found.
    fn from_runtime(failure: &RunError) -> Self {
        let (proven, guess) = match failure.kind {
            RunErrorKind::Panic => (rule_of_assertion(&failure.message), None),
            RunErrorKind::WaitUnderLock => (Some(L4), None),
            RunErrorKind::DeadlockCycle => {
                let rules = rules_of_deadlock(failure);
                let reason =
                    "a full or unbuffered channel is in the cycle, and acts like a second lock";
                (rules.first().copied(), rules.get(1).map(|rule| (*rule, reason)))
            }
            RunErrorKind::StepLimit => (None, Some((R3, "a thread takes steps without a pause"))),
            _ => (None, None),
        };
        let mut suspects = Self { proven, rules: Vec::from_iter(proven), ..Self::default() };
        if let Some((rule, reason)) = guess {
            suspects.rules.push(rule);
            suspects.reasons.add_fact(rule, reason);
        }
        suspects
    }

    fn add_earlier(&mut self, earlier: &Violation, run: &Run<'_>) {
        if let Some(asserted) = self.proven
            && run.violation().is_none()
        {
            self.reasons.add_fact(asserted, "the assertion names it");
        }
        self.rules.splice(..0, RuleId::parse_all(&earlier.rules()));
        self.proven = earlier.proven_rule().and_then(RuleId::parse);
        self.reasons.add_violation(earlier, "the earlier facts", run.findings.setup.suspect);
    }

    /// Adds the rules of a violation that the run does not link to the failure.
    pub(crate) fn add_other(&mut self, other: &Violation, run: &Run<'_>) {
        self.rules.splice(..0, RuleId::parse_all(&other.rules()));
        self.reasons.add_violation(other, "the facts under `other`", run.findings.setup.suspect);
        if !run.findings.voters.is_empty() {
            self.replace_rules_of_fixed_voters();
        }
    }

    fn add_reasons_of_symptom(&mut self, violation: &Violation, findings: &Findings) {
        self.reasons.add_violation(violation, "the facts above", findings.setup.suspect);
        // If only one rule about moves can have a symptom, that symptom is typical of it.
        if findings.shard_notes.is_some()
            && let [only] = move_rules(violation.breach, &[])[..]
        {
            self.reasons.add_fact(only, "the facts above are typical when this rule is broken");
        }
    }

    fn replace_rules_of_fixed_voters(&mut self) {
        self.proven.take_if(|rule| FIXED_VOTER_RULES.contains(rule));
        if self.rules.iter().any(|rule| FIXED_VOTER_RULES.contains(rule)) {
            self.rules.retain(|rule| !FIXED_VOTER_RULES.contains(rule));
            self.rules.splice(..0, CHANGING_VOTER_RULES);
        }
    }

    /// Takes the clues from the trail of `breach`. A strong one makes its rule a suspect.
    pub(crate) fn add_evidence(&mut self, evidence: &mut Explanation, breach: Option<Breach>) {
        // A wrong step has few causes. If the trail rules out the usual one, the next takes its place.
        if let Some(breach) = breach
            && breach.is_safety()
            && !breach.is_vague
            && let [usual, next, ..] = RuleId::parse_all(breach.rules)[..]
            && evidence.obeyed.contains(&usual)
        {
            let reason = format!(
                "the facts above fit it, and the trail is evidence against {}",
                usual.as_str()
            );
            self.reasons.add_clue(Clue { rule: next, strength: Strength::Sign, reason });
        }
        for clue in evidence.clues.drain(..) {
            if clue.strength == Strength::Strong && !self.rules.contains(&clue.rule) {
                self.rules.push(clue.rule);
            }
            self.reasons.add_clue(clue);
        }
    }

    /// Removes the rules about things that this run does not have, such as restarts.
    pub(crate) fn remove_impossible(&mut self, run: &Run<'_>) {
        // The runtime names only rules about threads and locks, or what the submission has asserted.
        if run.violation().is_some() {
            self.rules
                .retain(|rule| self.proven == Some(*rule) || is_possible(*rule, run.findings));
        }
    }

    /// The unproven rules that have a reason, the likeliest first.
    pub(crate) fn guesses(&self, obeyed: &[RuleId]) -> Vec<Guess> {
        let mut candidates = self.rules.clone();
        candidates.retain(|rule| Some(*rule) != self.proven && !obeyed.contains(rule));
        self.reasons.guesses(&candidates)
    }
}

/// Whether a violation of this rule can be a cause in this run.
fn is_possible(rule: RuleId, findings: &Findings) -> bool {
    if findings.setup.is_scripted && LEADER_RULES.contains(&rule) {
        return false;
    }
    match rule {
        P1 => {
            let is_unsaved =
                findings.violation.as_ref().is_some_and(|it| it.breach.is_missing_save);
            findings.has_restarts() || is_unsaved
        }
        P2 | P3 => findings.has_restarts(),
        N3 => {
            let mut all = findings.warnings.iter().chain(&findings.violation);
            findings.has_restarts()
                && (findings.has_snapshots
                    || all.any(|it| it.breach == Breach::APPLIED_AFTER_RESTART))
        }
        K8 | M9 => findings.has_snapshots,
        // K10 needs no clients: Raft by itself can be too slow to send a new command.
        K10 => true,
        _ if rule.letter() == "N" => findings.has_snapshots,
        _ if rule.letter() == "K" => findings.setup.has_clients,
        _ => true,
    }
}

/// The rules about moves that may cause `breach`. Those of the test come first, in its order.
fn move_rules(breach: Breach, test_rules: &[&str]) -> Vec<RuleId> {
    let mut rules = RuleId::parse_all(breach.move_rules.unwrap_or_default());
    rules.sort_by_key(|rule| {
        test_rules.iter().position(|it| *it == rule.as_str()).unwrap_or(usize::MAX)
    });
    rules
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_rule_of_the_test_comes_first_only_if_it_can_cause_the_symptom() {
        assert_eq!(move_rules(Breach::APPEND_LOST, &["M9", "M4"])[..5], [M9, M4, M3, M5, M2]);
        assert_eq!(move_rules(Breach::APPLIED_TWICE, &["M11"]), [M6, M7, M9, M1]);
        assert_eq!(move_rules(Breach::TWO_VOTES, &["M9"]), [], "it is a bug of Raft");
    }
}
