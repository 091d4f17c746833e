//! Adds the lines of code that a picture names.

use std::collections::BTreeSet;

use lab_report::Excerpt;

use crate::{Picture, Place};

const CHARS_MAX: usize = 90;
const EXCERPTS_MAX: usize = 100;

impl Picture {
    /// Adds the source of each line that a thread, a fact or an event names. `read` returns a
    /// file of the project, by its path from the project's root.
    pub fn add_sources(&mut self, read: impl Fn(&str) -> Option<String>) {
        if let Some(mut report) = self.report.take_if(|report| report.code.is_empty()) {
            report.quote(&read);
            self.set_failure(Some(report));
        }
        let places =
            self.threads.iter_mut().flat_map(|it| it.holds.iter_mut().chain(&mut it.waits_at));
        for place in places {
            place.source = source(place, &read).unwrap_or_default();
        }
        let facts = self.report.iter().flat_map(|it| it.facts.iter().chain(&it.trail));
        let fact_sources = facts.filter_map(|fact| fact.source.as_ref());
        let changes = self.report.iter().flat_map(|it| &it.trail).flat_map(|fact| &fact.changes);
        let change_sources = changes.filter_map(|change| change.source.as_ref());
        let event_sources = self.events.iter().rev().map(|event| &event.source);
        let state_sources = self.states.iter().rev().map(|update| &update.source);
        let mut known = BTreeSet::new();
        let places = fact_sources.chain(change_sources).chain(event_sources).chain(state_sources);
        let places = places.filter(|place| known.insert(*place)).take(EXCERPTS_MAX);
        let excerpt = |place: &String| match &self.report {
            Some(report) if report.focus.contains(place) => {
                report.sections(place, &read).into_iter().find(|it| it.place == *place)
            }
            _ => Excerpt::of(place, &read),
        };
        self.code = places.filter_map(excerpt).collect();
    }
}

fn source(place: &Place, read: impl Fn(&str) -> Option<String>) -> Option<String> {
    let excerpt = Excerpt::of(&place.line, read)?;
    let line = excerpt.lines.get(excerpt.number()? - excerpt.first)?;
    Some(line.trim().chars().take(CHARS_MAX).collect())
}
