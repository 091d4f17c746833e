//! A restart in the trail: the state before and after it, and the last save.

use std::time::Duration;

use lab_messages::Party;
use lab_report::Fact;
use lab_report::evidence::micros;
use lab_rules::seconds;
use lab_trace::{ActionKind, Section, ServerAction, State, line_of};

use super::failed_run::FailedRun;
use super::shown_changes::with_changes;
use super::steps::Line;

/// One state of a server around a restart.
pub(super) struct Restored<'a> {
    /// The sections of the crashed incarnation, with their indexes.
    pub(super) before: Vec<(usize, &'a Section)>,
    /// The last section of `make` after the restart, with its index.
    pub(super) after: Option<(usize, &'a Section)>,
}

impl<'a> FailedRun<'a> {
    /// Adds the restart of `server` at the time `at` to the trail. `line` is a line of `make`, if
    /// `make` is to blame.
    pub(super) fn add_restart(&mut self, server: Party, at: Duration, line: impl Into<Line>) {
        let name = self.name(server);
        let line = line.into();
        let mut changes = Vec::new();
        let mut saved = None;
        let mut section = None;
        for Restored { before, after } in self.restored(server, at) {
            let Some(&(last, before)) = before.last() else { continue };
            if !self.is_in_crate_of(before, line.source.as_deref()) {
                continue;
            }
            self.told_sections.insert(last);
            self.told_sections.extend(after.map(|(place, _)| place));
            section = section.max(after.map(|(place, _)| place));
            match (before.after(), after.and_then(|(_, section)| section.after())) {
                (Some(before), _) if !self.has_shown_state() => saved = before.brief("saved", 80),
                (Some(before), Some(after)) => changes.extend(before.changes_to(after)),
                _ => {}
            }
        }
        self.sort_changes(&mut changes);
        changes.sort_by_key(|change| !line.path.as_ref().is_some_and(|it| change.overlaps(it)));
        let text = format!("at {}, {name} restarted", seconds(at));
        let restart =
            self.actions(server).find(|it| (it.kind, it.at) == (ActionKind::Restarts, at));
        let event = restart.map(|it| it.event);
        let fact =
            Fact { event, section, at_us: Some(micros(at)), ..self.fact(server, text, &line) };
        self.timeline.add(Some(at), with_changes(fact, changes));
        if self.findings.setup.has_clients && line.source.is_some() {
            return; // The saves are Raft's, and the restart of a service is to blame.
        }

        let contents = saved.map_or(String::new(), |saved| format!(", and had {saved}"));
        let text = match self.last_save(server, at) {
            Some(save) => format!("the last save of {name} was at {}{contents}", seconds(save.at)),
            None => format!("{name} had never saved anything"),
        };
        self.add_timeless_sentence(server, text, None);
    }

    /// Adds a restart that did not restore what was saved to the trail. Returns a line of `make`.
    pub(super) fn blame_restart(&mut self, server: Party, at: Duration) -> Option<String> {
        let make = self.restored(server, at).into_iter().find_map(|it| it.after);
        let mut line = Line::default();
        if let Some((_, section)) = make {
            line = Line::passed(line_of(section.place));
            line.ran = self.lines_run(section.thread, |_| true);
        }
        let source = line.source.clone();
        self.add_restart(server, at, line);
        source
    }

    /// The last save of `server` before this time that has changed something.
    pub(super) fn last_save(&self, server: Party, at: Duration) -> Option<&'a ServerAction> {
        self.actions(server).rfind(|it| matches!(it.kind, ActionKind::Saves(_)) && it.at < at)
    }

    /// Each state that `server` had when it crashed, before its restart at this time.
    pub(super) fn restored(&self, server: Party, at: Duration) -> Vec<Restored<'a>> {
        let Some(history) = &self.trace.states else { return Vec::new() };
        let is_own = |state: &&State| {
            history.counts(state) && self.trace.party_on(state.machine) == Some(server)
        };
        let own: Vec<_> = history.states.iter().filter(is_own).collect();
        let with_place = |place: &usize| (*place, &history.sections[*place]);
        let around = |state: &'a State| {
            let is_earlier = |place: &usize| history.sections[*place].began < at;
            state.sections.split_at(state.sections.partition_point(is_earlier))
        };
        let last_before = own.iter().filter_map(|it| Some((around(it).0.last()?, it.machine)));
        let Some((_, crashed)) = last_before.max() else { return Vec::new() };
        let first_after = own.iter().filter_map(|it| Some((around(it).1.first()?, it.machine)));
        let restarted = first_after.min().map(|(_, machine)| machine);
        let is_of_make = |(_, section): &(usize, &Section)| {
            self.trace.threads.all.get(&section.thread).is_some_and(|it| it.name == "make")
        };
        let restored = own.iter().filter(|state| state.machine == crashed).map(|state| {
            let successors = own
                .iter()
                .filter(|it| Some(it.machine) == restarted && it.shown_at == state.shown_at);
            let later = successors.flat_map(|it| around(it).1).map(with_place);
            Restored {
                before: around(state).0.iter().map(with_place).collect(),
                after: later.filter(is_of_make).max_by_key(|(place, _)| *place),
            }
        });
        restored.collect()
    }
}
