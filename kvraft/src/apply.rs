//! The apply loop (part 3A). Rules K2, K5, K9.

use labapi::ApplyMsg;
use labrt::channel::Receiver;
use labrt::sync::Arc;

use crate::rpc::{Reply, Request};
use crate::server::Server;

impl Server {
    /// Applies the messages from Raft in log order. Only this loop writes the store
    /// (K5). It ends when Raft does.
    pub(crate) fn run_apply_loop(self: Arc<Self>, apply_rx: &Receiver<ApplyMsg>) {
        for message in apply_rx {
            match message {
                ApplyMsg::Command { index, command } => {
                    self.apply(&command);
                    self.snapshot_if_due(index, apply_rx.len());
                }
                ApplyMsg::Snapshot { data, .. } => self.restore(&data),
            }
        }
        let mut state = self.state.lock();
        state.waiters.dismiss_all();
        state.led_terms = None; // ends the leadership watch
    }

    /// Applies a request, and then answers the handlers that wait for exactly this request (K2,
    /// K9). After a restart, or on a server that did not start the request, no handler waits.
    fn apply(&self, command: &[u8]) {
        if command.is_empty() {
            return; // a no-op entry from Raft (paper §8)
        }
        let request: Request = labgob::from_bytes(command).expect("what `submit` has encoded");
        let id = request.id;
        let mut state = self.state.lock();
        let value = state.store.apply(request);
        state.waiters.answer(id, &Reply::Applied { value });
    }
}
