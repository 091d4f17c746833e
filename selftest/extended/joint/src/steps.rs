//! The way to a goal with joint consensus: first both sets, then the new one (part 5C).
//!
//! Two leaders' first steps both need a majority of the old voters, so this design does without J2.
//! Paper §6. Rules J1, J3, J5.

use crate::configuration::Configuration;
use crate::state::RaftState;

impl RaftState {
    /// The voters after the leader's next step. `None` if it has reached its goal, or must wait.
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
