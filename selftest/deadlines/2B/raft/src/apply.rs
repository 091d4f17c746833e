//! Committing entries, and applying them. Rules S2, C1, C2, C3, C4, L4.

use labapi::ApplyMsg;
use labrt::channel::Sender;

use crate::server::Server;
use crate::state::RaftState;

impl Server {
    /// On a leader: commits the entries that a majority has.
    pub(crate) fn commit_by_counting(&self, state: &mut RaftState) {
        let mut indexes: Vec<u64> =
            state.others().into_iter().map(|peer| state.progress[peer].match_index).collect();
        indexes.push(state.log.last_index());
        indexes.sort_unstable();
        let index = indexes[indexes.len() - state.majority()];
        // Copies of an older entry prove nothing (C1, Figure 8).
        if state.log.term_at(index) == Some(state.current_term) {
            self.commit_up_to(state, index);
        }
    }

    /// The only place that moves the commit index while the server runs (A7, C4).
    pub(crate) fn commit_up_to(&self, state: &mut RaftState, index: u64) {
        if index > state.commit_index {
            state.commit_index = index;
            self.applier.notify_one();
        }
    }

    pub(crate) fn run_applier(&self, apply: Sender<ApplyMsg>) {
        while let Some(message) = self.wait_for_message() {
            if apply.send(message).is_err() {
                return;
            }
        }
    }

    /// Waits for the next message to the service. Returns `None` after `kill`.
    fn wait_for_message(&self) -> Option<ApplyMsg> {
        let mut state = self.state.lock();
        self.applier.wait_while(&mut state, |state| {
            !state.killed && state.last_applied >= state.commit_index
        });
        if state.killed {
            return None;
        }
        let index = state.last_applied + 1;
        state.last_applied = index;
        Some(ApplyMsg::Command { index, command: state.log.entry(index).command.clone() })
    }
}
