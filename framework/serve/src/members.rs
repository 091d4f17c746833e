//! Tracks which data folders belong to a server's cluster.
//!
//! Addresses cannot tell clusters apart: students copy the same ports, and one cluster may spell its
//! addresses differently on each machine. So each data folder has a random ID, and the servers tell
//! each other the IDs that they know.
//!
//! Raft is safe only if a server remembers its votes and entries. So a server may use another
//! folder only after the operator has declared its earlier ones lost.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

pub(crate) type FolderId = u64;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Members {
    pub(crate) own: FolderId,
    /// For each server, including this one, the IDs of the folders that it has used in this
    /// cluster.
    known: Vec<BTreeSet<FolderId>>,
    /// The known folders that the operator has declared lost, each with its server.
    #[serde(default)]
    lost: BTreeSet<(usize, FolderId)>,
}

/// Why a server must not take part with the folder that it has.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct WrongFolder {
    pub(crate) server: usize,
    /// Whether the folder itself was declared lost.
    pub(crate) is_lost: bool,
    /// The server's other folders that nobody has declared lost.
    pub(crate) others: Vec<FolderId>,
}

impl WrongFolder {
    /// The flags that declare the other folders lost.
    pub(crate) fn flags(&self) -> String {
        self.others.iter().map(|folder| format!(" --lost-folder {folder}")).collect()
    }
}

impl Members {
    /// The members that a new folder knows: only itself, with a new random ID.
    pub(crate) fn new(me: usize, server_count: usize) -> Self {
        let own = rand::random();
        let known = (0..server_count).map(|server| (server == me).then_some(own));
        Self {
            own,
            known: known.map(|folder| folder.into_iter().collect()).collect(),
            lost: BTreeSet::new(),
        }
    }

    pub(crate) fn server_count(&self) -> usize {
        self.known.len()
    }

    pub(crate) fn knows(&self, server: usize, folder: FolderId) -> bool {
        self.known.get(server).is_some_and(|folders| folders.contains(&folder))
    }

    pub(crate) fn has_met_others(&self) -> bool {
        self.known.iter().filter(|folders| !folders.is_empty()).count() > 1
    }

    /// Whether the two belong to different clusters: both have met others, and they disagree about
    /// every server that both know. Less is not enough, because two parts of a new cluster may know
    /// no server in common, and a new folder may replace a lost one.
    pub(crate) fn are_strangers_to(&self, other: &Self) -> bool {
        let pairs = self.known.iter().zip(&other.known);
        let mut known_to_both =
            pairs.filter(|(ours, theirs)| !ours.is_empty() && !theirs.is_empty());
        self.has_met_others()
            && other.has_met_others()
            && known_to_both.clone().next().is_some()
            && known_to_both.all(|(ours, theirs)| ours.is_disjoint(theirs))
    }

    /// Records that `server` had this folder, and must never use it again.
    pub(crate) fn declare_lost(&mut self, server: usize, folder: FolderId) {
        if let Some(folders) = self.known.get_mut(server) {
            folders.insert(folder);
            self.lost.insert((server, folder));
        }
    }

    /// The folders of `server`, other than `folder`, that are not lost.
    pub(crate) fn other_folders(&self, server: usize, folder: FolderId) -> Vec<FolderId> {
        let known = self.known.get(server).into_iter().flatten().copied();
        known.filter(|it| *it != folder && !self.lost.contains(&(server, *it))).collect()
    }

    /// Checks that `server` may take part with `folder`.
    pub(crate) fn check(&self, server: usize, folder: FolderId) -> Result<(), WrongFolder> {
        let is_lost = self.lost.contains(&(server, folder));
        let others = self.other_folders(server, folder);
        if is_lost || !others.is_empty() {
            return Err(WrongFolder { server, is_lost, others });
        }
        Ok(())
    }

    /// All that the two know together.
    pub(crate) fn joined_with(&self, other: &Self) -> Self {
        let mut all = self.clone();
        for (ours, theirs) in all.known.iter_mut().zip(&other.known) {
            ours.extend(theirs);
        }
        all.lost.extend(&other.lost);
        all
    }

    /// A number that grows whenever this server learns something.
    pub(crate) fn revision(&self) -> usize {
        self.known.iter().map(BTreeSet::len).sum::<usize>() + self.lost.len()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// New servers of a cluster of five that have met each other.
    fn met<const N: usize>(servers: [usize; N]) -> [Members; N] {
        let alone = servers.map(|me| Members::new(me, 5));
        alone.clone().map(|one| alone.iter().fold(one, |all, other| all.joined_with(other)))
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
    fn a_new_folder_counts_only_once_the_old_one_is_declared_lost() {
        let [first, away, old] = met([0, 1, 2]);
        let [mut new] = met([2]);
        assert_eq!(first.check(2, old.own), Ok(()));
        let refused = WrongFolder { server: 2, is_lost: false, others: vec![old.own] };
        assert_eq!(first.joined_with(&new).check(2, new.own), Err(refused));

        new.declare_lost(2, old.own);
        let first = first.joined_with(&new);
        assert_eq!(first.check(2, new.own), Ok(()));
        assert_eq!(away.joined_with(&new).check(2, new.own), Ok(()), "it was down meanwhile");
        let refused = WrongFolder { server: 2, is_lost: true, others: vec![new.own] };
        assert_eq!(first.joined_with(&old).check(2, old.own), Err(refused));
    }

    #[test]
    fn a_flag_that_stays_in_a_script_excuses_no_further_folder() {
        let [first, old] = met([0, 2]);
        let [second, third] = [(); 2].map(|()| {
            let [mut new] = met([2]);
            new.declare_lost(2, old.own);
            new
        });
        let all = first.joined_with(&second).joined_with(&third);
        assert_eq!(all.check(2, third.own).map_err(|it| it.others), Err(vec![second.own]));
    }
}
