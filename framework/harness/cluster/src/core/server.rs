//! One incarnation of a server: the server from one start until its next crash.

use std::sync::{Arc, Weak};
use std::time::Duration;

use labapi::Persister;
use labrpc::Service;
use labrt::channel::bounded;
use labrt::thread;
use labrt_host::watch::ThreadReport;
use labrt_host::{Machine, now};
use parking_lot::Mutex;

use super::referee::Referee;

/// A new server, its services, and the function that the server's thread runs.
pub(crate) type ServerParts<S> = (Arc<S>, Vec<Service>, Box<dyn FnOnce() + Send>);

pub(crate) struct Incarnation<S: ?Sized> {
    pub(crate) machine: Machine,
    /// A weak reference, because the server belongs to its machine and ends with it.
    pub(crate) server: Weak<S>,
    pub(crate) persister: Arc<Persister>,
    pub(crate) referee: Arc<Referee>,
    /// The calls that have not returned yet, each with its start time.
    pub(crate) unanswered: Mutex<Vec<(&'static str, Duration)>>,
}

/// Moves a new server to a thread on its machine, which keeps it until the thread ends.
pub(crate) fn keep<S: ?Sized + Send + Sync + 'static>(
    (server, services, work): ServerParts<S>,
) -> (Weak<S>, Vec<Service>) {
    let known = Arc::downgrade(&server);
    let owner = thread::Builder::new().name("service".to_owned()).spawn(move || {
        let _kept = server;
        work();
        // Block forever, so that the server lives until its machine crashes.
        let (_open, never) = bounded::<()>(0);
        let _ = never.recv();
    });
    owner.expect("a run gives threads");
    (known, services)
}

/// Whether this is the thread that [`keep`] has started.
pub(crate) fn is_of_harness(thread: &ThreadReport) -> bool {
    thread.spawned_at.file() == file!()
}

impl<S: ?Sized + Send + Sync + 'static> Incarnation<S> {
    /// Runs `question` with the server, on its machine. `None` if the machine has crashed.
    pub(crate) fn ask<T: Send + 'static>(
        &self,
        what: &'static str,
        question: impl FnOnce(&S) -> T + Send + 'static,
    ) -> Option<T> {
        let server = self.server.clone();
        let ask = move || {
            let began = now();
            (server.upgrade().map(|server| question(&*server)), began, now())
        };
        let called = now();
        self.unanswered.lock().push((what, called));
        let answered = self.machine.call(what, ask);
        self.unanswered.lock().retain(|question| *question != (what, called));
        let (answer, began, ended) = answered?;
        // Waiting for a core before and after the call counts as overload. The server is
        // responsible only for the time of the call itself.
        let mut overload = self.referee.overload.lock();
        overload.waited(called, began);
        overload.waited(ended, now());
        answer
    }
}
