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

        let goal = self.goal.as_ref().filter(|goal| goal.servers != voters.incoming)?;
        let mut newcomers = goal.servers.difference(&voters.incoming);
        if newcomers.any(|&newcomer| self.match_index[newcomer] < goal.catch_up_index) {
            return None; // J5
        }
        Some(Configuration {
            incoming: goal.servers.clone(),
            outgoing: Some(voters.incoming.clone()),
        })
    }
}
