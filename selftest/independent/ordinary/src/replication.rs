//! Both sides of AppendEntries and InstallSnapshot.

use labrt::sync::Arc;
use labrt::thread;
use labrt::time::{Duration, Instant};

use crate::raft::Server;
use crate::rpc::{
    AppendEntriesArgs, AppendEntriesReply, InstallSnapshotArgs, InstallSnapshotReply,
};
use crate::state::{RaftState, Role};

const HEARTBEAT_INTERVAL: Duration = Duration::from_millis(100);

impl Server {
    pub(crate) fn send_to_all(self: &Arc<Self>, state: &mut RaftState) {
        state.heartbeat_due = Instant::now() + HEARTBEAT_INTERVAL;
        for peer in self.others() {
            self.send_to(peer, state);
        }
    }

    fn send_to(self: &Arc<Self>, peer: usize, state: &RaftState) {
        let server = Arc::clone(self);
        let prev_log_index = state.next_index[peer] - 1;
        if prev_log_index < state.base {
            let args = InstallSnapshotArgs {
                term: state.current_term,
                leader_id: self.me,
                last_included_index: state.base,
                last_included_term: state.log[0].term,
                data: state.snapshot.clone(),
            };
            thread::spawn(move || server.send_snapshot(peer, &args));
            return;
        }
        let args = AppendEntriesArgs {
            term: state.current_term,
            leader_id: self.me,
            prev_log_index,
            prev_log_term: state.term_at(prev_log_index),
            entries: state.log[state.place(prev_log_index) + 1..].to_vec(),
            leader_commit: state.commit_index,
        };
        thread::spawn(move || server.send_entries(peer, &args));
    }

    fn send_entries(self: &Arc<Self>, peer: usize, args: &AppendEntriesArgs) {
        let Ok(reply) = self.peers[peer].append_entries(args) else { return };
        let mut state = self.state.lock();
        state.see_term(reply.term);
        if !state.leads_in(args.term) {
            return;
        }
        if reply.success {
            self.record_match(&mut state, peer, args.prev_log_index + args.entries.len() as u64);
        } else if state.next_index[peer] == args.prev_log_index + 1 {
            state.next_index[peer] = reply.conflict_index.max(state.match_index[peer] + 1);
            self.send_to(peer, &state);
        }
    }

    fn send_snapshot(&self, peer: usize, args: &InstallSnapshotArgs) {
        let Ok(reply) = self.peers[peer].install_snapshot(args) else { return };
        let mut state = self.state.lock();
        state.see_term(reply.term);
        if state.leads_in(args.term) {
            self.record_match(&mut state, peer, args.last_included_index);
        }
    }

    fn record_match(&self, state: &mut RaftState, peer: usize, index: u64) {
        state.match_index[peer] = state.match_index[peer].max(index);
        state.next_index[peer] = state.next_index[peer].max(index + 1);
        self.advance_commit_index(state);
    }

    pub(crate) fn advance_commit_index(&self, state: &mut RaftState) {
        for index in (state.commit_index + 1..=state.last_index()).rev() {
            let holders =
                1 + self.others().filter(|&peer| index <= state.match_index[peer]).count();
            if self.is_majority(holders) && state.term_at(index) == state.current_term {
                state.commit_index = index;
                self.committed.notify_all();
                return;
            }
        }
    }

    pub(crate) fn answer_entries(&self, args: AppendEntriesArgs) -> AppendEntriesReply {
        let mut state = self.state.lock();
        state.see_term(args.term);
        let term = state.current_term;
        let refusal = |conflict_index| AppendEntriesReply { term, success: false, conflict_index };
        if args.term < term {
            return refusal(0);
        }
        state.role = Role::Follower;
        state.reset_election_timer();

        let prev = args.prev_log_index;
        if state.last_index() < prev {
            return refusal(state.last_index() + 1);
        }
        if state.base < prev && state.term_at(prev) != args.prev_log_term {
            let mut first = prev;
            while state.base < first - 1 && state.term_at(first - 1) == state.term_at(prev) {
                first -= 1;
            }
            return refusal(first);
        }

        let last_new = prev + args.entries.len() as u64;
        let mut changed = false;
        for (index, entry) in (prev + 1..).zip(args.entries) {
            let is_known = index <= state.base
                || (index <= state.last_index() && state.term_at(index) == entry.term);
            if !is_known {
                let place = state.place(index);
                state.log.truncate(place);
                state.log.push(entry);
                changed = true;
            }
        }
        if changed {
            state.persist();
        }
        if state.commit_index < args.leader_commit.min(last_new) {
            state.commit_index = args.leader_commit.min(last_new);
            self.committed.notify_all();
        }
        AppendEntriesReply { term, success: true, conflict_index: 0 }
    }

    pub(crate) fn answer_snapshot(&self, args: InstallSnapshotArgs) -> InstallSnapshotReply {
        let mut state = self.state.lock();
        state.see_term(args.term);
        if args.term == state.current_term {
            state.role = Role::Follower;
            state.reset_election_timer();
            if state.commit_index < args.last_included_index {
                state.compact(args.last_included_index, args.last_included_term, args.data);
                state.commit_index = args.last_included_index;
                self.committed.notify_all();
            }
        }
        InstallSnapshotReply { term: state.current_term }
    }
}
