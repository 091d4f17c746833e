//! Reports the events of a group's servers to the observer of the run.

use lab_messages::ServerId;
use labapi::SaveChange;
use labrt_host::Machine;

use super::events::{Event, ServerEvent};
use super::group::{Group, GroupKind};

impl<K: GroupKind> Group<K> {
    pub(crate) fn emit(&self, number: usize, event: impl FnOnce() -> ServerEvent) {
        self.referee.emit(|| Event::Server(ServerId { group: self.id(), number }, event()));
    }

    /// Reports that a server starts on `machine`, and arranges to report its crash. Returns the
    /// callback that reports its saves.
    pub(crate) fn observe_incarnation(
        &self,
        number: usize,
        machine: &Machine,
    ) -> impl Fn(SaveChange, &[u8], &[u8]) + Send + Sync + use<K> {
        let server = ServerId { group: self.id(), number };
        let observer = self.referee.observer.clone();
        if let Some(observer) = observer.clone() {
            observer.see(Event::Server(server, ServerEvent::Starts(machine.id())));
            machine.on_crash(move || observer.see(Event::Server(server, ServerEvent::Crashes)));
        }
        move |change, raft_state, snapshot| {
            if let Some(observer) = &observer {
                observer.see_save(change, raft_state, snapshot);
                observer.see(Event::Server(server, ServerEvent::Saves(change)));
            }
        }
    }
}
