//! The data that the threads of a server share, and the handler of the clerks' requests (part 3A).
//! Rules K1, K2, K9, K10, L4, L7.

use labapi::{Persister, Raft as _};
use labrt::channel::{Receiver, Sender};
use labrt::sync::{Arc, Mutex};
use raft::Raft;

use crate::rpc::{KvRpc, Reply, Request};
use crate::store::Store;
use crate::timing;
use crate::waiters::{Ticket, Waiters};

/// One server, shared by its handlers, its apply loop and its leadership watch. The network runs
/// each handler in a thread of its own.
pub(crate) struct Server {
    pub(crate) raft: Raft,
    pub(crate) state: Mutex<KvState>,
    /// For the size of the saved Raft state (K8).
    pub(crate) persister: Arc<Persister>,
    /// Take a snapshot when the saved Raft state has this many bytes; `None` means never (K8).
    pub(crate) snapshot_above: Option<usize>,
}

/// The state under the lock. This lock comes before Raft's (L7): a thread that holds it may call
/// `start`, which never waits, and Raft never takes this lock.
#[derive(Debug)]
pub(crate) struct KvState {
    /// Only the apply loop changes it (K5).
    pub(crate) store: Store,
    /// The index of the last snapshot since the server started; 0 before the first (K8).
    pub(crate) snapshot_index: u64,
    pub(crate) waiters: Waiters,
    /// The last term in which a request was started here; 0 before the first.
    pub(crate) led_term: u64,
    /// Sends each such term to the leadership watch. `None` after Raft has ended.
    pub(crate) led_terms: Option<Sender<u64>>,
}

impl KvRpc for Server {
    /// Puts the operation into the log, also if it is a read (K1), and waits until it was applied
    /// (K9).
    fn operate(&self, request: Request) -> Reply {
        match self.submit(&request) {
            Some(ticket) => self.wait(&ticket),
            None => Reply::Retry,
        }
    }
}

impl Server {
    /// Starts agreement on a request, which Raft sends at once (K10). Returns `None` if this server
    /// does not lead.
    ///
    /// This is one critical section. The apply loop needs the same lock, so it cannot apply the
    /// request before the handler is registered (K2).
    fn submit(&self, request: &Request) -> Option<Ticket> {
        let command = labgob::to_bytes(request).expect("a request can be encoded");
        let mut state = self.state.lock();
        let started = self.raft.start(command).ok()?;
        if state.led_term < started.term {
            state.led_term = started.term;
            state.led_terms.as_ref().map(|terms| terms.send(started.term));
        }
        Some(state.waiters.add(request.id, started.term))
    }

    /// Waits until the request was applied. If this server loses its leadership, or if the wait
    /// takes too long, the request may still be applied, and the clerk tries another server (K2).
    fn wait(&self, ticket: &Ticket) -> Reply {
        ticket.answer.recv_timeout(timing::ANSWER_TIMEOUT).unwrap_or_else(|_| {
            self.state.lock().waiters.remove(ticket);
            Reply::Retry
        })
    }

    /// The leadership watch: when this server no longer leads a term, it dismisses the handlers
    /// that wait for requests of that term. It ends when Raft does. Rule K2.
    pub(crate) fn run_leadership_watch(self: Arc<Self>, led_terms: &Receiver<u64>) {
        for term in led_terms {
            self.raft.wait_while_leader(term); // L4: without the lock
            self.state.lock().waiters.dismiss(term);
        }
    }
}
