//! Delivers committed entries in order, from one thread (S2).

use labapi::ApplyMsg;
use labrt::channel::Sender;

use crate::server::Server;
use crate::state::RaftState;

impl Server {
    /// The applier thread. It ends when the server is killed, or when the service has ended.
    pub(crate) fn run_applier(&self, apply: &Sender<ApplyMsg>) {
        while let Some(message) = self.next_message() {
            if apply.send(message).is_err() {
                return;
            }
        }
    }

    /// Waits until there is something to deliver. `None` when the server was killed.
    fn next_message(&self) -> Option<ApplyMsg> {
        let mut state = self.state.lock();
        self.wakers.applier.wait_while(&mut state, |state| {
            !state.killed && state.last_applied == state.commit_index
        });
        if state.killed { None } else { Some(state.take_message()) }
    }
}

impl RaftState {
    /// The next message for the service: the next entry, or the snapshot, if the log begins later
    /// (N3, N8). It counts as delivered from now on, because the service may call `snapshot` for it
    /// before the applier has the lock again.
    fn take_message(&mut self) -> ApplyMsg {
        let log = &self.durable.log;
        let index = log.base_index();
        let term = log.base_term();
        if self.last_applied < index {
            self.last_applied = index;
            return ApplyMsg::Snapshot { index, term, data: self.snapshot.clone() };
        }
        self.last_applied += 1;
        let entry = log.get(self.last_applied).expect("C3: a committed entry is in the log");
        ApplyMsg::Command { index: self.last_applied, command: entry.command.clone() }
    }
}
