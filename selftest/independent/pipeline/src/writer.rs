//! The second half of the pipeline: the queue of unsaved decisions, and the thread that saves them.

use std::mem;

use labapi::Persister;
use labrt::channel::Sender;
use labrt::sync::Arc;

use crate::rpc::RequestVoteArgs;
use crate::server::Server;
use crate::stable::{Change, Stable};

/// The decisions that are not saved yet. The lock of the state guards them, so their order is the
/// order of the decisions.
#[derive(Debug, Default)]
pub(crate) struct Queue {
    pub(crate) changes: Vec<Change>,
    /// Actions that must wait until these changes, and all earlier ones, are saved.
    pub(crate) waiting: Vec<Waiting>,
}

#[derive(Debug)]
pub(crate) enum Waiting {
    /// A handler that has its reply ready. If the sender is dropped, the handler must not send the
    /// reply.
    Reply(Sender<()>),
    /// A candidate. Before its own vote is saved, the vote does not count, and the candidate asks
    /// nobody.
    Candidate(RequestVoteArgs),
}

impl Queue {
    pub(crate) fn is_empty(&self) -> bool {
        self.changes.is_empty() && self.waiting.is_empty()
    }
}

impl Server {
    /// The writer thread. `disk` is the state in `persister`. During a save, further changes
    /// collect in the queue, and the next save writes them all.
    pub(crate) fn write(self: &Arc<Self>, persister: &Persister, mut disk: Stable) {
        loop {
            let mut state = self.state.lock();
            self.to_save.wait_while(&mut state, |state| !state.has_to_save());
            if state.killed {
                return;
            }
            let Queue { changes, waiting } = mem::take(&mut state.queue);
            drop(state);

            // A reply without a change goes through the queue too. It may depend on an earlier
            // change that is not on disk yet.
            if !changes.is_empty() {
                changes.into_iter().for_each(|change| disk.apply(change));
                disk.save(persister);
                self.update(|state| state.on_saved(&disk));
            }
            for waiting in waiting {
                match waiting {
                    // A crash may have ended the handler.
                    Waiting::Reply(release) => drop(release.send(())),
                    Waiting::Candidate(request) => self.ask_for_votes(&request),
                }
            }
        }
    }
}
