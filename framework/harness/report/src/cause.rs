//! Groups failures by cause, so that a report shows one bug as one cause, and two bugs as two.
//!
//! The clearest [`Group`] is a cause. Each other group is listed below a cause if the runs show that it
//! follows from that, and otherwise is a cause itself.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use crate::failure::{EarlierViolation, Failure};
use crate::group::{Group, groups, lab_of};
use crate::kind::Identity;

/// The failures that one bug can explain.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cause {
    /// For example `rule C1: a committed entry is lost`.
    pub title: String,
    /// The indexes of its failures in the input list, in order. Includes those of its consequences.
    pub members: Vec<usize>,
    /// The index of the failure to show as an example.
    pub example: usize,
    /// Whether its clearest failure violates safety.
    pub is_safety: bool,
    /// Its other symptoms.
    pub consequences: Vec<Consequence>,
}

/// Failures with another symptom, which may follow from a [`Cause`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Consequence {
    /// A title in the same form as that of a cause.
    pub title: String,
    /// The index of its clearest failure in the input list.
    pub example: usize,
}

/// Returns the causes of these failures, sorted: harm first, then earlier labs first, then safety
/// before liveness, and then the clearest first.
///
/// The example of a cause is its simplest failure: the one with the shortest run. Before that, it
/// prefers a failure that shows harm, one that proves its rule, and the lowest `rank`. Among runs of
/// about the same length, the clearest failure wins.
pub fn causes<R: Ord>(failures: &[&Failure], rank: impl Fn(usize) -> R) -> Vec<Cause> {
    let mut groups = groups(failures, &rank);
    groups.sort_by_key(|group| {
        (
            group.is_minor(),
            group.lab(),
            !group.clearest.is_safety,
            group.clearest.broken.is_none(),
            group.likeliest().is_none(),
            Reverse(group.places.len()),
        )
    });
    let mut found: Vec<(&Group<'_>, Vec<&Group<'_>>)> = Vec::new();
    for group in &groups {
        match found
            .iter_mut()
            .find(|(first, below)| group.follows(first) || below.iter().any(|it| group.follows(it)))
        {
            Some((_, below)) => below.push(group),
            None => found.push((group, Vec::new())),
        }
    }
    // Two causes are one if the state has become wrong at the same line in both examples.
    let mut joined: Vec<(Option<&str>, &Group<'_>, Vec<&Group<'_>>)> = Vec::new();
    for (first, below) in found {
        let example = Cause::new(first, &below, failures, &rank).example;
        let line = failures[example].wrong_write.as_deref();
        match joined.iter_mut().find(|(known, ..)| line.is_some() && *known == line) {
            Some((.., all)) => all.extend(std::iter::once(first).chain(below)),
            None => joined.push((line, first, below)),
        }
    }
    joined.iter().map(|(_, first, below)| Cause::new(first, below, failures, &rank)).collect()
}

/// Selects the `examples` whose trails are worth a replay, because they may show that two causes
/// are one. The caller copies the `wrong_write` of each replay, and looks for the causes again.
pub fn worth_tracing<Run>(examples: Vec<(Run, &Failure)>) -> Vec<Run> {
    const STEPS_MAX: u64 = 100_000;
    let is_quick = |it: &Failure| it.is_brief && !it.is_unwritten() && it.step_count <= STEPS_MAX;
    let quick = Vec::from_iter(examples.into_iter().filter(|(_, failure)| is_quick(failure)));
    if quick.len() < 2 {
        return Vec::new();
    }
    quick.into_iter().filter(|(_, it)| it.wrong_write.is_none()).map(|(run, _)| run).collect()
}

impl Cause {
    fn new<R: Ord>(
        first: &Group<'_>,
        below: &[&Group<'_>],
        failures: &[&Failure],
        rank: impl Fn(usize) -> R,
    ) -> Self {
        let groups = || std::iter::once(first).chain(below.iter().copied());
        let mut members: Vec<usize> = groups().flat_map(|group| group.places.clone()).collect();
        let order = |place: &usize| {
            let failure = failures[*place];
            let has_evidence =
                failure.is_brief || !failure.trail.is_empty() || !failure.code.is_empty();
            (
                failure.minor.is_some(),
                failure.broken.is_none(),
                rank(*place),
                lab_of(failure),
                !has_evidence,
                failure.step_count.checked_ilog2().unwrap_or(u32::MAX),
            )
        };
        let example = members.iter().copied().min_by_key(order).unwrap_or(first.example);

        // A violation that came before the example's failure cannot be its consequence.
        let earlier = failures[example].earlier.iter().map(EarlierViolation::identity);
        let shown: BTreeSet<_> = earlier.chain([failures[example].identity()]).collect();
        let mut consequences = Vec::new();
        let mut listed = BTreeSet::new();
        for group in groups().filter(|group| !group.places.contains(&example)) {
            let (identity, rule) = first_violation(group.clearest);
            if !shown.contains(&identity) && listed.insert((identity, rule)) {
                consequences
                    .push(Consequence { title: title(group.clearest), example: group.example });
            }
        }
        members.sort_unstable();
        let is_safety = first.clearest.is_safety;
        Self { title: title(failures[example]), members, example, is_safety, consequences }
    }
}

/// The violation with which `failure` began, and the rule that it proves to be broken.
fn first_violation(failure: &Failure) -> (Identity<'_>, Option<&str>) {
    let Some(origin) = failure.origin_identity() else {
        return (failure.identity(), failure.rule());
    };
    let earlier = failure.earlier.iter().find(|it| it.identity() == origin);
    (origin, earlier.map_or(failure.rule(), |it| it.rule.as_deref()))
}

fn title(failure: &Failure) -> String {
    let symptom = failure.first_symptom();
    let (_, rule) = first_violation(failure);
    rule.map_or_else(|| symptom.to_owned(), |rule| format!("rule {rule}: {symptom}"))
}
