//! The commit index: the leader counts replicas, and followers follow the leader (parts 2B, 5C).
//!
//! Paper §5.3, §5.4.2. Rules C1, C2, A5, A7, J7.

use crate::state::{RaftState, Role};

impl RaftState {
    /// Commits up to the highest index that a majority of the voters holds, if the entry there
    /// belongs to the current term. Returns whether `commit_index` moved; the caller then wakes the
    /// applier (C4).
    ///
    /// Counting never commits an older entry, since a later leader could still overwrite it. It is
    /// committed together with the next entry of this term. Paper §5.4.2, Figure 8. Rules C1, C2,
    /// A7.
    pub(crate) fn advance_commit_index(&mut self) -> bool {
        assert_eq!(self.role(), Role::Leader, "C2: only a leader counts replicas");
        // The leader's own slot holds its last index, and counts only while it is a voter (J7).
        let is_held = |&index: &u64| self.has_quorum(|voter| index <= self.match_index[voter]);
        let majority_index = self.match_index.iter().copied().filter(is_held).max().unwrap_or(0);

        if majority_index <= self.commit_index {
            return false; // A7: it never falls
        }
        assert!(majority_index <= self.log.last_index(), "C5: acknowledged beyond the log's end");
        if self.log.term_at(majority_index) != self.current_term {
            return false; // C1
        }
        self.commit_index = majority_index;
        true
    }

    /// Follows the leader's commit index, but only up to the last entry that its message covers:
    /// later entries may come from another leader. Returns whether `commit_index` moved; the caller
    /// then wakes the applier (C4). Figure 2, AppendEntries, step 5. Rules A5, A7.
    pub(crate) fn follow_commit_index(&mut self, leader_commit: u64, confirmed_index: u64) -> bool {
        let index = leader_commit.min(confirmed_index); // A5
        if index <= self.commit_index {
            return false; // A7: an old message, or nothing new
        }
        self.commit_index = index;
        true
    }
}
