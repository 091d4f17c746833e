//! The node's answers to its peers (Figure 2, "Receiver implementation"; Figure 13).

use crate::log::Entry;
use crate::node::{Node, Role};
use crate::rpc::{
    AppendEntriesArgs, AppendEntriesReply, InstallSnapshotArgs, InstallSnapshotReply,
    RequestVoteArgs, RequestVoteReply,
};

impl Node {
    /// A candidate asks for a vote (E5, E6, E10).
    pub(crate) fn request_vote(&mut self, args: &RequestVoteArgs) -> RequestVoteReply {
        self.see_term(args.term);
        let log = &self.saved.log;
        let is_current = args.term == self.saved.term;
        let is_free = self.saved.vote.is_none_or(|vote| vote == args.candidate_id);
        let is_up_to_date =
            (log.last_term(), log.last()) <= (args.last_log_term, args.last_log_index);
        let vote_granted = is_current && is_free && is_up_to_date;
        if vote_granted {
            self.unsaved |= self.saved.vote.is_none();
            self.saved.vote = Some(args.candidate_id);
            self.be_patient();
        }
        RequestVoteReply { term: self.saved.term, vote_granted }
    }

    /// A leader sends entries, or none (A1 to A7).
    pub(crate) fn append_entries(&mut self, args: AppendEntriesArgs) -> AppendEntriesReply {
        if !self.hear_leader(args.term) {
            return self.refuse(None, 0);
        }
        let AppendEntriesArgs { prev_log_index: prev, prev_log_term, entries, .. } = args;
        let log = &self.saved.log;
        match log.term(prev) {
            // A snapshot covers only committed entries, and these are the same on all servers.
            _ if prev < log.base() => {}
            Some(term) if term == prev_log_term => {}
            Some(term) => return self.refuse(Some(term), log.first_of_term_at(prev)),
            None => return self.refuse(None, log.last() + 1),
        }
        let vouched = prev + entries.len() as u64;
        self.take_over(prev, entries);
        self.committed = self.committed.max(args.leader_commit.min(vouched));
        AppendEntriesReply {
            term: self.saved.term,
            success: true,
            conflict_term: None,
            conflict_index: 0,
        }
    }

    /// Stores the entries after `prev`, from the first one that is missing (A2).
    fn take_over(&mut self, prev: u64, entries: Vec<Entry>) {
        let log = &mut self.saved.log;
        for (index, entry) in (prev + 1..).zip(entries) {
            if index <= log.base() || log.term(index) == Some(entry.term) {
                continue;
            }
            assert!(self.committed < index, "A2: a committed entry conflicts");
            log.cut_after(index - 1);
            log.push(entry);
            self.unsaved = true;
        }
    }

    fn refuse(&self, conflict_term: Option<u64>, conflict_index: u64) -> AppendEntriesReply {
        AppendEntriesReply { term: self.saved.term, success: false, conflict_term, conflict_index }
    }

    /// A leader sends a snapshot (N4, N5).
    pub(crate) fn install_snapshot(&mut self, args: InstallSnapshotArgs) -> InstallSnapshotReply {
        // If this node has already committed these entries, it has them, and delivers them itself.
        if self.hear_leader(args.term) && self.committed < args.last_included_index {
            self.saved.log.begin_after(args.last_included_index, args.last_included_term);
            self.snapshot = args.data;
            self.unsaved = true;
            self.committed = args.last_included_index;
        }
        InstallSnapshotReply { term: self.saved.term }
    }

    /// Returns whether the sender, a leader of `term`, is the current leader (E1, E3, E10, E11).
    fn hear_leader(&mut self, term: u64) -> bool {
        self.see_term(term);
        if term < self.saved.term {
            return false;
        }
        assert!(self.role != Role::Leader, "E5: two leaders in term {term}");
        self.role = Role::Follower;
        self.be_patient();
        true
    }
}
