//! Removes the log's beginning, and has both sides of InstallSnapshot. Figure 13; paper §7.

use crate::rpc::{InstallSnapshotArgs, InstallSnapshotReply, received};
use crate::server::Server;
use crate::state::RaftState;

impl RaftState {
    /// The service has made a snapshot of everything up to `index`.
    pub(crate) fn compact(&mut self, index: u64, snapshot: Vec<u8>) {
        // The leader may have sent a later snapshot in the meantime.
        if index <= self.log.snapshot_index() {
            return;
        }
        assert!(index <= self.last_applied, "N1: the snapshot has undelivered entries");
        let term = self.log.term_at(index).expect("a delivered entry is in the log");
        self.keep_snapshot(index, term, snapshot);
    }

    /// `snapshot` replaces the log up to `index`.
    fn keep_snapshot(&mut self, index: u64, term: u64, snapshot: Vec<u8>) {
        self.log.begin_after(index, term);
        self.snapshot = snapshot;
        self.persist();
    }

    pub(crate) fn snapshot_message(&self) -> InstallSnapshotArgs {
        InstallSnapshotArgs {
            term: self.current_term,
            leader_id: self.me,
            last_included_index: self.log.snapshot_index(),
            last_included_term: self.log.snapshot_term(),
            data: self.snapshot.clone(),
        }
    }
}

impl Server {
    /// The leader's side, in a thread for each request.
    pub(crate) fn send_snapshot(&self, peer: usize, args: &InstallSnapshotArgs) {
        let Some(reply) = received(self.peers[peer].install_snapshot(args)) else { return };
        let mut state = self.state.lock();
        state.adopt_term(reply.term);
        if state.leads(args.term) {
            self.peer_has(&mut state, peer, args.last_included_index);
        }
    }

    /// The follower's side.
    pub(crate) fn handle_install_snapshot(
        &self,
        args: InstallSnapshotArgs,
    ) -> InstallSnapshotReply {
        let mut state = self.state.lock();
        state.adopt_term(args.term);
        let reply = InstallSnapshotReply { term: state.current_term };
        if args.term < state.current_term {
            return reply;
        }
        state.hear_from_leader();

        // If this server knows that all these entries are committed, then it has them.
        if args.last_included_index > state.commit_index {
            state.keep_snapshot(args.last_included_index, args.last_included_term, args.data);
            // Wakes the applier, which finds that the next entry is gone, and delivers the
            // snapshot.
            self.commit(&mut state, args.last_included_index);
        }
        reply
    }
}
