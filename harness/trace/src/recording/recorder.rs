//! Observes a run, and puts its events, its output and the runtime's journal into one order.

use std::sync::Arc;

use lab_cluster::{Event, Observer};
use lab_messages::{Parties, Party, Transit};
use labrt_host::Machine;
use labrt_host::watch::{Journal, after_turns, keep_journal};
use parking_lot::Mutex;

use super::prints::Prints;
use super::record::{Entry, RunRecord};

/// Writes a [`RunRecord`]. Clones write the same one.
#[derive(Clone)]
pub struct Recorder(Arc<Mutex<Sources>>);

struct Sources {
    record: RunRecord,
    journal: Journal,
    /// The output of the submission, if it can be caught.
    prints: Option<Prints>,
}

/// The reason why a run is recorded.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Purpose {
    /// A trail needs neither the timeline nor the output.
    Trail,
    /// A picture shows everything, and the trail too.
    Picture,
    /// An audit needs the values that the servers have shown.
    Variables,
}

impl Recorder {
    /// Catches the output of this process, until [`Recorder::end`].
    pub fn new(purpose: Purpose) -> Self {
        let record = RunRecord {
            timeline: (purpose == Purpose::Picture).then(Vec::new),
            watched: (purpose == Purpose::Variables).then(Default::default),
            ..RunRecord::default()
        };
        let prints = Prints::catch().ok();
        Self(Arc::new(Mutex::new(Sources { record, journal: Journal::default(), prints })))
    }

    /// Takes the record out, when the run is over.
    pub fn end(&self) -> RunRecord {
        self.add(|| None, |_| {});
        let mut sources = self.0.lock();
        sources.prints = None;
        std::mem::take(&mut sources.record)
    }

    /// Records an event after the earlier steps of threads, and after the output of `machine`.
    fn add(&self, machine: impl Fn() -> Option<String>, event: impl FnOnce(&mut RunRecord)) {
        let Sources { record, journal, prints } = &mut *self.0.lock();
        let (entries, is_drawn) = (journal.take(), record.timeline.is_some());
        if record.is_over || !(is_drawn || record.watched.is_some() || record.is_whole()) {
            return;
        }
        entries.into_iter().for_each(|entry| record.read(entry));
        if is_drawn && let Some(prints) = prints {
            for line in prints.new_lines() {
                let party = machine().map_or(Party::Test, |name| record.directory.party(&name));
                record.push(Entry::Print(party, line));
            }
        }
        event(record);
    }
}

impl Observer for Recorder {
    fn begin(&self, directory: &Arc<Parties>) {
        self.0.lock().record.directory = directory.clone();
        keep_journal(&self.0.lock().journal);
        let recorder = self.clone();
        after_turns(move |machine| recorder.add(|| machine.map(str::to_owned), |_| {}));
    }

    fn see(&self, event: Event) {
        self.add(current_machine, |record| record.see(event));
    }

    fn see_message(&self, transit: &Transit<'_>) {
        self.add(current_machine, |record| record.see_message(transit));
    }
}

fn current_machine() -> Option<String> {
    Machine::current().map(|machine| machine.name())
}
