//! Ranks the rules by the reasons that a run gives for them. A rule without a reason is not
//! guessed.
//!
//! A rule with a strong reason comes first. After that, rules rank by how many sources agree: the
//! trail, the symptom, and the test.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use lab_rules::Violation;

use crate::evidence::{Clue, Strength};
use crate::purpose::TestPurpose;
use crate::rule_id::RuleId;

/// A rule that may be broken.
#[derive(Clone, Debug)]
pub struct Guess {
    pub rule: RuleId,
    /// The reason for the guess. A report prints it after "because".
    pub reason: String,
    /// Whether evidence from the run points to the rule, and not only the purpose of the test.
    pub(crate) has_evidence: bool,
    strength: Strength,
    /// The source of `reason`.
    source: Source,
    source_count: u32,
}

impl Guess {
    /// The number of sources that agree on it. A strong reason counts as one more.
    pub fn clarity(&self) -> u32 {
        self.source_count + u32::from(self.is_strong())
    }

    /// Whether the trail points to it, or two sources agree.
    pub(crate) fn is_supported(&self) -> bool {
        self.source == Source::Trail || self.clarity() > 1
    }

    pub(crate) fn is_strong(&self) -> bool {
        self.strength == Strength::Strong
    }
}

/// The origin of a reason. A guess shows the reason from the first of these, which is the most specific.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Source {
    Trail,
    Symptom,
    Test,
}

#[derive(Default)]
pub(crate) struct Reasons(Vec<(Source, Clue)>);

impl Reasons {
    fn add(&mut self, source: Source, rule: RuleId, strength: Strength, reason: String) {
        self.0.push((source, Clue { rule, strength, reason }));
    }

    pub(crate) fn add_fact(&mut self, rule: RuleId, reason: &str) {
        self.add(Source::Symptom, rule, Strength::Sign, reason.to_owned());
    }

    /// Adds the reasons that `violation` gives. `place` names the part of the report that shows it,
    /// such as "the facts above".
    pub(crate) fn add_violation(
        &mut self,
        violation: &Violation,
        place: &str,
        provoked: Option<&str>,
    ) {
        let reason = format!("{place} point to it");
        if let Some(cause) = violation.likely_cause().and_then(RuleId::parse) {
            self.add(Source::Symptom, cause, Strength::Strong, reason.clone());
        }
        if !violation.breach.is_vague
            && let Some(first) = RuleId::first_of(violation.breach.rules)
        {
            self.add_fact(first, &format!("{place} are typical when this rule is broken"));
        }
        if violation.suspect != provoked
            && let Some(suspect) = violation.suspect.and_then(RuleId::parse)
        {
            self.add_fact(suspect, &reason);
        }
    }

    pub(crate) fn add_clue(&mut self, clue: Clue) {
        self.0.push((Source::Trail, clue));
    }

    /// Adds the rules that the test targets as reasons. `provoked` is the rule that the scenario
    /// has named.
    pub(crate) fn add_test(&mut self, test: &TestPurpose, provoked: Option<&'static str>) {
        let target = if test.is_targeted { test.rules.first().copied() } else { None };
        for rule in provoked.into_iter().chain(target).filter_map(RuleId::parse) {
            self.add(
                Source::Test,
                rule,
                Strength::Sign,
                format!("this test targets it: {}", test.title),
            );
        }
    }

    /// Those `candidates` that have a reason, the likeliest first. Their order decides a tie.
    pub(crate) fn guesses(&self, candidates: &[RuleId]) -> Vec<Guess> {
        let mut guesses: Vec<Guess> = Vec::new();
        for rule in candidates {
            if guesses.iter().all(|known| known.rule != *rule) {
                guesses.extend(self.guess(*rule));
            }
        }
        guesses.sort_by_key(|guess| {
            (Reverse((guess.strength, guess.source_count)), guess.source != Source::Trail)
        });
        // Next to a strong reason, a single weak one would only distract.
        if guesses.first().is_some_and(|first| first.strength == Strength::Strong) {
            guesses.retain(|guess| guess.clarity() > 1);
        }
        guesses
    }

    fn guess(&self, rule: RuleId) -> Option<Guess> {
        let own = self.0.iter().filter(|(_, clue)| clue.rule == rule);
        let (source, best) =
            own.clone().min_by_key(|(source, clue)| (*source, Reverse(clue.strength)))?;
        let strength = own.clone().map(|(_, clue)| clue.strength).max()?;
        let sources: BTreeSet<Source> = own.map(|(source, _)| *source).collect();
        Some(Guess {
            rule,
            reason: best.reason.clone(),
            has_evidence: sources.iter().any(|it| *it != Source::Test),
            strength,
            source: *source,
            source_count: sources.len() as u32,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::rule_id::RuleId::{E5, E7, L5};

    fn order(reasons: &[(Source, RuleId, Strength)]) -> Vec<RuleId> {
        let mut all = Reasons::default();
        for (source, rule, strength) in reasons {
            all.add(*source, *rule, *strength, String::new());
        }
        all.guesses(&[E5, E7, L5]).iter().map(|it| it.rule).collect()
    }

    #[test]
    fn a_strong_clue_beats_two_weak_sources_and_hides_a_single_one() {
        let reasons = [
            (Source::Symptom, E5, Strength::Sign),
            (Source::Test, E5, Strength::Sign),
            (Source::Trail, E7, Strength::Sign),
            (Source::Trail, L5, Strength::Strong),
        ];
        assert_eq!(order(&reasons), [L5, E5]);
        assert_eq!(order(&reasons[..3]), [E5, E7]);
    }

    #[test]
    fn two_reasons_from_one_source_count_once() {
        let symptom = (Source::Symptom, E7, Strength::Sign);
        let clue = (Source::Trail, L5, Strength::Sign);
        assert_eq!(order(&[symptom, symptom, clue]), [L5, E7]);
        assert_eq!(order(&[symptom, (Source::Test, E7, Strength::Sign), clue]), [E7, L5]);
    }
}
