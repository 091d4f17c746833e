//! Records the events of a run, for its picture.
//!
//! Most runs have no recorder, so they cost no more. The battery repeats a failed run with a
//! recorder: under the virtual clock, the same seed leads to the same steps. The recorder gets the
//! same events as the checkers. It keeps them for `evidence`, and describes each in words.

mod calls;
mod clients;
mod cuts;
mod effects;
mod events;
mod groups;
mod journal;
mod lane;
mod links;
mod prints;
#[cfg(test)]
mod tests;
mod threads;
mod words;

use std::sync::Arc;

use lab_picture::Picture;
use labrpc_host::Network;
use labrt_host::watch::{after_turns, keep_journal};
use labrt_host::{Failure, Machine};
use parking_lot::Mutex;

use crate::party::{GroupIndex, Members, Parties};
use crate::recording::Record;
pub(crate) use events::Trace;
pub(crate) use prints::Prints;
use threads::threads;

/// Records events. Clones of a recorder write into the same trace.
#[derive(Clone)]
pub(crate) struct Recorder(Arc<Mutex<Trace>>);

/// The reason why a run is recorded.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Purpose {
    /// Only the record is wanted. That saves the words for all messages.
    Evidence,
    Picture,
}

impl Recorder {
    /// From now on, until [`Recorder::end`], the output of this process goes into the trace.
    pub(crate) fn new(purpose: Purpose) -> Self {
        let mut trace = Trace::with_prints(Prints::catch().ok());
        trace.is_drawn = purpose == Purpose::Picture;
        Self(Arc::new(Mutex::new(trace)))
    }

    /// Records the threads of the calling run from now on.
    pub(crate) fn begin(&self) {
        keep_journal(&self.0.lock().journal);
    }

    /// Takes the record out, when the run is over.
    pub(crate) fn take_record(&self) -> Record {
        std::mem::take(&mut self.0.lock().record)
    }

    /// Records the messages of `network` from now on.
    pub(crate) fn attach(&self, network: &Network, directory: &Arc<Parties>) {
        self.0.lock().directory = directory.clone();
        let recorder = self.clone();
        network.tap(move |event| recorder.tell(|trace| trace.on_message(event)));
        let recorder = self.clone();
        network.watch_cuts(move |cut| recorder.add(|trace| trace.on_cut(cut)));
        let recorder = self.clone();
        after_turns(move |machine| recorder.add(|trace| trace.prints_of(machine)));
    }

    pub(crate) fn add_group(&self, members: &Members) {
        self.0.lock().add_group(members);
    }

    /// The server in this lane starts on `machine`.
    pub(crate) fn begins_incarnation(&self, server: usize, machine: &Machine) {
        self.add(|trace| trace.begins_incarnation(server, machine.id()));
        let recorder = self.clone();
        machine.on_crash(move || recorder.add(|trace| trace.crashes(server)));
    }

    /// The link from one server to another is cut or restored. The next event sums up several such
    /// changes in one sentence.
    pub(crate) fn links(&self, group: GroupIndex, from: usize, to: usize, enabled: bool) {
        self.add(|trace| trace.groups[group.0].1.set(from, to, enabled));
    }

    /// Records an event, after earlier changes of links and earlier output.
    pub(crate) fn tell(&self, event: impl FnOnce(&mut Trace)) {
        self.add(|trace| {
            trace.push_link_changes();
            trace.push_cuts();
            trace.prints_of(Machine::current().map(|it| it.name()).as_deref());
            event(trace);
        });
    }

    /// Ignores events after the failure.
    fn add(&self, event: impl FnOnce(&mut Trace)) {
        let mut trace = self.0.lock();
        if !trace.is_over {
            trace.read_journal();
            event(&mut trace);
        }
    }

    /// The run has failed. An earlier breach of a rule stays the failure of the trace.
    pub(crate) fn fails(&self, failure: &Failure) {
        self.add(|trace| trace.ends(failure));
        self.0.lock().threads = threads(failure);
    }

    /// The picture of all events.
    pub(crate) fn end(&self) -> Picture {
        self.0.lock().picture()
    }
}
