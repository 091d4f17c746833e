//! A restart in the trail: the state before and after it, and the last save.

use std::time::Duration;

use lab_messages::Party;
use lab_record::Fact;
use lab_record::evidence::micros;
use lab_rules::seconds;
use lab_trace::{ActionKind, Section, ServerAction, line_of};

use super::failed_run::{FailedRun, Line};
use super::shown_changes::with_changes;

/// One state of a server around a restart.
pub(super) struct Restored<'a> {
    /// The sections of the crashed incarnation, with their places.
    pub(super) before: Vec<(usize, &'a Section)>,
    /// The last section of `make`, with its place.
    pub(super) after: Option<(usize, &'a Section)>,
}

impl<'a> FailedRun<'a> {
    /// Tells that `server` has restarted at this time. `line` is that of `make`, if it is to blame.
    pub(super) fn tell_restart(&mut self, server: Party, at: Duration, line: impl Into<Line>) {
        let name = self.name(server);
        let mut changes = Vec::new();
        let mut saved = None;
        for Restored { before, after } in self.restored(server, at) {
            let Some(&(last, before)) = before.last() else { continue };
            self.told_sections.insert(last);
            self.told_sections.extend(after.map(|(place, _)| place));
            match (before.after(), after.and_then(|(_, section)| section.after())) {
                (Some(before), _) if !self.has_shown_state() => saved = before.brief("saved", 80),
                (Some(before), Some(after)) => changes.extend(before.changes_to(after)),
                _ => {}
            }
        }
        self.sort_changes(&mut changes);
        let words = format!("at {}, {name} restarted", seconds(at));
        let fact = Fact { at_us: Some(micros(at)), ..self.fact(server, words, line.into()) };
        self.timeline.add(Some(at), with_changes(fact, changes));
        let contents = saved.map_or(String::new(), |saved| format!(", and had {saved}"));
        let words = match self.last_save(server, at) {
            Some(save) => format!("the last save of {name} was at {}{contents}", seconds(save.at)),
            None => format!("{name} had never saved anything"),
        };
        self.tell_timeless(server, words, None);
    }

    /// Tells a restart that has not restored what was saved. Returns a line of `make`.
    pub(super) fn blame_restart(&mut self, server: Party, at: Duration) -> Option<String> {
        let make = self.restored(server, at).into_iter().find_map(|it| it.after);
        let mut line = Line::default();
        if let Some((_, section)) = make {
            line = Line::passed(line_of(section.place));
            line.ran = self.lines_run(section.thread, |_| true);
        }
        let source = line.source.clone();
        self.tell_restart(server, at, line);
        source
    }

    /// The last save of `server` before this time that has changed something.
    pub(super) fn last_save(&self, server: Party, at: Duration) -> Option<&'a ServerAction> {
        self.actions(server).rfind(|it| matches!(it.kind, ActionKind::Saves(_)) && it.at < at)
    }

    /// Each state that `server` had when it crashed, before its restart at this time.
    pub(super) fn restored(&self, server: Party, at: Duration) -> Vec<Restored<'a>> {
        let Some(history) = &self.trace.states else { return Vec::new() };
        let machine = |section: &Section| history.states[section.state].machine;
        let own =
            history.counting().filter(|(_, it)| self.trace.party_on(machine(it)) == Some(server));
        let (earlier, later): (Vec<_>, Vec<_>) = own.partition(|(_, section)| section.began < at);
        let Some(crashed) = earlier.last().map(|(_, section)| machine(section)) else {
            return Vec::new();
        };
        let restarted = later.first().map(|(_, section)| machine(section));
        let states = history.states.iter().enumerate().filter(|(_, it)| it.machine == crashed);
        let restored = states.map(|(number, state)| {
            let is_of_make = |(_, section): &(usize, &Section)| {
                Some(machine(section)) == restarted
                    && history.states[section.state].shown_at == state.shown_at
                    && self
                        .trace
                        .threads
                        .all
                        .get(&section.thread)
                        .is_some_and(|it| it.name == "make")
            };
            Restored {
                before: earlier.iter().copied().filter(|(_, it)| it.state == number).collect(),
                after: later.iter().copied().rfind(is_of_make),
            }
        });
        restored.collect()
    }
}
