//! Makes the next change toward a target configuration: learners first, then openraft's joint consensus.
//!
//! The leader does not remember the target. Each call of `change_voters` begins one change at most.

use std::collections::BTreeSet;
use std::sync::Arc;

use labapi::extensions::Declined;
use labrt::time::Duration;
use openraft::async_runtime::WatchReceiver;
use openraft::vote::RaftLeaderId;
use openraft::{ChangeMembers, Instant as _, Precondition, RaftMetrics};

use crate::server::Server;
use crate::types::Types;

/// A learner becomes a voter only if it has answered within this time.
const LEARNER_SILENCE_MAX: Duration = Duration::from_millis(700);
/// Whether a removed voter stays as a learner. A leader would then keep leading, against rule J7.
const RETAIN_REMOVED: bool = false;

impl Server {
    /// Begins the next change toward `goal`, if one is due. Does not wait for it.
    pub(crate) fn change_voters(&self, goal: BTreeSet<u64>) -> Result<(), Declined> {
        // An unfinished change may serve an earlier target, and may not be in the log yet.
        let turn = Arc::clone(&self.change_turn).try_lock_owned().map_err(|_| Declined::Busy)?;
        let metrics = self.node.metrics().borrow_watched().clone();
        if self.is_killed() || !metrics.state.is_leader() {
            return Err(Declined::NotLeader);
        }
        let Some(step) = next_step(&metrics, goal) else { return Ok(()) };
        // The metrics may be out of date. Then openraft refuses, and the next call tries again.
        let unchanged = [
            Precondition::CommittedLeaderId {
                committed_leader_id: metrics.vote.leader_id.to_committed(),
            },
            Precondition::LastMembershipLogId {
                last_membership_log_id: *metrics.membership_config.log_id(),
            },
        ];
        let node = self.node.clone();
        drop(self.executor.spawn(async move {
            let _ = node.change_membership_if(step, RETAIN_REMOVED, unchanged).await;
            drop(turn);
        }));
        Ok(())
    }
}

/// The change that `leader` should make now. `None` if it must wait, or has reached `goal`.
fn next_step(leader: &RaftMetrics<Types>, goal: BTreeSet<u64>) -> Option<ChangeMembers<u64, ()>> {
    let membership = leader.membership_config.membership();
    let [voters] = membership.get_joint_config().as_slice() else {
        // openraft does not finish an interrupted change. An empty one leaves the joint state.
        return Some(ChangeMembers::AddVoterIds(BTreeSet::new()));
    };
    let newcomers = &goal - voters;
    if newcomers != membership.learner_ids().collect() {
        // This also removes the learners of an earlier target.
        let servers = voters.union(&goal).map(|&id| (id, ()));
        return Some(ChangeMembers::ReplaceAllNodes(servers.collect()));
    }
    let is_ready = newcomers.iter().all(|&id| has_caught_up(leader, id));
    (is_ready && *voters != goal).then_some(ChangeMembers::ReplaceAllVoters(goal))
}

/// Whether learner `id` still answers, and has the log up to the last step (rule J5).
fn has_caught_up(leader: &RaftMetrics<Types>, id: u64) -> bool {
    let matched = leader.replication.as_ref().and_then(|peers| *peers.get(&id)?);
    let heard_at = leader.heartbeat.as_ref().and_then(|peers| *peers.get(&id)?);
    *leader.membership_config.log_id() <= matched
        && heard_at.is_some_and(|time| time.elapsed() < LEARNER_SILENCE_MAX)
}
