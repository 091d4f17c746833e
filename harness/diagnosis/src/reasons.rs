//! Ranks the rules by the reasons that a run gives for them. A rule without a reason is no guess.
//!
//! A rule with a strong reason comes first. Then it counts how many sources agree: the trail, the
//! symptom, and the test.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use lab_rules::Violation;

use crate::evidence::{Clue, Strength};

/// The things that a test says about the rules which it may find broken.
pub struct Aim {
    /// The title of the test.
    pub title: &'static str,
    /// Its rules, the main one first.
    pub rules: &'static [&'static str],
    /// Whether it provokes a violation of the first.
    pub is_aimed: bool,
}

/// A rule that may be broken.
#[derive(Clone, Debug)]
pub struct Guess {
    pub rule: &'static str,
    /// It continues the word "because".
    pub reason: String,
    /// Whether the run points to it, and not only the purpose of the test.
    pub(crate) has_evidence: bool,
    strength: Strength,
    source_count: u32,
}

impl Guess {
    /// The number of sources that agree on it. A strong reason counts as one more.
    pub fn clarity(&self) -> u32 {
        self.source_count + u32::from(self.is_strong())
    }

    pub(crate) fn is_strong(&self) -> bool {
        self.strength == Strength::Strong
    }
}

/// In the order in which a reader would like to hear them.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Source {
    Trail,
    Symptom,
    Test,
}

#[derive(Default)]
pub(crate) struct Reasons(Vec<(Source, Clue)>);

impl Reasons {
    fn add(&mut self, source: Source, rule: &'static str, strength: Strength, reason: String) {
        self.0.push((source, Clue { rule, strength, reason }));
    }

    pub(crate) fn add_fact(&mut self, rule: &'static str, reason: &str) {
        self.add(Source::Symptom, rule, Strength::Sign, reason.to_owned());
    }

    /// `rule` explains both the failure and the earlier violation from which it has followed.
    pub(crate) fn add_origin(&mut self, rule: &'static str) {
        self.add(
            Source::Symptom,
            rule,
            Strength::Strong,
            "the earlier facts point to it".to_owned(),
        );
    }

    /// `place` says where the text shows the violation.
    pub(crate) fn add_violation(
        &mut self,
        violation: &Violation,
        place: &str,
        provoked: Option<&str>,
    ) {
        let reason = format!("{place} point to it");
        if let Some(cause) = violation.likely_cause() {
            self.add(Source::Symptom, cause, Strength::Strong, reason.clone());
        }
        if !violation.breach.is_vague
            && let Some(first) = violation.breach.rules.first()
        {
            self.add_fact(first, &format!("{place} are typical when this rule is broken"));
        }
        if let Some(suspect) = violation.suspect.filter(|suspect| Some(*suspect) != provoked) {
            self.add_fact(suspect, &reason);
        }
    }

    /// A strong clue makes its rule one of the `suspects`.
    pub(crate) fn add_clues(&mut self, clues: Vec<Clue>, suspects: &mut Vec<&'static str>) {
        for clue in clues {
            if clue.strength == Strength::Strong && !suspects.contains(&clue.rule) {
                suspects.push(clue.rule);
            }
            self.0.push((Source::Trail, clue));
        }
    }

    /// `provoked` is the rule that the scenario has named.
    pub(crate) fn add_test(&mut self, test: &Aim, provoked: Option<&'static str>) {
        let aim = if test.is_aimed { test.rules.first().copied() } else { None };
        for rule in provoked.into_iter().chain(aim) {
            self.add(
                Source::Test,
                rule,
                Strength::Sign,
                format!("this test targets it: {}", test.title),
            );
        }
    }

    /// Those `candidates` that have a reason, the likeliest first. Their order decides a tie.
    pub(crate) fn guesses(&self, candidates: &[&'static str]) -> Vec<Guess> {
        let mut guesses: Vec<Guess> = Vec::new();
        for rule in candidates {
            if guesses.iter().all(|known| known.rule != *rule) {
                guesses.extend(self.guess(rule));
            }
        }
        guesses.sort_by_key(|guess| Reverse((guess.strength, guess.source_count)));
        // Next to a strong reason, a single weak one would only distract.
        if guesses.first().is_some_and(|first| first.strength == Strength::Strong) {
            guesses.retain(|guess| 1 < guess.clarity());
        }
        guesses
    }

    fn guess(&self, rule: &'static str) -> Option<Guess> {
        let own = self.0.iter().filter(|(_, clue)| clue.rule == rule);
        let (_, best) =
            own.clone().min_by_key(|(source, clue)| (*source, Reverse(clue.strength)))?;
        let strength = own.clone().map(|(_, clue)| clue.strength).max()?;
        let sources: BTreeSet<Source> = own.map(|(source, _)| *source).collect();
        Some(Guess {
            rule,
            reason: best.reason.clone(),
            has_evidence: sources.iter().any(|it| *it != Source::Test),
            strength,
            source_count: sources.len() as u32,
        })
    }
}
