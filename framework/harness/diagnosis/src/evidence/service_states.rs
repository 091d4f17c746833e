//! The critical sections of a service, as opposed to those of its Raft, and the *resets* among them: the
//! restarts and the leader's snapshots that replace a service's state.

use std::collections::BTreeMap;
use std::time::Duration;

use lab_messages::Party;
use lab_report::places::are_of_one_crate;
use lab_report::{FieldChange, SectionId};
use lab_rules::seconds;
use lab_trace::{ActionKind, SavedSnapshot, ServerAction, line_of};
use labapi::SaveChange;
use labrt_host::Place;

use super::acts::RECENTLY;
use super::failed_run::FailedRun;
use super::steps::Line;
use super::writes::contains;

/// The sections of one state of a service, by server. Each list spans the server's restarts.
pub(super) type ServiceSections = BTreeMap<Party, Vec<SectionId>>;

/// A restart, or the save of a leader's snapshot.
#[derive(Clone, Copy)]
pub(super) struct Reset<'a> {
    pub(super) action: &'a ServerAction,
    /// The section in which the service took the snapshot from its apply channel.
    pub(super) restore: Option<SectionId>,
    pub(super) snapshot: Option<&'a SavedSnapshot>,
}

impl<'a> FailedRun<'a> {
    /// The sections of the service's state for which `is_it` holds at some time, or else of its first state.
    pub(super) fn service_sections(
        &self,
        server: Party,
        is_it: impl Fn(&str) -> bool,
    ) -> Option<ServiceSections> {
        let history = self.trace.states.as_ref()?;
        let own =
            history.states.iter().filter(|it| self.trace.party_on(it.machine) == Some(server));
        let mut kinds = own.filter_map(|state| state.shown_at).filter(|it| self.is_of_service(*it));
        let of_kind = |kind: Place| {
            self.sections().filter(move |(_, it)| history.states[it.state].shown_at == Some(kind))
        };
        let has_it = |kind: &Place| {
            let mut states = of_kind(*kind).rev().filter_map(|(_, section)| section.after());
            states.any(|fields| fields.iter().any(|(_, text)| is_it(text)))
        };
        let kind = kinds.clone().find(has_it).or(kinds.next())?;
        let mut all = ServiceSections::new();
        for (id, _) in of_kind(kind) {
            all.entry(self.server_of(id)?).or_default().push(id);
        }
        Some(all)
    }

    /// Whether `place` is outside the crate that sends Raft's requests.
    pub(super) fn is_of_service(&self, place: Place) -> bool {
        let raft = self.calls().find(|call| call.rpc.term().is_some());
        raft.is_some_and(|call| !are_of_one_crate(call.place.file(), place.file()))
    }

