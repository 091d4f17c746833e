//! Groups failures that point to the same wrong write or the same rule, or else have the same
//! symptom. Also decides whether the bug behind one group can explain another group.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use crate::failure::Failure;
use crate::kind::Identity;

#[derive(PartialEq)]
enum Key<'a> {
    /// The line at which the state became wrong.
    Write(&'a str),
    Rule(&'a str),
    /// A symptom or its family, and for a panic also its file.
    Symptom(Identity<'a>, Option<&'a str>),
}

pub(crate) struct Group<'a> {
    /// The indexes of its failures in the input list, the clearest first.
    pub(crate) places: Vec<usize>,
    members: Vec<&'a Failure>,
    pub(crate) clearest: &'a Failure,
    /// The index of the clearest failure in the input list.
    pub(crate) example: usize,
}

pub(crate) fn groups<'a, R: Ord>(
    failures: &[&'a Failure],
    rank: impl Fn(usize) -> R,
) -> Vec<Group<'a>> {
    let founded: BTreeSet<&str> = failures.iter().filter_map(|it| supported_rule(it)).collect();
    let mut keyed: Vec<(Key<'_>, Vec<usize>)> = Vec::new();
    for (place, failure) in failures.iter().enumerate() {
        let guessed = match failure.rule().or(failure.first_guess()) {
            Some(rule) if founded.contains(rule) => Key::Rule(rule),
            _ if failure.suspects.is_empty() => Key::Symptom(
                symptom_of(failure),
                functions_of(failure).next().map(|(file, _)| file),
            ),
            _ => Key::Symptom(symptom_of(failure), None),
        };
        let key = wrong_write_of(failure).map_or(guessed, Key::Write);
        match keyed.iter_mut().find(|(known, _)| *known == key) {
            Some((_, places)) => places.push(place),
            None => keyed.push((key, vec![place])),
        }
    }
    keyed.into_iter().filter_map(|(_, places)| Group::new(places, failures, &rank)).collect()
}

/// Only the example of a brief cause can know this line, and it must stay in the group of the others.
fn wrong_write_of(failure: &Failure) -> Option<&str> {
    if failure.is_brief { None } else { failure.wrong_write.as_deref() }
}

/// The proven rule, or else the first guess if it has a strong reason or several weak ones.
fn supported_rule(failure: &Failure) -> Option<&str> {
    let guess = if failure.clarity > 1 { failure.first_guess() } else { None };
    failure.rule().or(guess)
}

fn symptom_of(failure: &Failure) -> Identity<'_> {
    failure.family.as_deref().map_or(failure.identity(), Identity::Family)
}

/// The file and the function of each excerpt, starting with the one that the failure points to.
fn functions_of(failure: &Failure) -> impl Iterator<Item = (&str, &str)> {
    failure
        .code
        .iter()
        .filter_map(|it| Some((it.place.rsplit_once(':')?.0, it.function.as_deref()?)))
}

/// The number of lines of evidence that a reader must follow.
fn line_count(failure: &Failure) -> usize {
    let quoted: usize = failure.code.iter().map(|it| it.lines.len()).sum();
    failure.facts.len() + failure.trail.len() + failure.steps.len() + quoted
}

/// The number of the failure's lab, which is the first digit of the test's name.
pub(crate) fn lab_of(failure: &Failure) -> u32 {
    failure.test.chars().next().and_then(|first| first.to_digit(10)).unwrap_or(u32::MAX)
}

