//! Adds steps to the trail. A step refers to its event and to its critical section by their identifiers,
//! and has the changes of that section alone.

use std::collections::BTreeSet;
use std::time::Duration;

use lab_messages::Party;
use lab_report::evidence::micros;
use lab_report::places::are_of_one_crate;
use lab_report::{EventId, Fact, FactKind, Link, SectionId};
use lab_rules::seconds;
use labrt_host::Place;

use super::failed_run::FailedRun;

/// The source line for a sentence of the trail, if one is known, and the effects of its step.
#[derive(Default)]
pub(super) struct Line {
    pub(super) source: Option<String>,
    pub(super) link: Link,
    /// The critical sections of the step.
    pub(super) sections: Vec<SectionId>,
    /// The lines that have run in its step, if the runtime knows them.
    pub(super) ran: BTreeSet<Place>,
    /// The field to which this line has written a wrong value.
    pub(super) path: Option<String>,
}

impl Line {
    pub(super) fn passed(source: Option<String>) -> Self {
        Self { source, link: Link::Passed, ..Self::default() }
    }
}

impl From<Option<String>> for Line {
    fn from(source: Option<String>) -> Self {
        Self { source, link: Link::Direct, ..Self::default() }
    }
}

impl FailedRun<'_> {
    /// Adds a sentence about an event of `party` to the trail.
    pub(super) fn add_event(
        &mut self,
        party: Party,
        event: EventId,
        text: String,
        line: impl Into<Line>,
    ) {
        self.add_at(party, Some(self.trace.time_of(event)), Some(event), text, line.into());
    }

    /// Adds a sentence about a step of a thread that is not an event, such as the end of a wait.
    pub(super) fn add_sentence(
        &mut self,
        party: Party,
        at: Duration,
        text: String,
        line: impl Into<Line>,
    ) {
        self.add_at(party, Some(at), None, text, line.into());
    }

    /// Adds a sentence that has no time of its own, right after the one that was added last.
    pub(super) fn add_timeless_sentence(
        &mut self,
        party: Party,
        text: String,
        line: impl Into<Line>,
    ) {
        self.add_at(party, None, None, text, line.into());
    }

    /// Adds a sentence about the final state of the run, at the end of the trail.
    pub(super) fn add_final_sentence(&mut self, party: Party, text: String, line: impl Into<Line>) {
        let fact = self.fact(party, text, &line.into());
        self.timeline.add(Some(Duration::MAX), fact);
    }

    /// Adds a sentence about the final state of the run, at the beginning of the trail.
    pub(super) fn add_first_sentence(&mut self, party: Party, text: String, line: impl Into<Line>) {
        let fact = self.fact(party, text, &line.into());
        self.timeline.add(Some(Duration::ZERO), fact);
    }

    /// Adds a step with the changes of the section nearest to it. Each other section that has changed
    /// something becomes a step of its own.
    pub(super) fn add_at(
        &mut self,
        party: Party,
        at: Option<Duration>,
        event: Option<EventId>,
        text: String,
        line: Line,
    ) {
        let mut changing = line.sections.clone();
        changing.retain(|it| self.told_sections.insert(*it) && self.section(*it).has_changes());
        let earlier_count = changing.partition_point(|it| Some(self.section(*it).began) <= at);
        let own = (!changing.is_empty()).then(|| changing.remove(earlier_count.saturating_sub(1)));

        let mut fact = Fact { event, at_us: at.map(micros), ..self.fact(party, text, &line) };
        match own {
            Some(section) => fact = self.with_effects(fact, section, line.path.as_deref()),
            None if event.is_none() => fact.section = line.sections.first().copied(),
            None => {}
        }
        self.timeline.add(at, fact);
        for section in changing {
            let began = self.section(section).began;
            let name = self.name(party);
            let text =
                format!("at {}, the same thread of {name} held its lock too", seconds(began));
            let other = Line::passed(lab_trace::line_of(self.section(section).place));
            let other = self.fact(party, text, &Line { ran: line.ran.clone(), ..other });
            let fact = Fact { at_us: Some(micros(began)), ..other };
            self.timeline.add_aside(began, self.with_effects(fact, section, None));
        }
    }

    pub(super) fn fact(&self, party: Party, text: String, line: &Line) -> Fact {
        let mut fact = Fact {
            server: self.lane(party),
            client: party.client(),
            source: line.source.clone(),
            link: line.link,
            ..Fact::new(FactKind::Seen, text)
        };
        // A service calls its Raft, but Raft's lines are no part of the service's step.
        let is_own =
            |it: &&Place| line.source.as_ref().is_none_or(|own| are_of_one_crate(own, it.file()));
        for place in line.ran.iter().filter(is_own) {
            fact.lines_run.entry(place.file().to_owned()).or_default().push(place.line() as usize);
        }
        fact
    }
}
