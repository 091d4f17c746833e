//! The leader's target configuration, and the duties of a server that is removed (part 5C).
//!
//! `steps.rs` chooses each configuration change. Thesis §4.1, §4.2. Rules J1, J5, J7.

use std::collections::BTreeSet;

use labapi::extensions::Declined;

use crate::log::Entry;
use crate::server::Server;
use crate::state::{RaftState, Role};

/// The voters that a leader works toward.
#[derive(Debug)]
pub(crate) struct TargetConfig {
    pub(crate) servers: BTreeSet<usize>,
    /// A learner has caught up at this fixed index, since it may never reach a growing log's end (J5).
    pub(crate) catch_up_index: u64,
}

impl Server {
    /// Replaces the target configuration. From now on, the replicator also sends to its learners (J5).
    pub(crate) fn set_target(&self, servers: BTreeSet<usize>) -> Result<(), Declined> {
        let mut state = self.lock();
        if state.killed || state.role() != Role::Leader {
            return Err(Declined::NotLeader);
        }
        if state.target.as_ref().is_none_or(|target| target.servers != servers) {
            state.target = Some(TargetConfig { servers, catch_up_index: state.log.last_index() });
            self.wake_replicator();
        }
        self.advance_change(&mut state);
        Ok(())
    }

    /// Appends the next change if the last one is committed. Runs after each reply. Rules J1, J7.
    pub(crate) fn advance_change(&self, state: &mut RaftState) {
        if state.has_uncommitted_step() {
            return; // J1: the quorums before one change and after the next need not overlap
        }
        if state.is_transferring() {
            return; // T1: the log must not grow
        }
        if !state.log.voters().contains(state.me) {
            state.become_follower(state.current_term); // J7
        } else if let Some(voters) = state.next_step() {
            let term = state.current_term;
            self.replicate(state, Entry { term, command: Vec::new(), voters: Some(voters) });
        }
    }
}

impl RaftState {
    fn has_uncommitted_step(&self) -> bool {
        self.commit_index < self.log.last_step_index()
    }

    /// Whether this server may begin an election. Until its removal is committed, it may be the only one
    /// whose log can win (J7).
    pub(crate) fn may_campaign(&self) -> bool {
        let was_voter = || self.log.voters_at(self.log.last_step_index() - 1).contains(self.me);
        self.log.voters().contains(self.me) || self.has_uncommitted_step() && was_voter()
    }
}
