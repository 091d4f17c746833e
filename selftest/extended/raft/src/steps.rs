//! Reaching a target configuration, one server at a time (part 5C).
//!
//! Thesis §4.1, with Ongaro's correction of 2015. Rules J1, J2, J5.

use crate::configuration::Configuration;
use crate::state::RaftState;

impl RaftState {
    /// The leader's next configuration. `None` if it has reached its target, or must wait.
    pub(crate) fn next_step(&self) -> Option<Configuration> {
        let target = self.target.as_ref()?;
        let voters = self.log.voters();
        if self.log.term_at(self.commit_index) != self.current_term {
            return None; // J2: an earlier leader with a different change could still be elected
        }

        // Add before removing, so that the number of voters never drops below the target's.
        if let Some(&learner) = target.servers.iter().find(|&&server| !voters.contains(server)) {
            let has_caught_up = target.catch_up_index <= self.match_index[learner]; // J5
            return has_caught_up.then(|| voters.with(learner));
        }

        // Silent servers leave first, or the quorum could need them. The leader leaves last, because
        // it forgets the target when it steps down.
        let mut in_order = Vec::from_iter(self.peers());
        in_order.sort_by_key(|&peer| self.last_reply[peer]);
        in_order.push(self.me);
        let leaving = in_order.into_iter().find(|server| !target.servers.contains(server))?;
        Some(voters.without(leaving))
    }
}
