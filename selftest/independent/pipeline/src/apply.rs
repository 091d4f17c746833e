//! Delivers committed entries. Only one thread does this, so they are in the order of the log (S2).

use labapi::ApplyMsg;
use labrt::channel::Sender;

use crate::server::Server;
use crate::state::State;

impl Server {
    /// The applier thread. It does not hold the lock while it sends, because the service may call
    /// `snapshot` before it takes the next message (N9).
    pub(crate) fn apply(&self, apply: &Sender<ApplyMsg>) {
        loop {
            let mut state = self.state.lock();
            self.to_apply.wait_while(&mut state, |state| !state.has_to_apply());
            if state.killed {
                return;
            }
            let message = state.next_delivery();
            drop(state);
            if apply.send(message).is_err() {
                return;
            }
        }
    }
}

impl State {
    fn next_delivery(&mut self) -> ApplyMsg {
        let log = &self.stable.log;
        if self.last_applied < log.base_index() {
            // The next entry is gone: either this server has restarted, or the leader has sent a
            // snapshot.
            self.last_applied = log.base_index();
            let data = self.stable.snapshot.to_vec();
            return ApplyMsg::Snapshot { index: log.base_index(), term: log.base_term(), data };
        }
        let command = log.after(self.last_applied)[0].command.clone();
        self.last_applied += 1;
        ApplyMsg::Command { index: self.last_applied, command }
    }
}
