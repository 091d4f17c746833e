//! The way to a goal: one server at a time (part 5C).
//!
//! Thesis §4.1, with Ongaro's correction of 2015. Rules J1, J2, J5.

use crate::configuration::Configuration;
use crate::state::RaftState;

impl RaftState {
    /// The voters after the leader's next step. `None` if it has reached its goal, or must wait.
    pub(crate) fn next_step(&self) -> Option<Configuration> {
        let (goal, voters) = (self.goal.as_ref()?, self.log.voters());
        if self.log.term_at(self.commit_index) != self.current_term {
            return None; // J2: an earlier leader with another step could still be elected
        }

        // Newcomers come first, so the voters never become fewer than the goal has.
        if let Some(&newcomer) = goal.servers.iter().find(|&&server| !voters.contains(server)) {
            let has_caught_up = goal.catch_up_index <= self.match_index[newcomer]; // J5
            return has_caught_up.then(|| voters.with(newcomer));
        }

        // Silent servers leave first, or the quorum could need them. The leader leaves last, because
        // the goal ends with its leadership.
        let mut in_order = Vec::from_iter(self.peers());
        in_order.sort_by_key(|&peer| self.last_reply[peer]);
        in_order.push(self.me);
        let leaving = in_order.into_iter().find(|server| !goal.servers.contains(server))?;
        Some(voters.without(leaving))
    }
}
