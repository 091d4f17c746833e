//! Finds the critical sections at which some property of a state changes, by bisection.
//!
//! A replay can record only a part of a long run. The search then names the sections that the next replay
//! should record, until it knows the very section.

use std::collections::BTreeSet;
use std::time::Duration;

use lab_report::SectionId;

use super::budget::{Selection, plan};
use super::fields::Fields;
use super::history::StateHistory;
use super::section::Section;

/// A change of a property between two recorded sections.
#[derive(Clone, Debug)]
pub struct Turn<T> {
    /// The value before.
    pub before: T,
    /// The value after.
    pub after: T,
    /// The first recorded section after which the state has the new value.
    pub seen: SectionId,
    /// The unrecorded sections that may have made the change instead.
    gap: Vec<SectionId>,
}

/// The sections that the next replay needs to continue the searches of one diagnosis.
#[derive(Default)]
pub struct Search {
    /// The recorded sections that show the turns.
    known: BTreeSet<SectionId>,
    /// The unrecorded sections, each with its depth in a bisection.
    wanted: BTreeSet<(u32, SectionId)>,
}

impl Search {
    /// The turns of `property` in `sections`, which follow each other on one server. `None` if the
    /// state after the last of them is not recorded.
    pub fn turns<T: Clone + PartialEq>(
        &mut self,
        history: &StateHistory,
        sections: &[SectionId],
        initial: T,
        property: impl Fn(&Fields) -> T,
    ) -> Option<Vec<Turn<T>>> {
        let mut turns = Vec::new();
        let mut value = initial;
        let mut previous = None;
        let mut gap = Vec::new();
        for &seen in sections {
            let section = &history.sections[seen];
            let Some((first, last)) = section.before().zip(section.after()) else {
                gap.push(seen);
                continue;
            };
            let after = property(last);
            if after != value {
                if section.has_changes() && property(first) == value {
                    gap.clear();
                }
                self.known.extend(previous.into_iter().chain([seen]));
                let before = std::mem::replace(&mut value, after.clone());
                turns.push(Turn { before, after, seen, gap: gap.clone() });
            }
            previous = Some(seen);
            gap.clear();
        }
        self.known.extend(previous);
        self.want(&gap, 0);
        gap.is_empty().then_some(turns)
    }

    /// The section that made `turn`. `None` if only another replay can show that.
    pub fn locate<T>(&mut self, turn: &Turn<T>) -> Option<SectionId> {
        self.want(&turn.gap, 0);
        turn.gap.is_empty().then_some(turn.seen)
    }

    /// Whether another replay would bring a search further.
    pub fn is_open(&self) -> bool {
        !self.wanted.is_empty()
    }

    /// The wanted sections. Any number of the first ones are spread evenly over their gaps.
    fn wanted(&self) -> Vec<SectionId> {
        self.wanted.iter().map(|(_, section)| *section).collect()
    }

    fn want(&mut self, gap: &[SectionId], depth: u32) {
        let Some((last, rest)) = gap.split_last() else { return };
        self.wanted.insert((depth, *last));
        let (earlier, later) = rest.split_at(rest.len().div_ceil(2));
        self.want(earlier, depth + 1);
        self.want(later, depth + 2);
    }
}

impl StateHistory {
    /// The selection for a replay that records the last sections. `None` if none was skipped.
    pub fn plan_for_end(&self) -> Option<Selection> {
        let plan = || self.plan(&BTreeSet::new(), &Search::default(), &[], Duration::MAX);
        self.has_skipped().then(plan)
    }

    /// The selection for the next replay: the `needed` sections, those of the `search`, the first `related`
    /// ones, and the last ones up to `until`.
    pub fn plan(
        &self,
        needed: &BTreeSet<usize>,
        search: &Search,
        related: &[usize],
        until: Duration,
    ) -> Selection {
        let machine = |section: &Section| self.states[section.state].machine;
        let suspects: BTreeSet<_> = needed.iter().map(|it| machine(&self.sections[*it])).collect();
        let mut selected = needed | &search.known;
        let related = [&search.wanted(), related].concat();
        if !self.has_shown_state() {
            // The changes of a save are found by comparing it with the previous save, so record
            // both.
            for place in needed {
                let state = self.sections[*place].state;
                selected.extend(self.sections[..*place].iter().rposition(|it| it.state == state));
            }
        }
        let is_suspect = |section: &Section| suspects.contains(&machine(section));
        plan(&self.sections, selected, &related, is_suspect, |section| section.began <= until)
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use labrt_host::Place;

    use super::*;
    use crate::{Section, Version};

    /// A history of 1000 sections in which section 617 sets a flag.
    fn history(recorded: &BTreeSet<SectionId>) -> StateHistory {
        let version = |is_set: bool| Version {
            at: Duration::ZERO,
            place: None,
            fields: Fields::default().updated(&is_set.to_string()),
        };
        let section = |id| Section {
            state: 0,
            thread: 0,
            trigger: None,
            began: Duration::ZERO,
            place: Place::caller(),
            versions: if recorded.contains(&id) {
                vec![version(id > 617), version(id >= 617)]
            } else {
                Vec::new()
            },
            checkpoint_count: 2,
        };
        let mut history = StateHistory::default();
        history.sections.extend((0..1000).map(section));
        history
    }

    /// Repeats the search with 40 more sections each time. Returns its result in each round.
    fn rounds(mut recorded: BTreeSet<SectionId>) -> Vec<Option<SectionId>> {
        let mut results = Vec::new();
        loop {
            let mut search = Search::default();
            let is_set = |fields: &Fields| fields.get("state") == Some("true");
            let turns = search.turns(&history(&recorded), &Vec::from_iter(0..1000), false, is_set);
            results.push(turns.and_then(|turns| search.locate(&turns[0])));
            if !search.is_open() {
                return results;
            }
            recorded = search.wanted().into_iter().take(40).chain(search.known).collect();
        }
    }

    #[test]
    fn a_whole_history_needs_no_replay() {
        assert_eq!(rounds((0..1000).collect()), [Some(617)]);
    }

    #[test]
    fn few_replays_find_the_section_and_no_earlier_one_names_another() {
        let rounds = rounds((0..10).collect());
        assert!(rounds.len() <= 4, "{rounds:?}");
        assert_eq!(rounds.into_iter().flatten().collect::<Vec<_>>(), [617]);
    }
}
