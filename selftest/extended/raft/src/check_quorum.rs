//! CheckQuorum: a leader without a majority steps down (part 5A).
//!
//! Such a leader can commit nothing, but its heartbeats would make some followers reject candidates
//! (Q2). The other servers may need their votes. Thesis §6.2. Rule Q4.

use crate::state::RaftState;
use crate::timing;

impl RaftState {
    /// Steps down unless a majority has replied lately. The term stays, and so does its vote (E5).
    pub(crate) fn check_quorum(&mut self) {
        let has_replied = |peer: usize| self.last_reply[peer].elapsed() < timing::QUORUM_TIMEOUT;
        if !self.has_quorum(|voter| voter == self.me || has_replied(voter)) {
            self.become_follower(self.current_term);
        }
    }
}
