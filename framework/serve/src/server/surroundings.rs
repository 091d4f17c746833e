//! The network and the disk around the students' code. Each of its messages and saves passes through here.

use std::sync::Arc;

use labapi::extensions::PrefixObserver;
use labapi::{SaveChange, SaveObserver};
use labrpc::{ClientEnd, MethodName, Place, Transport};

use super::saves::Saves;
use crate::inside::Recorder;
use crate::rpc::{Request, Unanswered};

pub(super) struct Surroundings {
    pub(super) me: u8,
    /// The transport to each server, including this one.
    pub(super) peers: Vec<Box<dyn Transport>>,
    pub(super) saves: Arc<Saves>,
    /// The recorder, if a page shows this server.
    pub(super) recorder: Option<Arc<Recorder>>,
}

/// The transport under a `ClientEnd` that leads to server `to`.
struct End {
    surroundings: Arc<Surroundings>,
    to: u8,
}

impl Surroundings {
    /// A `ClientEnd` for each server.
    pub(super) fn ends(self: &Arc<Self>) -> Vec<ClientEnd> {
        let end = |to| ClientEnd::new(Arc::new(End { surroundings: Arc::clone(self), to }));
        (0..).take(self.peers.len()).map(end).collect()
    }

    /// Lets `handle` answer a request of server `caller`.
    pub(super) fn answer(
        &self,
        caller: u8,
        request: &Request<'_>,
        handle: impl FnOnce() -> Result<Vec<u8>, Unanswered>,
    ) -> Result<Vec<u8>, Unanswered> {
        let handle = || handle().inspect(|_| self.hold_back(caller));
        match &self.recorder {
            Some(recorder) => recorder.handles(request.method, request.args, handle),
            None => handle(),
        }
    }

    /// Waits until all saves are on the disk, so that a message may go to server `to`. A message to
    /// this server itself need not wait: it stays in the process, and the clerk's answer waits for
    /// the disk later.
    fn hold_back(&self, to: u8) {
        if to != self.me {
            self.saves.wait_for_disk();
        }
    }
}

impl Transport for End {
    fn call(&self, method: MethodName, args: Vec<u8>, place: Place) -> Option<Vec<u8>> {
        self.surroundings.hold_back(self.to);
        if let Some(recorder) = &self.surroundings.recorder {
            recorder.sends(method.method, &args);
        }
        self.surroundings.peers[usize::from(self.to)].call(method, args, place)
    }
}

impl PrefixObserver for Surroundings {
    fn keeps_prefix(&self, bytes: usize) {
        self.saves.keeps_prefix(bytes);
    }
}

impl SaveObserver for Surroundings {
    fn changed(&self, change: SaveChange) {
        self.saves.changed(change);
    }

    fn saved(&self, raft_state: &[u8], snapshot: &[u8]) {
        if let Some(recorder) = &self.recorder
            && self.saves.has_new_snapshot()
        {
            recorder.saves_snapshot(snapshot.len());
        }
        self.saves.saved(raft_state, snapshot);
    }
}
