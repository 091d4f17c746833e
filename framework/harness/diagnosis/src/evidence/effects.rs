//! Attaches to each step of the trail the fields that it changed, from the recorded critical
//! sections.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use lab_messages::Party;
use lab_report::places::are_of_one_crate;
use lab_report::{Beginning, Fact, FieldChange, Link, SectionId};
use lab_trace::{ActionKind, Context, Section, ServerAction, Trigger, line_of};
use labrt_host::Place;

use super::failed_run::FailedRun;
use super::paper_state::is_of_paper;
use super::shown_changes::{field_of, is_jump, with_changes};
use super::steps::Line;

/// The most sections for one step. A thread in a loop keeps its trigger for many sections, but only
/// the first ones are its reaction to it.
const SECTIONS_MAX: usize = 4;

impl<'a> FailedRun<'a> {
    pub(super) fn section(&self, id: SectionId) -> &'a Section {
        &self.trace.states.as_ref().expect("only a recorded state has sections").sections[id]
    }

    /// The critical sections up to the violation, with their indexes.
    pub(super) fn sections(
        &self,
    ) -> impl DoubleEndedIterator<Item = (usize, &'a Section)> + use<'a> {
        let at = self.at;
        let all = self.trace.states.iter().flat_map(|states| states.counting());
        all.filter(move |(_, section)| section.began <= at)
    }

    /// Adds to `line` the sections in which `thread` reacted to a trigger. If it only handed the
    /// work to another thread, adds that thread's sections.
    pub(super) fn with_sections(
        &self,
        mut line: Line,
        thread: u64,
        is_trigger: impl Fn(Trigger) -> bool,
    ) -> Line {
        let own = self.sections().filter(|(_, section)| {
            section.thread == thread && section.trigger.is_some_and(&is_trigger)
        });
        let own = Vec::from_iter(own);
        line.ran = self.lines_run(thread, &is_trigger);
        if own.is_empty() {
            return self.with_first_sections(line, is_trigger);
        }
        let in_crate = own.iter().filter(|(_, it)| self.is_in_crate_of(it, line.source.as_deref()));
        line.sections = in_crate.map(|(place, _)| *place).take(SECTIONS_MAX).collect();
        line
    }

    /// Like `with_sections`, but for the first thread that wrote to a state after the trigger.
    pub(super) fn with_first_sections(
        &self,
        mut line: Line,
        is_trigger: impl Fn(Trigger) -> bool,
    ) -> Line {
        let reactions = self.sections().filter(|(_, section)| {
            section.trigger.is_some_and(&is_trigger)
                && self.is_in_crate_of(section, line.source.as_deref())
        });
        let reactions = Vec::from_iter(reactions);
        let Some((_, first)) = reactions.first() else { return line };
        line.ran.extend(self.lines_run(first.thread, &is_trigger));
        let own = reactions.iter().filter(|(_, section)| section.thread == first.thread);
        line.sections = own.map(|(place, _)| *place).take(SECTIONS_MAX).collect();
        line
    }

    /// The lines with which `thread` has reacted to a trigger.
    pub(super) fn lines_run(
        &self,
        thread: u64,
        is_trigger: impl Fn(Trigger) -> bool,
    ) -> BTreeSet<Place> {
        let paths = self.trace.states.iter().flat_map(|states| &states.paths);
        let own = paths.filter(|path| {
            path.thread == thread && path.at <= self.at && path.trigger.is_some_and(&is_trigger)
        });
        own.flat_map(|path| path.lines.iter().copied()).collect()
    }

    /// Adds to `line` the section with the index `place`, and the lines that ran in its step.
    pub(super) fn line_in(&self, place: Option<usize>, line: Line) -> Line {
        let (Some(place), Some(states)) = (place, &self.trace.states) else { return line };
        let section = &states.sections[place];
        let ran = self.lines_run(section.thread, |trigger| Some(trigger) == section.trigger);
        let line = match line.source {
            None if self.has_shown_state() => Line::passed(line_of(section.place)),
            _ => line,
        };
        Line { sections: vec![place], ran, ..line }
    }

    /// The section in which `action` has happened, or has been prepared.
    pub(super) fn section_of(&self, action: &ServerAction) -> Option<usize> {
        let context = action.context?;
        // When a service receives an entry, the applier may already be in its next section.
        let is_delivery =
            matches!(action.kind, ActionKind::Delivers(_) | ActionKind::DeliversSnapshot(_));
        let count = if is_delivery { context.section_count } else { usize::MAX };
        // If the state was read from saves, only a save has a section.
        let fits = self.has_shown_state() || matches!(action.kind, ActionKind::Saves(_));
        self.section_of_step(context, action.at, count).filter(|_| fits)
    }

    /// The last section of the step `context`, among the first `count` of the run. `None` if the
    /// step has written nothing by the time `at`.
    pub(super) fn section_of_step(
        &self,
        context: Context,
        at: Duration,
        count: usize,
    ) -> Option<usize> {
        let line = line_of(context.place);
        let (place, section) = self.sections().rfind(|(place, section)| {
            *place < count
                && section.thread == context.thread
                && section.began <= at
                && self.is_in_crate_of(section, line.as_deref())
        })?;
        (section.trigger == Some(context.trigger)).then_some(place)
    }

    pub(super) fn has_shown_state(&self) -> bool {
        self.trace.states.as_ref().is_some_and(|states| states.has_shown_state())
    }

    /// Whether `section` is in the crate of `line`. A service calls its Raft, but Raft's changes
    /// are not part of the service's step.
    pub(super) fn is_in_crate_of(&self, section: &Section, line: Option<&str>) -> bool {
        line.is_none_or(|line| are_of_one_crate(line, section.place.file()))
    }

    /// Adds to `fact` the changes of a section. The field at the path `wrong` comes first.
    pub(super) fn with_effects(&self, mut fact: Fact, id: SectionId, wrong: Option<&str>) -> Fact {
        let mut changes = self.section(id).changes();
        if !self.has_shown_state() {
            // The only known line is that of the save, which did not change the field.
            changes.iter_mut().for_each(|change| change.source = None);
        }
        fact.section = Some(id);
        fact.beginning = self.beginning_of(self.section(id));
        self.sort_changes(&mut changes);
        if fact.link == Link::Direct {
            changes.sort_by_key(|change| change.source.is_none() || change.source != fact.source);
        }
        if let Some(place) =
            changes.iter().position(|it| wrong.is_some_and(|path| it.overlaps(path)))
        {
            let change = changes.remove(place);
            changes.insert(0, FieldChange { source: fact.source.clone(), ..change });
        }
        with_changes(fact, changes)
    }

    /// The function in which the step of `section` began. `None` if its thread was only woken by
    /// the thread that received the trigger.
    fn beginning_of(&self, section: &Section) -> Option<Beginning> {
        let trigger = section.trigger?;
        if self.receiver_of(trigger).is_some_and(|thread| thread != section.thread) {
            return None;
        }
        match trigger {
            Trigger::Request(_) | Trigger::Test(_) => {
                Some(Beginning::Method(self.trace.threads.all.get(&section.thread)?.name.clone()))
            }
            Trigger::Reply(call) => self.sending_line(&self.trace.calls[call]).map(Beginning::Line),
            Trigger::Timer(place, _) => line_of(place).map(Beginning::Line),
        }
    }

    /// The thread that received `trigger` directly. It is not known for a timer.
    pub(super) fn receiver_of(&self, trigger: Trigger) -> Option<u64> {
        match trigger {
            Trigger::Request(call) => self.trace.calls[call].handler,
            Trigger::Reply(call) => Some(self.trace.calls[call].sender?.thread),
            Trigger::Test(thread) => Some(thread),
            Trigger::Timer(..) => None,
        }
    }

    /// The time at which the thread that received `trigger` began to write to a state.
    pub(super) fn first_write_after(&self, trigger: Trigger) -> Option<Duration> {
        let thread = self.receiver_of(trigger)?;
        let mut sections = self.sections().map(|(_, section)| section);
        Some(sections.find(|it| it.thread == thread && it.trigger == Some(trigger))?.began)
    }

    /// Adds the last step between two others of one server, if a field that both show has another value
    /// at the second than the first has left.
    pub(super) fn add_steps_between(&mut self) {
        let changes = self.timeline.steps().filter_map(|step| Some((step.section?, &step.changes)));
        let mut shown: Vec<_> =
            changes.flat_map(|(id, all)| all.iter().map(move |it| (id, it.clone()))).collect();
        shown.sort_by_key(|(id, it)| (self.section(*id).state, it.name.clone(), *id));
        for pair in shown.windows(2) {
            let [(first, earlier), (second, later)] = pair else { continue };
            let state = self.section(*first).state;
            let is_same_field =
                (state, &earlier.name) == (self.section(*second).state, &later.name);
            if !is_same_field || !is_jump(&earlier.after, &later.before) {
                continue;
            }
            let changes_it = |id: &SectionId| {
                let section = self.section(*id);
                section.state == state && section.changes().iter().any(|it| it.name == later.name)
            };
            if let Some(id) = (first + 1..*second).rfind(changes_it)
                && let Some(server) = self.server_of(id)
                && let Some(trigger) = self.section(id).trigger
            {
                let focus = self.timeline.focus();
                let line = self.line_of_change(id, |change| change.name == later.name);
                self.add_trigger_at(server, trigger, Some(line));
                self.timeline.focus_on(focus);
            }
        }
    }

    pub(super) fn server_of(&self, id: SectionId) -> Option<Party> {
        self.trace.party_on(self.trace.states.as_ref()?.states[self.section(id).state].machine)
    }

    /// The step of a section, at the line of its first change that `is_it`, or else at its first write.
    pub(super) fn line_of_change(
        &self,
        id: SectionId,
        is_it: impl Fn(&FieldChange) -> bool,
    ) -> Line {
        let change = self.section(id).changes().into_iter().find(is_it);
        let source = change.as_ref().and_then(|it| it.source.clone());
        let line = source.or_else(|| line_of(self.section(id).place)).into();
        self.line_in(Some(id), Line { path: change.map(|it| it.name), ..line })
    }

    /// Sorts changes by relevance: the paper's fields first, and then those that change least
    /// often.
    pub(super) fn sort_changes(&self, changes: &mut [FieldChange]) {
        if changes.len() < 2 {
            return;
        }
        let mut counts = BTreeMap::<&str, usize>::new();
        for (_, section) in self.sections().filter(|(_, section)| section.has_changes()) {
            if let (Some(before), Some(after)) = (section.before(), section.after()) {
                after.changed_since(before).for_each(|name| *counts.entry(name).or_default() += 1);
            }
        }
        changes.sort_by_key(|change| {
            if is_of_paper(&change.name) {
                None
            } else {
                Some(counts.get(field_of(change)).copied())
            }
        });
    }
}
