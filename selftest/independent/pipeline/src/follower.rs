//! The follower's handling of its leader's messages. Figure 2 and Figure 13, "Receiver
//! implementation".

use labrt::sync::Arc;

use crate::rpc::{
    AppendEntriesArgs, AppendEntriesReply, Conflict, InstallSnapshotArgs, InstallSnapshotReply,
};
use crate::stable::Change;
use crate::state::State;

impl State {
    /// Follows the leader of `term`, unless that term is over.
    fn follow(&mut self, term: u64) -> bool {
        self.observe_term(term);
        if term < self.stable.term {
            return false;
        }
        assert!(!self.is_leader(), "E5: there is another leader in term {term}");
        self.become_follower();
        self.restart_election_timer();
        true
    }

    pub(crate) fn on_append_entries(&mut self, args: AppendEntriesArgs) -> AppendEntriesReply {
        let AppendEntriesArgs { term, prev_log_index, prev_log_term, mut entries, .. } = args;
        if !self.follow(term) {
            return AppendEntriesReply { term: self.stable.term, success: false, conflict: None };
        }
        let log = &self.stable.log;
        // Up to the base all logs are the same, because a snapshot covers only committed entries
        // (N7).
        let agrees = |index, term| index <= log.base_index() || log.term_at(index) == Some(term);
        if !agrees(prev_log_index, prev_log_term) {
            let conflict = Some(self.conflict_at(prev_log_index));
            return AppendEntriesReply { term, success: false, conflict };
        }

        let covered = prev_log_index + entries.len() as u64;
        // If the log already has the entries, they stay, and so do all entries after them. This
        // message may be an old one (A2).
        let mut indexed = entries.iter().zip(prev_log_index + 1..);
        let first_new = indexed.position(|(entry, index)| !agrees(index, entry.term));
        if let Some(count) = first_new {
            let after = prev_log_index + count as u64;
            assert!(after >= self.commit_index, "A2: a committed entry after {after} would go");
            self.change(Change::Entries { after, entries: entries.split_off(count) });
        }
        self.commit_up_to(args.leader_commit.min(covered));
        AppendEntriesReply { term, success: true, conflict: None }
    }

    /// Tells the leader where the logs may agree (paper, end of §5.3).
    fn conflict_at(&self, index: u64) -> Conflict {
        let log = &self.stable.log;
        match log.term_at(index) {
            Some(term) => Conflict { term: Some(term), index: log.first_of_its_term(index) },
            None => Conflict { term: None, index: log.last_index() + 1 },
        }
    }

    pub(crate) fn on_install_snapshot(
        &mut self,
        args: InstallSnapshotArgs,
    ) -> InstallSnapshotReply {
        let index = args.last_included_index;
        let term = args.last_included_term;
        if self.follow(args.term) && index > self.commit_index {
            // If the log has the last entry of the snapshot, it has all entries that the snapshot
            // covers. Then the log stays, and the service gets these entries one by one (N5).
            // Otherwise the applier notices that its next entry is gone, and delivers the snapshot
            // (N8).
            if self.stable.log.term_at(index) != Some(term) {
                self.change(Change::Snapshot { index, term, data: Arc::new(args.data) });
            }
            self.commit_up_to(index);
        }
        InstallSnapshotReply { term: self.stable.term }
    }
}
