//! Tracks which data folders belong to a server's cluster.
//!
//! Addresses cannot tell clusters apart: students copy the same ports, and one cluster may spell its
//! addresses differently on each machine. So each data folder has a random ID, and the servers tell
//! each other the IDs that they know.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

pub(crate) type FolderId = u64;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Members {
    pub(crate) own: FolderId,
    /// For each server, including this one, the IDs of the folders that it has used in this
    /// cluster.
    known: Vec<BTreeSet<FolderId>>,
}

impl Members {
    /// The members that a new folder knows: only itself, with a new random ID.
    pub(crate) fn new(me: usize, server_count: usize) -> Self {
        let own = rand::random();
        let known = (0..server_count).map(|server| (server == me).then_some(own));
        Self { own, known: known.map(BTreeSet::from_iter).collect() }
    }

    pub(crate) fn server_count(&self) -> usize {
        self.known.len()
    }

    pub(crate) fn knows(&self, server: usize, folder: FolderId) -> bool {
        self.known.get(server).is_some_and(|folders| folders.contains(&folder))
    }

    pub(crate) fn has_met_others(&self) -> bool {
        1 < self.known.iter().filter(|folders| !folders.is_empty()).count()
    }

    /// Whether the two belong to different clusters: both have met others, and they disagree about
    /// every server that both know. Less is not enough, because two parts of a new cluster may know
    /// no server in common, and a new folder may replace a lost one.
    pub(crate) fn are_strangers_to(&self, other: &Self) -> bool {
        let pairs = self.known.iter().zip(&other.known);
        let mut of_both = pairs.filter(|(ours, theirs)| !ours.is_empty() && !theirs.is_empty());
        self.has_met_others()
            && other.has_met_others()
            && of_both.clone().next().is_some()
            && of_both.all(|(ours, theirs)| ours.is_disjoint(theirs))
    }

    /// Adds what `other` knows. Returns the servers that turn out to have had another folder.
    pub(crate) fn learn(&mut self, other: &Self) -> Vec<usize> {
        let mut replaced = Vec::new();
        for (server, (ours, theirs)) in self.known.iter_mut().zip(&other.known).enumerate() {
            if !ours.is_empty() && !theirs.is_subset(ours) {
                replaced.push(server);
            }
            ours.extend(theirs);
        }
        replaced
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// New servers of a cluster of five that have met each other.
    fn met<const N: usize>(servers: [usize; N]) -> [Members; N] {
        let alone = servers.map(|me| Members::new(me, 5));
        alone.clone().map(|mut one| {
            assert!(alone.iter().all(|other| one.learn(other).is_empty()), "nothing is replaced");
            one
        })
    }

    #[test]
    fn the_servers_of_another_cluster_are_strangers() {
        let [ours, ..] = met([0, 1, 2]);
        let [.., theirs] = met([2, 3, 4]);
        assert!(ours.are_strangers_to(&theirs) && theirs.are_strangers_to(&ours));
    }

    #[test]
    fn two_parts_of_a_new_cluster_are_no_strangers() {
        let [first, _] = met([0, 1]);
        let [second, _] = met([2, 3]);
        assert!(!first.are_strangers_to(&second));
    }

    #[test]
    fn a_new_folder_may_replace_one_and_all_notice_it_once() {
        let [mut first, mut away, lost] = met([0, 1, 2]);
        let [mut new] = met([2]);
        assert!(!first.are_strangers_to(&new));
        assert_eq!(
            [first.learn(&new), new.learn(&first), first.learn(&new)],
            [vec![2], vec![2], vec![]]
        );
        assert!(!away.are_strangers_to(&new) && !first.are_strangers_to(&lost));
        assert_eq!(away.learn(&new), [2]);
    }
}
