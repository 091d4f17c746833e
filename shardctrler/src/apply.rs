//! The apply loop (part 4A). Rules G1, K5, K9.

use labapi::ApplyMsg;
use labrt::channel::Receiver;
use labrt::sync::Arc;

use crate::rpc::{Reply, Request};
use crate::server::Server;

impl Server {
    /// Applies the messages from Raft in log order. Only this loop writes the history
    /// (K5). It ends when Raft does.
    pub(crate) fn run_apply_loop(self: Arc<Self>, apply_rx: &Receiver<ApplyMsg>) {
        for message in apply_rx {
            match message {
                // A no-op entry, which a Raft may append when it becomes the leader.
                ApplyMsg::Command { command, .. } if command.is_empty() => {}
                ApplyMsg::Command { command, .. } => self.apply(&command),
                ApplyMsg::Snapshot { index, .. } => {
                    panic!(
                        "Raft sent a snapshot of index {index}, but the controller never takes one"
                    )
                }
            }
        }
        let mut state = self.state.lock();
        state.waiters.dismiss_all();
        state.led_terms = None; // ends the leadership watch
    }

    /// Applies a request, and then answers the handlers that wait for exactly this request (G1, K9).
    fn apply(&self, command: &[u8]) {
        let request: Request = labgob::from_bytes(command).expect("what `submit` has encoded");
        let id = request.id;
        let mut state = self.state.lock();
        let config = state.history.apply(request);
        state.waiters.answer(id, &Reply::Applied { config });
    }
}
