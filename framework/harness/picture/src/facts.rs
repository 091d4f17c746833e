//! Connects the facts of a failure with the events that they name.

use std::time::Duration;

use lab_report::{Fact, Failure, seconds};

use crate::{Event, Kind, Picture, Standing};

/// How far an event may be from the time in a fact, in microseconds. Facts are rounded to
/// milliseconds.
const NEAR: u64 = 1_000;

impl Picture {
    /// Gives the picture its failure, and marks the events that the facts name.
    pub fn explain(&mut self, failure: Option<Failure>) {
        for fact in failure.iter().flat_map(|failure| &failure.facts) {
            if let Some(place) = self.last_crash_of(fact) {
                "crashed".clone_into(&mut self.events[place].named_as);
            }
            if let Some((at, place)) = fact.at_us.zip(self.event_of(fact)) {
                self.events[place].named_as = seconds(Duration::from_micros(at));
            }
        }
        for fact in failure.iter().flat_map(|failure| &failure.trail) {
            if let Some((at, place)) = fact.at_us.zip(self.event_of(fact)) {
                self.events[place].named_as = seconds(Duration::from_micros(at));
            }
        }
        self.set_failure(failure);
    }

    /// Replaces the failure by another report of the same run.
    pub fn set_failure(&mut self, failure: Option<Failure>) {
        self.failure = failure.as_ref().map_or(String::new(), ToString::to_string);
        self.report = failure;
    }

    fn last_crash_of(&self, fact: &Fact) -> Option<usize> {
        let server = fact.server?;
        let is_crash = |event: &Event| event.now.standing == Some(Standing::Crashed);
        self.events.iter().rposition(|event| event.lane == server && is_crash(event))
    }

    /// The index of the event that `fact` refers to. If the fact describes the failure itself, this
    /// is the event that broke the rule, if there is one.
    fn event_of(&self, fact: &Fact) -> Option<usize> {
        let at = fact.at_us?;
        let is_near = |event: &Event| {
            [Some(event.at), event.now.until]
                .into_iter()
                .flatten()
                .any(|it| it.abs_diff(at) <= NEAR)
        };
        let end = self.events.iter().rfind(|event| event.kind == Kind::Failure);
        if let Some(end) = end.filter(|end| end.words == fact.words && is_near(end)) {
            return end.cause;
        }
        let is_about = |event: &Event| {
            fact.server.is_none_or(|server| event.lane == server)
                && fact.client.is_none_or(|client| event.client == Some(client))
        };
        let events = self.events.iter().enumerate().rev();
        let fitting =
            events.filter(|(_, it)| it.kind != Kind::Failure && is_near(it) && is_about(it));
        let best = fitting.min_by_key(|(_, it)| {
            let is_elsewhere = fact.source.as_ref().is_some_and(|source| *source != it.source);
            (is_elsewhere, it.kind == Kind::Fault, it.kind == Kind::Quiet)
        });
        best.map(|(place, _)| place)
    }
}
