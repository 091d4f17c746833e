//! Observes a run, and puts its events, its output and the runtime's journal into one order.

use std::sync::Arc;

use lab_cluster::{Event, Observer};
use lab_messages::{Parties, Party, Transit};
use labapi::SaveChange;
use labrt_host::watch::{
    Checkpoint, Inspector, Journal, Undescribed, after_turns, inspect, keep_journal, position,
};
use labrt_host::{Machine, Place, now};
use parking_lot::Mutex;

use super::prints::Prints;
use super::trace::{Entry, Trace};
use crate::state::{Selection, StateHistory};
use crate::trigger::Trigger;

/// Writes a [`Trace`]. Clones write the same one.
#[derive(Clone)]
pub struct Recorder(Arc<Mutex<Sources>>);

struct Sources {
    trace: Trace,
    journal: Journal,
    /// The output of the submission, if it can be captured.
    prints: Option<Prints>,
}

/// The reason why a run is recorded.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Purpose {
    /// A trail needs neither the timeline nor the output.
    Trail,
    /// A picture shows everything, and the trail too.
    Picture,
    /// An audit needs the values that the servers have shown, and the labels of the picture.
    Variables,
}

impl Recorder {
    /// Makes a recorder. It captures the output of this process until [`Recorder::end`].
    pub fn new(purpose: Purpose) -> Self {
        let trace = Trace {
            timeline: (purpose != Purpose::Trail).then(Vec::new),
            watched: (purpose == Purpose::Variables).then(Default::default),
            ..Trace::default()
        };
        let prints = Prints::catch().ok();
        Self(Arc::new(Mutex::new(Sources { trace, journal: Journal::default(), prints })))
    }

    /// Also records the state of the servers in these critical sections.
    pub fn with_state(self, selection: Selection) -> Self {
        self.0.lock().trace.states = Some(StateHistory::new(selection));
        self
    }

    /// Takes the trace out, when the run is over.
    pub fn end(&self) -> Trace {
        self.add(|| None, |_| {});
        let mut sources = self.0.lock();
        sources.prints = None;
        std::mem::take(&mut sources.trace)
    }

    /// Records an event after the earlier steps of threads, and after the output of `machine`.
    fn add(&self, machine: impl Fn() -> Option<String>, event: impl FnOnce(&mut Trace)) {
        let Sources { trace, journal, prints } = &mut *self.0.lock();
        let entries = journal.take();
        let is_drawn = trace.timeline.is_some();
        if trace.is_over || !(is_drawn || trace.watched.is_some() || trace.is_whole()) {
            return;
        }
        entries.into_iter().for_each(|entry| trace.read(entry));
        if is_drawn && let Some(prints) = prints {
            for line in prints.new_lines() {
                let party = machine().map_or(Party::Test, |name| trace.directory.party(&name));
                trace.push(Entry::Print(party, line));
            }
        }
        event(trace);
    }

    /// Calls `change` with the recorded states and the trigger of `thread`. Returns `None` if
    /// states are not being recorded.
    fn add_to_states<R>(
        &self,
        thread: u64,
        change: impl FnOnce(&mut StateHistory, Option<Trigger>) -> R,
    ) -> Option<R> {
        let Sources { trace, journal, .. } = &mut *self.0.lock();
        if trace.is_over || trace.states.is_none() {
            return None;
        }
        if !trace.is_whole() {
            trace.states.as_mut()?.ended.get_or_insert_with(now);
            return None;
        }
        journal.take().into_iter().for_each(|entry| trace.read(entry));
        let trigger = trace.threads.all.get(&thread).map(|thread| thread.trigger);
        let states = trace.states.as_mut()?;
        let result = change(states, trigger);
        let count = states.sections.len();
        for section in std::mem::replace(&mut trace.threads.section_count, count)..count {
            trace.push(Entry::Section(section));
        }
        Some(result)
    }
}

impl Inspector for Recorder {
    fn wants(&self, checkpoint: Checkpoint) -> bool {
        let wants = |states: &mut StateHistory, trigger| states.wants(checkpoint, trigger);
        self.add_to_states(checkpoint.by.thread, wants).unwrap_or(false)
    }

    fn sees(&self, description: Result<String, Undescribed>) {
        if let Some(states) = &mut self.0.lock().trace.states {
            states.see(description);
        }
    }

    fn sees_lines(&self, thread: u64, lines: &[Place]) {
        self.add_to_states(thread, |states, trigger| states.see_lines(thread, trigger, lines));
    }
}

impl Observer for Recorder {
    fn begin(&self, directory: &Arc<Parties>) {
        self.0.lock().trace.directory = directory.clone();
        keep_journal(&self.0.lock().journal);
        if self.0.lock().trace.states.is_some() {
            inspect(self.clone());
        }
        let recorder = self.clone();
        after_turns(move |machine| recorder.add(|| machine.map(str::to_owned), |_| {}));
    }

    fn see(&self, event: Event) {
        self.add(current_machine, |trace| trace.see(event));
    }

    fn see_message(&self, transit: &Transit<'_>) {
        self.add(current_machine, |trace| trace.see_message(transit));
    }

    fn see_save(&self, change: SaveChange, raft_state: &[u8], snapshot: &[u8]) {
        if change == SaveChange::Snapshot {
            self.add(current_machine, |trace| trace.see_snapshot(snapshot));
        }
        if let Some(by) = position() {
            self.add_to_states(by.thread, |states, trigger| {
                states.see_save(by, trigger, raft_state, snapshot.len());
            });
        }
    }
}

fn current_machine() -> Option<String> {
    Machine::current().map(|machine| machine.name())
}
