//! Sorts failures by their causes, so that one mistake reads as one mistake.
//!
//! Failures with the same rule or the same symptom form a group. The clearest group is a cause, and
//! each group that the same mistake can explain stands below it.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use super::data::Failure;

/// The failures that one mistake can explain.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cause {
    /// For example `rule C1: a committed entry is lost`.
    pub title: String,
    /// The places of its failures in the list, in order. Those of its consequences are among them.
    pub members: Vec<usize>,
    /// The place of the failure to show.
    pub example: usize,
    /// Its other symptoms.
    pub consequences: Vec<Consequence>,
}

/// Failures with another symptom, which may follow from a [`Cause`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Consequence {
    /// Like the title of a cause.
    pub title: String,
    /// The place of its clearest failure.
    pub example: usize,
}

#[derive(PartialEq)]
enum Key<'a> {
    Rule(&'a str),
    Symptom(&'a str),
}

/// The failures with the same proven rule, or else with the same symptom or family of symptoms. A
/// failure that proves no rule joins those that prove its first guess.
struct Group<'a> {
    places: Vec<usize>,
    members: Vec<&'a Failure>,
    example: usize,
}

/// The causes of these failures: those of the earlier labs first, and then the clearest.
///
/// The example of a cause proves its rule, if any does. Then the one with the lowest `rank` is
/// preferred, then the clearest, and then the shortest.
pub fn causes<R: Ord>(failures: &[&Failure], rank: impl Fn(usize) -> R) -> Vec<Cause> {
    let mut groups = groups(failures, rank);
    groups.sort_by_key(|group| {
        let example = failures[group.example];
        (
            group.lab(),
            example.broken.is_none(),
            Reverse(example.clarity),
            Reverse(group.places.len()),
        )
    });
    let mut found: Vec<(Cause, Vec<&Group<'_>>)> = Vec::new();
    for group in &groups {
        let (title, example) = (title(failures[group.example]), group.example);
        match found.iter_mut().find(|(_, known)| known.iter().any(|it| group.may_follow(it))) {
            Some((cause, known)) => {
                cause.members.extend(&group.places);
                cause.members.sort_unstable();
                cause.consequences.push(Consequence { title, example });
                known.push(group);
            }
            None => {
                let members = group.places.clone();
                found.push((
                    Cause { title, members, example, consequences: Vec::new() },
                    vec![group],
                ));
            }
        }
    }
    found.into_iter().map(|(cause, _)| cause).collect()
}

fn groups<'a, R: Ord>(failures: &[&'a Failure], rank: impl Fn(usize) -> R) -> Vec<Group<'a>> {
    let proven: BTreeSet<&str> = failures.iter().filter_map(|failure| failure.rule()).collect();
    let mut keyed: Vec<(Key<'_>, Vec<usize>)> = Vec::new();
    for (place, failure) in failures.iter().enumerate() {
        let guess = failure.first_guess().filter(|guess| proven.contains(guess));
        let symptom = failure.family.as_ref().unwrap_or(&failure.symptom);
        let key = failure.rule().or(guess).map_or(Key::Symptom(symptom), Key::Rule);
        match keyed.iter_mut().find(|(known, _)| *known == key) {
            Some((_, places)) => places.push(place),
            None => keyed.push((key, vec![place])),
        }
    }
    let group = |(_, places): (_, Vec<usize>)| {
        let members: Vec<&Failure> = places.iter().map(|place| failures[*place]).collect();
        let mut supports = BTreeMap::new();
        for failure in &members {
            supports.entry(failure.first_guess()).or_insert_with(|| support(failure, &members));
        }
        let order = |place: &usize| {
            let failure = failures[*place];
            let clarity = Reverse((supports[&failure.first_guess()], failure.clarity));
            let is_unproven = failure.broken.is_none();
            (is_unproven, rank(*place), lab_of(failure), clarity, failure.to_string().len())
        };
        let example = places.iter().copied().min_by_key(order)?;
        Some(Group { places, members, example })
    };
    keyed.into_iter().filter_map(group).collect()
}

/// How well `all` failures together support the first guess of `failure`. A few strong reasons count
/// more than many weak ones. A rule counts less if it cannot explain some failures, for example because
/// no server restarts there.
fn support(failure: &Failure, all: &[&Failure]) -> u64 {
    /// Many failures without any guess outweigh one with a weak guess.
    const CLARITY_MIN: u32 = 15;
    /// A submission can write any number into its record.
    const CLARITY_MAX: u32 = 1_000;
    let guess = failure.first_guess();
    let agreeing = all.iter().filter(|other| other.first_guess() == guess);
    let weights =
        agreeing.map(|other| u64::from(other.clarity.clamp(CLARITY_MIN, CLARITY_MAX)).pow(2));
    let explains =
        |other: &&&Failure| guess.is_none_or(|guess| other.suspects.iter().any(|it| it == guess));
    weights.sum::<u64>() * (1 + all.iter().filter(explains).count() as u64)
}

fn title(failure: &Failure) -> String {
    let symptom = &failure.symptom;
    failure.rule().map_or_else(|| symptom.clone(), |rule| format!("rule {rule}: {symptom}"))
}

/// The number of its lab, with which the name of its test begins.
fn lab_of(failure: &Failure) -> u32 {
    failure.test.chars().next().and_then(|first| first.to_digit(10)).unwrap_or(u32::MAX)
}

impl Group<'_> {
    fn lab(&self) -> u32 {
        self.members.iter().map(|failure| lab_of(failure)).min().unwrap_or(u32::MAX)
    }

    /// The likeliest rule of each failure.
    fn rules(&self) -> BTreeSet<&str> {
        self.members.iter().filter_map(|failure| failure.rule().or(failure.first_guess())).collect()
    }

    fn suspects(&self, rule: &str) -> bool {
        self.members.iter().any(|failure| failure.suspects.iter().any(|it| it == rule))
    }

    /// The line at the end of each trail.
    fn lines(&self) -> BTreeSet<&str> {
        let trails = self.members.iter().map(|failure| &failure.trail);
        trails
            .filter_map(|trail| trail.iter().rev().find_map(|fact| fact.source.as_deref()))
            .collect()
    }

    /// Whether the mistake behind the `clearer` group can also explain this one.
    fn may_follow(&self, clearer: &Self) -> bool {
        const RAFT: u32 = 2;
        if self.lab() != clearer.lab() {
            // The services of the later labs run on Raft. A panic names its own line.
            let is_symptom = self.members.iter().any(|failure| !failure.suspects.is_empty());
            return clearer.lab() == RAFT && RAFT < self.lab() && is_symptom;
        }
        clearer.rules().iter().any(|rule| self.suspects(rule))
            || self.rules().iter().any(|rule| clearer.suspects(rule))
            || !self.lines().is_disjoint(&clearer.lines())
    }
}
