//! Chooses the next configuration change: learners first, then a joint state, then the target alone.
//!
//! The leader does not remember the target. Each call of `change_voters` proposes one change at most.

use std::collections::BTreeSet;

use labapi::extensions::Voters;
use tikv_raft::Raft;
use tikv_raft::eraftpb::{
    ConfChangeSingle, ConfChangeTransition, ConfChangeType, ConfChangeV2, ConfState,
};

use crate::storage::Store;

/// The library's IDs of these servers. They begin at 1.
pub(crate) fn ids_of(servers: &BTreeSet<usize>) -> BTreeSet<u64> {
    servers.iter().map(|&server| server as u64 + 1).collect()
}

pub(crate) fn voters_of(conf: &ConfState) -> Voters {
    let sets = [&conf.voters, &conf.voters_outgoing].into_iter().filter(|ids| !ids.is_empty());
    Voters { sets: sets.map(|ids| ids.iter().map(|&id| id as usize - 1).collect()).collect() }
}

/// The change that `leader` should propose now. `None` if it must wait, or has reached `goal`.
pub(crate) fn next_step(leader: &Raft<Store>, goal: &BTreeSet<u64>) -> Option<ConfChangeV2> {
    if leader.has_pending_conf() {
        return None; // J1
    }
    let conf = leader.prs().conf().to_conf_state();
    if !conf.voters_outgoing.is_empty() {
        return Some(ConfChangeV2::default()); // An empty change leaves the joint state.
    }
    let voters = BTreeSet::from_iter(conf.voters);
    let learners = BTreeSet::from_iter(conf.learners);
    let newcomers = goal - &voters;

    if let Some(&spare) = newcomers.difference(&learners).next() {
        return Some(learner_step(ConfChangeType::AddLearnerNode, spare));
    }
    if let Some(&unwanted) = learners.difference(goal).next() {
        return Some(learner_step(ConfChangeType::RemoveNode, unwanted));
    }
    let is_ready = newcomers.iter().all(|&id| has_caught_up(leader, id));
    (is_ready && voters != *goal).then(|| joint_step(&voters, goal))
}

/// Whether learner `id` still answers, and has the log up to the last step or election (rule J5).
fn has_caught_up(leader: &Raft<Store>, id: u64) -> bool {
    let Some(progress) = leader.prs().get(id) else { return false };
    progress.recent_active && leader.pending_conf_index <= progress.matched
}

/// Changes one learner. For several at once, the library would enter a joint state.
fn learner_step(kind: ConfChangeType, id: u64) -> ConfChangeV2 {
    ConfChangeV2 { changes: vec![change(kind, id)].into(), ..ConfChangeV2::default() }
}

fn joint_step(voters: &BTreeSet<u64>, goal: &BTreeSet<u64>) -> ConfChangeV2 {
    let added = goal.difference(voters).map(|&id| change(ConfChangeType::AddNode, id));
    let removed = voters.difference(goal).map(|&id| change(ConfChangeType::RemoveNode, id));
    ConfChangeV2 {
        transition: ConfChangeTransition::Explicit,
        changes: added.chain(removed).collect(),
        ..ConfChangeV2::default()
    }
}

fn change(change_type: ConfChangeType, node_id: u64) -> ConfChangeSingle {
    ConfChangeSingle { change_type, node_id, ..ConfChangeSingle::default() }
}
