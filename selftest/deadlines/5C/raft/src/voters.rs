//! Changing the voters, one server at a time (part 5C). Thesis chapter 4. Rules J1, J2, J5, J7.

use std::collections::BTreeSet;

use labapi::extensions::Declined;

use crate::log::Entry;
use crate::server::Server;
use crate::state::RaftState;

/// The voters that a leader works toward.
#[derive(Debug)]
pub(crate) struct TargetConfig {
    voters: BTreeSet<usize>,
    /// A learner must acknowledge this index before it counts (J5).
    catch_up_index: u64,
}

impl RaftState {
    pub(crate) fn is_voter(&self, server: usize) -> bool {
        self.log.voters().contains(&server)
    }

    pub(crate) fn other_voters(&self) -> Vec<usize> {
        self.log.voters().iter().copied().filter(|&peer| peer != self.me).collect()
    }

    /// On a leader: the peers that get its log. Learners need it before they count (J5).
    pub(crate) fn recipients(&self) -> BTreeSet<usize> {
        let mut peers = self.log.voters().clone();
        if let Some(target) = &self.target {
            peers.extend(&target.voters);
        }
        peers.remove(&self.me);
        peers
    }

    /// Whether this server may campaign and lead. A removed server may until its removal is committed,
    /// because it may be the only one with that step (J7).
    pub(crate) fn may_lead(&self) -> bool {
        let previous = self.uncommitted_step().and_then(|index| self.log.voters_at(index - 1));
        self.is_voter(self.me) || previous.is_some_and(|voters| voters.contains(&self.me))
    }

    /// Replaces the target configuration. The ticker makes the changes.
    pub(crate) fn set_target(&mut self, voters: BTreeSet<usize>) -> Result<(), Declined> {
        if !self.leads() {
            return Err(Declined::NotLeader);
        }
        if voters.is_empty() || voters.iter().any(|&server| server >= self.cluster_size) {
            return Err(Declined::Busy); // `Declined` has no reason for an impossible target.
        }
        // A repeated call keeps the index. Otherwise a learner could chase it forever.
        if self.target.as_ref().is_none_or(|target| target.voters != voters) {
            self.target = Some(TargetConfig { voters, catch_up_index: self.log.last_index() });
        }
        Ok(())
    }

    /// The index of the last step, unless this server knows that it is committed.
    fn uncommitted_step(&self) -> Option<u64> {
        self.log.last_step_index().filter(|&index| index > self.commit_index)
    }

    /// The next configuration. `None` if no change is left, or if no learner is ready.
    fn next_voters(&self) -> Option<BTreeSet<usize>> {
        let target = self.target.as_ref()?;
        let mut voters = self.log.voters().clone();
        if target.voters.is_subset(&voters) {
            // The leader leaves last (J1). Silent servers leave first, so the rest keep a majority.
            let leaver = voters
                .difference(&target.voters)
                .copied()
                .min_by_key(|&server| (server == self.me, self.progress[server].replied_at))?;
            voters.remove(&leaver);
        } else {
            let learner = target.voters.difference(&voters).copied().find(|&server| {
                let progress = &self.progress[server];
                // The server may have died since it acknowledged the index.
                progress.match_index >= target.catch_up_index && progress.has_replied_lately()
            })?;
            voters.insert(learner);
        }
        Some(voters)
    }
}

impl Server {
    /// On a leader: makes the next change toward its target, if that is safe (J1, J2).
    pub(crate) fn advance_change(&self, state: &mut RaftState) {
        if !state.has_committed_in_term() || state.uncommitted_step().is_some() {
            return;
        }
        if state.transfer.is_some() {
            return; // The successor needs the whole log, so the log must not grow (T1).
        }
        if let Some(voters) = state.next_voters() {
            let step =
                Entry { term: state.current_term, command: Vec::new(), voters: Some(voters) };
            self.append_entry(state, step);
        }
    }
}
