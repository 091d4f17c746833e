//! Assigns results folders to the deadlines of an academic term. A deadline that the term already
//! has keeps its position.

use std::collections::BTreeSet;

use super::deadlines::{Deadline, Term, name_of};
use super::shares::Shares;
use super::source::Source;
use crate::error::GradeError;
use crate::lab::points::part_of;
use crate::results::ledger::SECRET;
use crate::students::intake::{FreeNames, folder_name};

/// The folders of one deadline.
#[derive(Default)]
struct Place {
    named: Vec<Source>,
    /// The copy of this deadline that the term has from an earlier merge.
    copy: Option<Source>,
}

/// The criteria for whether a new folder replaces the term's copy of a deadline, strongest first.
const SIGNS: [fn(&Source, &Source) -> bool; 4] = [
    |copy, new| copy.tests == new.tests && copy.lineage.is_related(&new.lineage),
    |copy, new| copy.lineage.is_related(&new.lineage) && !copy.tests.is_disjoint(&new.tests),
    |copy, new| parts(copy) == parts(new) && !is_second_chance(copy, new),
    |copy, new| {
        copy.column().is_some()
            && copy.column() == new.column()
            && !copy.tests.is_disjoint(&new.tests)
            && !is_second_chance(copy, new)
    },
];

/// Groups the folders by deadline, in the order of the command line.
pub(crate) fn by_deadline(named: Vec<Source>) -> Vec<Vec<Source>> {
    let mut groups: Vec<Vec<Source>> = Vec::new();
    for source in named {
        let fits = |it: &&mut Vec<Source>| {
            it[0].tests == source.tests && !is_second_chance(&it[0], &source)
        };
        match groups.iter_mut().find(fits) {
            Some(group) => group.push(source),
            None => groups.push(vec![source]),
        }
    }
    groups
}

pub(crate) fn term(groups: Vec<Vec<Source>>, copies: Vec<Source>) -> Result<Term, GradeError> {
    let taken: Vec<String> = copies.iter().map(|copy| name_of(&copy.folder)).collect();
    let mut names = FreeNames::except(taken.iter().map(String::as_str));
    let deadlines = places(groups, copies).into_iter().map(|place| place.deadline(&mut names));
    Ok(Term { deadlines: deadlines.collect::<Result<_, _>>()? })
}

fn places(groups: Vec<Vec<Source>>, copies: Vec<Source>) -> Vec<Place> {
    let mut found: Vec<Option<usize>> = vec![None; groups.len()];
    for sign in SIGNS {
        for (number, group) in groups.iter().enumerate() {
            let fits = |at: &usize| {
                !found.contains(&Some(*at)) && group.iter().any(|it| sign(&copies[*at], it))
            };
            found[number] = found[number].or_else(|| (0..copies.len()).find(fits));
        }
    }
    // A new deadline comes before the next known one that the command names, or else last.
    let end = copies.len();
    let mut known: Vec<Place> =
        copies.into_iter().map(|it| Place { copy: Some(it), ..Place::default() }).collect();
    let mut all = Vec::new();
    for (number, named) in groups.into_iter().enumerate() {
        match found[number] {
            Some(at) => known[at].named = named,
            None => all.push((
                found[number..].iter().flatten().next().copied().unwrap_or(end),
                Place { named, copy: None },
            )),
        }
    }
    all.extend(known.into_iter().enumerate());
    all.sort_by_key(|(at, _)| *at);
    all.into_iter().map(|(_, place)| place).collect()
}

impl Place {
    fn deadline(self, names: &mut FreeNames) -> Result<Deadline, GradeError> {
        let Place { named: mut sources, copy } = self;
        let former_name = copy.as_ref().map(|copy| name_of(&copy.folder));
        let mut name = None;
        if let Some(copy) = copy {
            let new = sources.first().unwrap_or(&copy);
            if parts(new) == parts(&copy) {
                name.clone_from(&former_name);
            }
            let is_related =
                sources.is_empty() || sources.iter().any(|it| it.lineage.is_related(&copy.lineage));
            if !is_related {
                check_decisions(&copy, &sources)?;
            } else if new.tests == copy.tests && !new.lineage.has_undone(&copy.lineage) {
                sources.push(copy);
            }
        }
        let name = name.unwrap_or_else(|| {
            names.take(&folder_name(&parts(&sources[0]).into_iter().collect::<Vec<_>>().join("-")))
        });
        Ok(Deadline {
            name,
            former_name,
            tests: sources[0].tests.clone(),
            shares: Shares::join(&sources)?,
        })
    }
}

/// Fails if the `new` folders lack a decision that the term's `copy` has. A deadline that was
/// graded again in a new folder must not lose its decisions.
fn check_decisions(copy: &Source, new: &[Source]) -> Result<(), GradeError> {
    let mut lost = Vec::new();
    for subject in copy.decisions.subjects() {
        let decision = copy.decisions.about(&subject);
        if !decision.is_empty() && new.iter().all(|it| it.decisions.about(&subject).is_empty()) {
            lost.push(format!(
                "{}: {} has {}; {} has none",
                subject.name,
                copy.shown(),
                decision.explained(),
                new[0].shown()
            ));
        }
    }
    GradeError::if_conflicts(
        "a new folder would replace a deadline, and lacks its decisions",
        &lost,
        "write them into the new folder's decisions.csv, or delete the term's copy of the deadline",
    )
}

fn parts(source: &Source) -> BTreeSet<&str> {
    source.tests.iter().map(|test| part_of(test)).collect()
}

/// Whether `new` is a second chance at the deadline `first`, and so a deadline of its own. It must
/// have new uploads, and another secret or gradebook column. Each new folder makes another secret,
/// so such a secret counts only if all uploads are new.
fn is_second_chance(first: &Source, new: &Source) -> bool {
    let is_share = first.graded().chain(new.graded()).any(|line| line.head.shard.is_some());
    let secrets = |source: &Source| {
        source.graded().map(|it| it.report.secret.clone()).collect::<BTreeSet<_>>()
    };
    let uploads = |source: &Source| {
        source
            .graded()
            .map(|graded| {
                (
                    graded.report.upload().map(|upload| upload.file.clone()),
                    graded.report.sources.clone(),
                )
            })
            .collect::<BTreeSet<_>>()
    };
    let has_other_column =
        first.column().zip(new.column()).is_some_and(|(one, other)| one != other);
    let has_other_secret = secrets(first).is_disjoint(&secrets(new))
        && (!new.folder.join(SECRET).exists() || uploads(new).is_disjoint(&uploads(first)));
    !is_share
        && !first.lineage.is_related(&new.lineage)
        && (has_other_column || has_other_secret)
        && !uploads(new).is_subset(&uploads(first))
}
