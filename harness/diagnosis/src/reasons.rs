//! Weighs the reasons that a run gives for each rule. A rule without a reason is no guess.

use lab_rules::Violation;

use crate::evidence::{Clue, Strength};

/// The things that a test says about the rules which it may find broken.
pub struct Aim {
    /// The title of the test.
    pub title: &'static str,
    /// Its rules, the main one first.
    pub rules: &'static [&'static str],
    /// Whether it provokes a breach of the first.
    pub is_aimed: bool,
    /// Whether the seed draws its situation.
    pub is_random: bool,
}

// The weights of a rule's reasons add up, but only one of each kind counts.
const DECISIVE_CLUE: u32 = 170;
const STRONG_CLUE: u32 = 100;
const SYMPTOM: u32 = 50;
const SCENARIO: u32 = 45;
const SIGN: u32 = 35;
const AIM: u32 = 25;
const CIRCUMSTANCE: u32 = 10;
const TOPIC: u32 = 8;

/// A rule that may be broken.
#[derive(Clone, Debug)]
pub struct Guess {
    pub rule: &'static str,
    /// It continues the word "because".
    pub reason: String,
    pub weight: u32,
}

/// In the order in which a reader would like to hear them.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Kind {
    Clue,
    Symptom,
    Circumstance,
    Test,
}

#[derive(Default)]
pub(crate) struct Reasons {
    all: Vec<(Kind, Guess)>,
    /// The rules that the test is about. They decide between rules that have a reason.
    topics: &'static [&'static str],
    has_symptom: bool,
}

impl Reasons {
    fn add(&mut self, kind: Kind, rule: &'static str, weight: u32, reason: String) {
        self.all.push((kind, Guess { rule, reason, weight }));
    }

    pub(crate) fn add_fact(&mut self, rule: &'static str, reason: &str) {
        self.add(Kind::Symptom, rule, SYMPTOM, reason.to_owned());
    }

    /// `place` says where the text shows the violation. The first one that is added weighs more.
    pub(crate) fn add_violation(
        &mut self,
        violation: &Violation,
        place: &str,
        provoked: Option<&str>,
    ) {
        let share = if std::mem::replace(&mut self.has_symptom, true) { 2 } else { 1 };
        let reason = || format!("{place} point to it");
        if let Some(cause) = violation.likely_cause() {
            self.add(Kind::Symptom, cause, STRONG_CLUE / share, reason());
        }
        if let Some(first) = violation.breach.rules.first().filter(|_| !violation.breach.is_vague) {
            self.add(
                Kind::Symptom,
                first,
                SYMPTOM / share,
                format!("{place} are its usual symptom"),
            );
        }
        if let Some(suspect) = violation.suspect.filter(|suspect| Some(*suspect) != provoked) {
            self.add(Kind::Symptom, suspect, SIGN / share, reason());
        }
    }

    /// A strong clue makes its rule one of the `suspects`.
    pub(crate) fn add_clues(&mut self, clues: Vec<Clue>, suspects: &mut Vec<&'static str>) {
        for Clue { rule, strength, reason } in clues {
            let (kind, weight) = match strength {
                Strength::Circumstance => (Kind::Circumstance, CIRCUMSTANCE),
                Strength::Sign => (Kind::Clue, SIGN),
                Strength::Strong => (Kind::Clue, STRONG_CLUE),
                Strength::Decisive => (Kind::Clue, DECISIVE_CLUE),
            };
            if Strength::Strong <= strength && !suspects.contains(&rule) {
                suspects.push(rule);
            }
            self.add(kind, rule, weight, reason);
        }
    }

    /// `provoked` is the rule that the scenario has named.
    pub(crate) fn add_test(&mut self, test: &Aim, provoked: Option<&'static str>) {
        let reason = || format!("this test provokes it: {}", test.title);
        if let Some(rule) = provoked {
            self.add(Kind::Test, rule, SCENARIO, reason());
        }
        if test.is_aimed
            && let Some(rule) = test.rules.first()
        {
            self.add(Kind::Test, rule, AIM, reason());
        }
        if !test.is_random {
            self.topics = test.rules;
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
        guesses.sort_by_key(|guess| std::cmp::Reverse(guess.weight));
        // A much weaker guess would only distract from the first one.
        let best = guesses.first().map_or(0, |guess| guess.weight);
        guesses.retain(|guess| best <= 3 * guess.weight);
        guesses
    }

    fn guess(&self, rule: &'static str) -> Option<Guess> {
        let best = |kind: Kind| {
            let own = self.all.iter().filter(|(of, guess)| *of == kind && guess.rule == rule);
            own.rev().map(|(_, guess)| guess).max_by_key(|guess| guess.weight)
        };
        let reasons = [Kind::Clue, Kind::Symptom, Kind::Circumstance, Kind::Test].map(best);
        let reason = reasons.iter().flatten().next()?.reason.clone();
        let topic = self.topics.iter().position(|it| *it == rule);
        let topic = topic.map_or(0, |place| TOPIC.saturating_sub(place as u32));
        let weight = reasons.iter().flatten().map(|guess| guess.weight).sum::<u32>() + topic;
        Some(Guess { rule, reason, weight })
    }
}