    fn reset_actions(&self, server: Party) -> Vec<&'a ServerAction> {
        let snapshots = &self.trace.snapshots;
        let is_of_leader = |save: &ServerAction| {
            let Some(saved) = snapshots.last(server, save.at) else { return false };
            // The service's own snapshot may equal an older one of another server.
            let is_by_raft = saved.context.is_none_or(|it| !self.is_of_service(it.place));
            let mut calls = self.calls().filter(|it| it.to == server && it.rpc.is_snapshot());
            snapshots.origin(saved).is_none_or(|origin| origin.by != server)
                && calls.any(|call| {
                    call.arrived.is_some_and(|at| at <= save.at && save.at < at + RECENTLY)
                        && (is_by_raft || saved.bytes.iter().all(|it| contains(&call.request, it)))
                })
        };
        let is_reset = |action: &&ServerAction| match action.kind {
            ActionKind::Saves(SaveChange::Snapshot) => is_of_leader(action),
            kind => kind == ActionKind::Restarts,
        };
        self.actions(server).filter(is_reset).collect()
    }

    /// The resets of all servers, in the order of time on each.
    ///
    /// The harness cannot see a service's apply channel. It knows the lines that restore a snapshot by
    /// this: they mostly run soon after a reset, and once for each.
    pub(super) fn resets(&self, all: &ServiceSections) -> Vec<Reset<'a>> {
        let mut resets = Vec::new();
        let mut scores = BTreeMap::<Place, isize>::new();
        for (server, sections) in all {
            let actions = self.reset_actions(*server);
            let mut followers = vec![BTreeMap::new(); actions.len()];
            for &id in sections.iter().filter(|it| self.is_of_loop(**it)) {
                let section = self.section(id);
                let last = actions.partition_point(|it| it.at <= section.began).checked_sub(1);
                let last = last.filter(|it| section.began < actions[*it].at + RECENTLY);
                let is_first =
                    last.is_some_and(|it| *followers[it].entry(section.place).or_insert(id) == id);
                *scores.entry(section.place).or_default() += if is_first { 1 } else { -3 };
            }
            resets.extend(actions.into_iter().zip(followers));
        }
        let reset = |(action, followers): (&'a ServerAction, BTreeMap<Place, SectionId>)| Reset {
            action,
            restore: followers
                .into_iter()
                .filter(|(place, _)| scores[place] > 0)
                .map(|it| it.1)
                .min(),
            snapshot: self.trace.snapshots.last(action.by, action.at),
        };
        resets.into_iter().map(reset).collect()
    }

    /// Whether the section belongs to a thread that `make` has started, such as the apply loop.
    fn is_of_loop(&self, id: SectionId) -> bool {
        self.trace.threads.all.get(&self.section(id).thread).is_some_and(|it| it.is_of_make)
    }

    /// Adds a reset to the trail. The change that `is_it` comes first. `sections` are those of its server.
    pub(super) fn add_reset(
        &mut self,
        reset: Reset<'_>,
        sections: &[SectionId],
        is_it: impl Fn(&FieldChange) -> bool,
    ) {
        let ServerAction { by: server, at, event, kind, .. } = *reset.action;
        let name = self.name(server);
        let (earlier, later) =
            sections.split_at(sections.partition_point(|it| self.section(*it).began < at));
        if kind == ActionKind::Restarts
            && let Some(&make) = later.first()
        {
            let make = self.section(make);
            let states = earlier.last().and_then(|it| self.section(*it).after()).zip(make.after());
            let changes = states.map_or(Vec::new(), |(before, after)| before.changes_to(after));
            let path = changes.into_iter().find(&is_it).map(|change| change.name);
            let ran = self.lines_run(make.thread, |_| true);
            self.add_restart(server, at, Line { path, ran, ..Line::passed(line_of(make.place)) });
        } else if reset.restore.is_none() {
            let applier = later.iter().find(|it| self.is_of_loop(**it));
            let applier = applier.map(|it| &self.trace.threads.all[&self.section(*it).thread]);
            let line = Line::passed(applier.and_then(|it| line_of(it.waited_at?)));
            let text = format!("at {}, {name} saved a snapshot from its leader", seconds(at));
            self.add_event(server, event, text, line);
        }
        if let Some(restore) = reset.restore {
            let at = self.section(restore).began;
            let text = format!("at {}, the service of {name} took in a snapshot", seconds(at));
            self.add_sentence(server, at, text, self.line_of_change(restore, is_it));
        }
    }

    /// Adds the step in which a service took the snapshot of `reset`. `remark` ends the sentence.
    pub(super) fn add_origin(&mut self, reset: Reset<'_>, remark: &str) {
        let Some(origin) = reset.snapshot.and_then(|it| self.trace.snapshots.origin(it)) else {
            return;
        };
        let Some(save) = self.actions(origin.by).find(|it| origin.at <= it.at) else { return };
        let mut line = Line::default();
        if let Some(context) = origin.context {
            // A service may hand its snapshot to Raft in a new thread.
            let thread = self.trace.threads.all.get(&context.thread);
            let spawned =
                thread.map(|it| it.spawned_at).filter(|_| !self.is_of_service(context.place));
            line = Line::passed(line_of(spawned.unwrap_or(context.place)));
            line.ran = self.lines_run(context.thread, |trigger| trigger == context.trigger);
        }
        let name = self.name(origin.by);
        let text = format!("at {}, {name} took the snapshot{remark}", seconds(save.at));
        self.add_event(origin.by, save.event, text, line);
    }

    /// The last of `resets` on `server` in this time.
    pub(super) fn last_reset(
        resets: &[Reset<'a>],
        server: Party,
        time: std::ops::RangeInclusive<Duration>,
    ) -> Option<Reset<'a>> {
        resets.iter().copied().rfind(|it| it.action.by == server && time.contains(&it.action.at))
    }
}
