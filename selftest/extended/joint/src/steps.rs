//! Reaching a target configuration by joint consensus: first both sets, then the new one (part 5C).
//!
//! Any two leaders' joint configurations both need a majority of the old voters, so J2 is unnecessary.
//! Paper §6. Rules J1, J3, J5.

use crate::configuration::Configuration;
use crate::state::RaftState;

impl RaftState {
    /// The leader's next configuration. `None` if it has reached its target, or must wait.
    pub(crate) fn next_step(&self) -> Option<Configuration> {
        let voters = self.log.voters();
        if voters.outgoing.is_some() {
            // J3: even if another leader has begun this change
            return Some(Configuration::new(voters.incoming.clone()));
        }

        let target = self.target.as_ref().filter(|target| target.servers != voters.incoming)?;
        let mut learners = target.servers.difference(&voters.incoming);
        if learners.any(|&learner| self.match_index[learner] < target.catch_up_index) {
            return None; // J5
        }
        Some(Configuration {
            incoming: target.servers.clone(),
            outgoing: Some(voters.incoming.clone()),
        })
    }
}
