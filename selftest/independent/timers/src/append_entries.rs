//! Both sides of AppendEntries: heartbeats and new entries. Figure 2; paper §5.3, §5.4.2.

use labrt::channel::Receiver;
use labrt::sync::Arc;
use labrt::thread;
use labrt::time::Duration;

use crate::log::Log;
use crate::rpc::{AppendEntriesArgs, AppendEntriesReply, Conflict, received};
use crate::server::Server;
use crate::state::{RaftState, Role};

const HEARTBEAT_INTERVAL: Duration = Duration::from_millis(100);

impl Server {
    /// The heartbeat thread: while this server leads, sends to all peers in each interval, and also
    /// when `now` says that there is something new.
    ///
    /// In Go: `select` with a case for `now` and one for `time.After`.
    pub(crate) fn heartbeats(self: &Arc<Self>, now: &Receiver<()>) {
        loop {
            // Both outcomes mean the same: it is time to send.
            let _ = now.recv_timeout(HEARTBEAT_INTERVAL);
            let state = self.state.lock();
            if state.killed {
                return;
            }
            if state.role == Role::Leader {
                self.others(state.me).for_each(|peer| self.replicate(&state, peer));
            }
        }
    }

    /// Sends `peer` everything that it seems to lack, in a new thread. Call it only on a leader.
    /// The request is made here, under the lock, and sent without it.
    fn replicate(self: &Arc<Self>, state: &RaftState, peer: usize) {
        let server = Arc::clone(self);
        let next = state.next_index[peer];
        let prev_log_index = next - 1;
        let Some(prev_log_term) = state.log.term_at(prev_log_index) else {
            // These entries are gone, so the peer needs the snapshot.
            let args = state.snapshot_message();
            thread::spawn(move || server.send_snapshot(peer, &args));
            return;
        };
        let args = AppendEntriesArgs {
            term: state.current_term,
            leader_id: state.me,
            prev_log_index,
            prev_log_term,
            entries: state.log.entries_from(next),
            leader_commit: state.commit_index,
        };
        thread::spawn(move || server.send_entries(peer, &args));
    }

    /// The leader's side, in a thread for each request.
    fn send_entries(self: &Arc<Self>, peer: usize, args: &AppendEntriesArgs) {
        let Some(reply) = received(self.peers[peer].append_entries(args)) else { return };
        let mut state = self.state.lock();
        state.adopt_term(reply.term);
        if !state.leads(args.term) {
            return;
        }
        if reply.success {
            // Count only the entries in this request: the log may have more by now.
            self.peer_has(&mut state, peer, args.prev_log_index + args.entries.len() as u64);
            return;
        }
        // A refusal is about the guess that was sent. If there is another guess by now, or the peer
        // has acknowledged that entry since, the refusal is old.
        let is_news = state.next_index[peer] == args.prev_log_index + 1
            && state.match_index[peer] < args.prev_log_index;
        if let Some(conflict) = reply.conflict
            && is_news
        {
            let next = next_after_conflict(&state.log, args.prev_log_index, &conflict);
            state.next_index[peer] = next.max(state.match_index[peer] + 1);
            self.replicate(&state, peer);
        }
    }

    /// The leader has learnt that `peer` has all entries up to `index`.
    pub(crate) fn peer_has(&self, state: &mut RaftState, peer: usize, index: u64) {
        // Replies come in any order, so this may be less than what is known already.
        if index > state.match_index[peer] {
            state.match_index[peer] = index;
            self.commit_replicated(state);
        }
        state.next_index[peer] = state.match_index[peer] + 1;
    }

    /// The leader's rule for the commit index: commits what a majority has.
    pub(crate) fn commit_replicated(&self, state: &mut RaftState) {
        let mut matches = state.match_index.clone();
        matches[state.me] = state.log.last_index();
        matches.sort_unstable();
        // More than half of the servers have at least this index.
        let replicated = matches[(matches.len() - 1) / 2];
        // An entry of an older term could still be replaced, even if a majority has it (Figure 8).
        if state.log.term_at(replicated) == Some(state.current_term) {
            self.commit(state, replicated);
        }
    }

    /// The follower's side.
    pub(crate) fn handle_append_entries(&self, args: AppendEntriesArgs) -> AppendEntriesReply {
        let mut state = self.state.lock();
        state.adopt_term(args.term);
        let term = state.current_term;
        if args.term < term {
            return AppendEntriesReply { term, success: false, conflict: None };
        }
        state.hear_from_leader();

        if !state.log.agrees_at(args.prev_log_index, args.prev_log_term) {
            let conflict = Some(find_conflict(&state.log, args.prev_log_index));
            return AppendEntriesReply { term, success: false, conflict };
        }
        // The log may go on after this, with entries that the leader does not have.
        let last_new_index = args.prev_log_index + args.entries.len() as u64;
        if state.log.merge(args.prev_log_index, args.entries) {
            state.persist();
        }
        self.commit(&mut state, args.leader_commit.min(last_new_index));
        AppendEntriesReply { term, success: true, conflict: None }
    }
}

impl RaftState {
    /// A message from the leader of the current term has arrived.
    pub(crate) fn hear_from_leader(&mut self) {
        assert!(self.role != Role::Leader, "E5: two leaders in term {}", self.current_term);
        self.become_follower();
        self.reset_election_timer();
    }
}

/// Why the follower's `log` does not match a leader's log at `prev_index`.
fn find_conflict(log: &Log, prev_index: u64) -> Conflict {
    match log.term_at(prev_index) {
        None => Conflict { term: None, index: log.last_index() + 1 },
        term => Conflict { term, index: log.first_index_of_term_at(prev_index) },
    }
}

/// The next entry to send after a follower has refused `prev_index`. Skips a whole term at a time
/// (end of §5.3).
fn next_after_conflict(log: &Log, prev_index: u64, conflict: &Conflict) -> u64 {
    let last_of_term = conflict.term.and_then(|term| log.last_index_of_term(term, prev_index));
    last_of_term.map_or(conflict.index, |index| index + 1)
}
