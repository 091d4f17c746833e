//! The follower's side of replication. Paper §5.3, §7.

use crate::log::Entry;
use crate::rpc::{
    AppendEntriesArgs, AppendEntriesReply, InstallSnapshotArgs, InstallSnapshotReply,
};
use crate::state::{RaftState, Role};

impl RaftState {
    pub(crate) fn handle_append_entries(&mut self, args: AppendEntriesArgs) -> AppendEntriesReply {
        if !self.follow_leader_of(args.term) {
            let term = self.durable.current_term;
            return AppendEntriesReply { term, success: false, conflict: None };
        }
        let conflict = self.durable.log.conflict_with(args.prev_log_index, args.prev_log_term);
        if conflict.is_none() {
            // When the entries are in this log too, the logs agree up to here (A5).
            let agreed = args.prev_log_index + args.entries.len() as u64;
            self.append_missing(args.prev_log_index, args.entries);
            self.commit_up_to(args.leader_commit.min(agreed));
        }
        let term = self.durable.current_term;
        AppendEntriesReply { term, success: conflict.is_none(), conflict }
    }

    pub(crate) fn handle_install_snapshot(
        &mut self,
        args: InstallSnapshotArgs,
    ) -> InstallSnapshotReply {
        // If this server has already committed these entries, it delivers them without the snapshot
        // (N4).
        if self.follow_leader_of(args.term) && args.last_included_index > self.commit_index {
            self.durable.log.rebase(args.last_included_index, args.last_included_term);
            self.snapshot = args.data;
            self.save();
            self.commit_up_to(args.last_included_index);
        }
        InstallSnapshotReply { term: self.durable.current_term }
    }

    /// Handles the term of a leader's message. Returns whether the sender is the current leader; if
    /// so, this server follows it.
    fn follow_leader_of(&mut self, term: u64) -> bool {
        self.observe_term(term);
        if term < self.durable.current_term {
            return false;
        }
        assert!(!matches!(self.role, Role::Leader { .. }), "E5: two leaders in term {term}");
        self.become_follower();
        self.restart_election_timer();
        true
    }

    /// Makes sure that `entries` follow `prev_index`, where the logs agree. Removes old entries
    /// only from the first conflict on (A2).
    fn append_missing(&mut self, prev_index: u64, mut entries: Vec<Entry>) {
        let log = &mut self.durable.log;
        let first_missing = (prev_index + 1..)
            .zip(&entries)
            .position(|(index, entry)| log.conflict_with(index, entry.term).is_some());
        let Some(present) = first_missing else {
            return;
        };
        let agreed = prev_index + present as u64;
        assert!(agreed >= self.commit_index, "A2: a committed entry would be removed");
        log.replace_after(agreed, entries.split_off(present));
        self.save();
    }
}