impl<'a> Group<'a> {
    fn new<R: Ord>(
        mut places: Vec<usize>,
        failures: &[&'a Failure],
        rank: impl Fn(usize) -> R,
    ) -> Option<Self> {
        let members: Vec<&Failure> = places.iter().map(|place| failures[*place]).collect();
        // A failure with an earlier violation has guesses about both, so it gets no vote.
        let mut votes = BTreeMap::<Option<&str>, usize>::new();
        for failure in members.iter().filter(|it| it.earlier.is_empty()) {
            *votes.entry(failure.first_guess()).or_default() += 1;
        }
        let order = |place: &usize| {
            let failure = failures[*place];
            (
                failure.minor.is_some(),
                !failure.is_safety,
                failure.broken.is_none(),
                rank(*place),
                lab_of(failure),
                // A run that was too long for its trace has only guesses.
                failure.trail.is_empty() && failure.code.is_empty(),
                Reverse(votes.get(&failure.first_guess())),
                failure.circumstance_count + failure.earlier.len(),
                Reverse(failure.clarity),
                line_count(failure),
            )
        };
        places.sort_by_key(order);
        let example = *places.first()?;
        Some(Self { places, members, clearest: failures[example], example })
    }

    pub(crate) fn lab(&self) -> u32 {
        self.members.iter().map(|failure| lab_of(failure)).min().unwrap_or(u32::MAX)
    }

    /// Whether none of its failures shows harm.
    pub(crate) fn is_minor(&self) -> bool {
        self.clearest.minor.is_some()
    }

    pub(crate) fn likeliest(&self) -> Option<&str> {
        self.clearest.rule().or(self.clearest.first_guess())
    }

    fn names(&self, rule: Option<&str>) -> bool {
        rule.is_some() && [self.clearest.rule(), self.clearest.first_guess()].contains(&rule)
    }

    fn suspects(&self) -> BTreeSet<&str> {
        self.members.iter().flat_map(|failure| &failure.suspects).map(String::as_str).collect()
    }

    fn is_of_controller(&self) -> bool {
        !self.is_of_groups() && self.suspects().iter().any(|rule| rule.starts_with('G'))
    }

    fn is_of_groups(&self) -> bool {
        self.suspects().iter().any(|rule| rule.starts_with('M'))
    }

    fn symptoms(&self) -> BTreeSet<Identity<'_>> {
        self.members.iter().map(|failure| symptom_of(failure)).collect()
    }

    fn functions(&self) -> BTreeSet<(&str, &str)> {
        self.members.iter().filter_map(|failure| functions_of(failure).next()).collect()
    }

    /// Whether any failure quotes one of `functions` in its first two excerpts. The second one
    /// counts because an unproven guess may blame the last write when the step after it was wrong.
    fn quotes_any(&self, functions: &BTreeSet<(&str, &str)>) -> bool {
        self.members
            .iter()
            .flat_map(|it| functions_of(it).take(2))
            .any(|it| functions.contains(&it))
    }

    fn tests(&self) -> BTreeSet<&str> {
        self.members.iter().map(|failure| failure.test.as_str()).collect()
    }

    /// Whether the bug behind the `clearer` group can also explain this one.
    pub(crate) fn may_follow(&self, clearer: &Self) -> bool {
        const RAFT: u32 = 2;
        // The services of the later labs run on Raft.
        let runs_on_it = clearer.lab() == RAFT && self.lab() > RAFT;
        if self.lab() != clearer.lab() && !runs_on_it {
            return false;
        }
        if self.is_of_controller() && clearer.is_of_groups()
            || self.is_of_groups() && clearer.is_of_controller()
        {
            // The controller and the shard groups share the rules of lab 3, but no code.
            return false;
        }
        if wrong_write_of(self.clearest).is_some() && wrong_write_of(clearer.clearest).is_some() {
            // The state has become wrong at two lines, so these are two bugs.
            return false;
        }
        if self.names(clearer.likeliest()) || clearer.names(self.likeliest()) {
            return true;
        }
        let lacks_method = self.clearest.family.as_deref() == Some(Failure::UNWRITTEN);
        if self.clearest.broken.is_some() || lacks_method {
            return false;
        }
        // A liveness failure cannot explain a safety violation.
        if self.clearest.is_safety && !self.is_minor() && !clearer.clearest.is_safety {
            return false;
        }
        let suspects = self.suspects();
        if suspects.is_empty() {
            // A panic names its own line. A test that has missed its precondition has only a hint.
            return self.clearest.hint.is_some() && self.clearest.code.is_empty();
        }
        let is_related = runs_on_it || !suspects.is_disjoint(&clearer.suspects());
        let is_founded = self.members.iter().any(|failure| supported_rule(failure).is_some());
        let looks_the_same =
            self.symptoms().is_subset(&clearer.symptoms()) && self.quotes_any(&clearer.functions());
        // Over many seeds, one bug occasionally fails the same test with an unusual symptom.
        let is_stray = self.tests().is_subset(&clearer.tests());
        is_related && (!is_founded || looks_the_same || is_stray)
    }
}
