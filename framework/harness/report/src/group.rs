//! Groups failures that point to the same wrong write or the same rule, or else have the same
//! symptom. Also decides whether one group follows from the bug behind another.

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
    let proven: BTreeSet<&str> = failures.iter().filter_map(|it| it.rule()).collect();
    let mut keyed: Vec<(Key<'_>, Vec<usize>)> = Vec::new();
    for (place, failure) in failures.iter().enumerate() {
        // A weak guess counts only for a rule that another run proves to be broken.
        let rule =
            supported_rule(failure).or(failure.first_guess().filter(|it| proven.contains(it)));
        let guessed = match rule {
            Some(rule) => Key::Rule(rule),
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

/// The file and the function of the last step of the trail that has one.
fn last_function_of(failure: &Failure) -> Option<(&str, &str)> {
    let mut steps = failure.trail.iter().rev();
    steps.find_map(|it| Some((it.source.as_ref()?.rsplit_once(':')?.0, it.function.as_deref()?)))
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

    fn is_of_controller(&self) -> bool {
        let suspects = || self.members.iter().flat_map(|failure| &failure.suspects);
        suspects().any(|rule| rule.starts_with('G'))
            && !suspects().any(|rule| rule.starts_with('M'))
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

    /// Whether the runs show that the bug behind the `clearer` group also causes this one. That one bug
    /// could explain both is not enough: a second bug would then get no report.
    pub(crate) fn follows(&self, clearer: &Self) -> bool {
        const RAFT: u32 = 2;
        // The services of the later labs run on Raft.
        let runs_on_it = clearer.lab() == RAFT && self.lab() > RAFT;
        // The controller and the shard groups share the rules of lab 3, but no code.
        let is_same_code =
            self.lab() == clearer.lab() && self.is_of_controller() == clearer.is_of_controller();
        let has_own_write = [self, clearer].iter().all(|it| wrong_write_of(it.clearest).is_some());
        if !runs_on_it && !is_same_code || has_own_write {
            return false;
        }
        let [own, other] = [self, clearer].map(|group| group.clearest);
        let has_same_rule =
            supported_rule(own).is_some() && supported_rule(own) == supported_rule(other);
        // The clearer rule can explain this failure, and the runs have a test, a step or a violation in common.
        let is_suspect =
            clearer.likeliest().is_some_and(|rule| own.suspects.iter().any(|it| it == rule));
        let overlaps = own.broken.is_none()
            && is_suspect
            && (self.tests().is_subset(&clearer.tests())
                || self.likeliest() == clearer.likeliest()
                    && !self.tests().is_disjoint(&clearer.tests())
                || last_function_of(own).is_some_and(|it| clearer.functions().contains(&it))
                || other.earlier.iter().any(|it| it.identity() == own.identity()));
        let mut origins =
            clearer.members.iter().map(|it| it.origin_identity().unwrap_or(it.identity()));
        let has_same_origin = origins.any(|origin| {
            own.origin_identity() == Some(origin)
                || other.origin_identity().is_some() && own.identity() == origin
        });
        let looks_the_same = own.broken.is_none()
            && self.symptoms().is_subset(&clearer.symptoms())
            && (self.functions().is_empty() || self.quotes_any(&clearer.functions()));
        // A test that has missed its precondition has only a hint, and shows no bug of its own.
        let has_no_finding = own.suspects.is_empty()
            && own.hint.is_some()
            && own.code.is_empty()
            && own.family.as_deref() != Some(Failure::UNWRITTEN);
        has_same_rule || overlaps || has_same_origin || looks_the_same || has_no_finding
    }
}
