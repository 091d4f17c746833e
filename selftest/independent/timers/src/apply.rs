//! Delivers committed entries and snapshots to the service.

use labapi::ApplyMsg;
use labrt::channel::Sender;

use crate::server::Server;
use crate::state::RaftState;

impl Server {
    /// The applier thread. No other thread delivers, so everything is delivered in order.
    pub(crate) fn applier(&self, apply: &Sender<ApplyMsg>) {
        loop {
            let mut state = self.state.lock();
            self.apply_ready.wait_while(&mut state, |state| {
                !state.killed && state.last_applied >= state.commit_index
            });
            if state.killed {
                return;
            }
            let message = state.next_delivery();
            // The service may call `start` or `snapshot` before it takes the message.
            drop(state);
            if apply.send(message).is_err() {
                return; // The service has ended.
            }
        }
    }
}

impl RaftState {
    /// The next message for the service. It counts as applied from now on: the service can make a
    /// snapshot of it before this thread has the lock again.
    fn next_delivery(&mut self) -> ApplyMsg {
        if self.last_applied < self.log.snapshot_index() {
            // The next entry is gone: the leader has sent a snapshot instead.
            self.last_applied = self.log.snapshot_index();
            return ApplyMsg::Snapshot {
                index: self.log.snapshot_index(),
                term: self.log.snapshot_term(),
                data: self.snapshot.clone(),
            };
        }
        self.last_applied += 1;
        let command = self.log.entry(self.last_applied).command.clone();
        ApplyMsg::Command { index: self.last_applied, command }
    }
}
