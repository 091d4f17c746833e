//! Log compaction, and both sides of InstallSnapshot (part 2D). Figure 13; paper §7.
//! Rules N of the student guide.

use crate::rpc::{InstallSnapshotArgs, InstallSnapshotReply, received};
use crate::server::Server;
use crate::state::RaftState;

impl RaftState {
    /// Replaces the log up to `index` by a snapshot, and saves both together (N2, N10).
    pub(crate) fn keep_snapshot(&mut self, index: u64, term: u64, data: Vec<u8>) {
        self.log.begin_after(index, term);
        self.snapshot = data;
        self.persist();
    }

    pub(crate) fn snapshot_request(&self) -> InstallSnapshotArgs {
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
    /// The leader's side.
    pub(crate) fn send_snapshot(&self, peer: usize, args: &InstallSnapshotArgs) {
        let Some(reply) = received(self.peers[peer].install_snapshot(args)) else { return };
        let mut state = self.state.lock();
        state.observe_term(reply.term);
        if !state.leads() || state.current_term != args.term {
            return;
        }
        state.progress[peer].acknowledge(args.last_included_index);
        // The entries after the snapshot did not travel with it.
        state.progress[peer].send_again();
        self.heartbeat.notify_one();
    }

    /// The follower's side.
    pub(crate) fn handle_install_snapshot(
        &self,
        args: InstallSnapshotArgs,
    ) -> InstallSnapshotReply {
        let mut state = self.state.lock();
        let index = args.last_included_index;
        // N4 alone is not enough: a newer snapshot may be installed, but not applied yet.
        if state.accept_leader(args.term)
            && index > state.last_applied.max(state.log.snapshot_index())
        {
            state.keep_snapshot(index, args.last_included_term, args.data);
            self.commit_up_to(&mut state, index);
        }
        InstallSnapshotReply { term: state.current_term }
    }
}
