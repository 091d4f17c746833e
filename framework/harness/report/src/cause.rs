//! Groups failures by cause, so that a report shows one bug as one cause, and two bugs as two.
//!
//! The clearest [`Group`] is a cause. Each other group is listed below a cause that can explain it, or
//! is a cause itself.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use crate::failure::{EarlierViolation, Failure};
use crate::group::{Group, groups};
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
/// The example of a cause is preferably a failure that shows harm, violates safety and proves its
/// rule. Ties go to the lowest `rank`, then to the most common guess, and then to the simplest
/// failure.
pub fn causes<R: Ord>(failures: &[&Failure], rank: impl Fn(usize) -> R) -> Vec<Cause> {
    let mut groups = groups(failures, rank);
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
        match found.iter_mut().find(|(first, _)| group.may_follow(first)) {
            Some((_, below)) => below.push(group),
            None => found.push((group, Vec::new())),
        }
    }
    found.iter().map(|(first, below)| Cause::new(first, below)).collect()
}

impl Cause {
    fn new(first: &Group<'_>, below: &[&Group<'_>]) -> Self {
        let mut members = first.places.clone();
        let mut consequences = Vec::new();
        let mut listed = BTreeSet::new();
        // A violation that came before the example's failure cannot be its consequence.
        let earlier = first.clearest.earlier.iter().map(EarlierViolation::identity);
        let shown: BTreeSet<_> = earlier.chain([first.clearest.identity()]).collect();
        for group in below {
            members.extend(&group.places);
            let (identity, rule) = first_violation(group.clearest);
            if !shown.contains(&identity) && listed.insert((identity, rule)) {
                consequences
                    .push(Consequence { title: title(group.clearest), example: group.example });
            }
        }
        members.sort_unstable();
        Self { title: title(first.clearest), members, example: first.example, consequences }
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
