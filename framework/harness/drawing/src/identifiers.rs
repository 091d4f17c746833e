//! The events and critical sections that a report names.

use std::collections::{BTreeMap, BTreeSet};

use lab_report::{EventId, Failure, SectionId};

/// The identifiers in a report.
#[derive(Default)]
pub(crate) struct Named {
    /// Each event, with the critical section that its step has.
    pub(crate) events: BTreeMap<EventId, Option<SectionId>>,
    /// The sections of the steps that have no event.
    pub(crate) sections: BTreeSet<SectionId>,
}

impl Named {
    pub(crate) fn new(report: Option<&Failure>) -> Self {
        let mut named = Self::default();
        for fact in report.iter().flat_map(|it| it.facts.iter().chain(&it.trail)) {
            match fact.event {
                Some(event) => {
                    let section = named.events.entry(event).or_default();
                    *section = section.or(fact.section);
                }
                None => named.sections.extend(fact.section),
            }
        }
        named
    }
}
