//! Snapshots: dropping the beginning of the log, and both sides of InstallSnapshot (parts 2D, 5C).
//!
//! Paper §7, Figure 13 without chunks. Rules N1, N2, N4, N5, N6, N7, N8, N9, N10, J4.

use crate::log::EntryId;
use crate::rpc::{InstallSnapshotArgs, InstallSnapshotReply, received};
use crate::server::Server;
use crate::state::{RaftState, Role};

impl Server {
    /// Sends the snapshot and handles the reply. A lost message needs no action here (R3): the peer
    /// refuses the next heartbeat, and then the leader sends the snapshot again (N6).
    pub(crate) fn send_install_snapshot(&self, peer: usize, args: &InstallSnapshotArgs) {
        if let Some(reply) = received(self.peers[peer].install_snapshot(args)) {
            self.on_install_snapshot_reply(peer, args, &reply);
        }
    }

    /// Notes that the peer has everything that the snapshot covers. Rules E3, R1, C6, N6.
    fn on_install_snapshot_reply(
        &self,
        peer: usize,
        args: &InstallSnapshotArgs,
        reply: &InstallSnapshotReply,
    ) {
        let mut state = self.lock();
        state.observe_term(reply.term);
        if state.role() != Role::Leader || state.current_term != args.term {
            return; // R1, L5
        }
        state.acknowledge(peer, args.last_included_index);
        if state.has_news_for(peer) {
            self.wake_replicator();
        }
    }

    /// Handles InstallSnapshot: installs the snapshot if it covers more than this server's commit
    /// index. Figure 13. Rules N2, N4, N5, N8, E1, E10, P1.
    pub(crate) fn handle_install_snapshot(
        &self,
        args: InstallSnapshotArgs,
    ) -> InstallSnapshotReply {
        let mut state = self.lock();
        state.observe_term(args.term);
        let reply = InstallSnapshotReply { term: state.current_term };

        if args.term < state.current_term {
            return reply; // E10
        }
        state.follow_leader(args.term);
        if args.last_included_index <= state.commit_index {
            return reply; // N4: we have these entries, and apply them
        }

        let base = EntryId { index: args.last_included_index, term: args.last_included_term };
        state.log.compact_to(base, args.voters); // N5: later entries stay if we have this one
        state.snapshot = args.data;
        state.commit_index = base.index;
        state.persist(); // N2, P1: log and snapshot together, before the reply leaves
        self.wake_applier(&mut state); // N8: the applier sends it, in order
        reply
    }
}

impl RaftState {
    /// Keeps the service's snapshot of all entries up to and including `index`, and drops that part
    /// of the log. Paper §7. Rules N1, N2, N9, N10.
    pub(crate) fn take_snapshot(&mut self, index: u64, data: Vec<u8>) {
        if index <= self.log.base().index {
            return; // N9: a snapshot covers these entries already
        }
        assert!(index <= self.commit_index, "K8: a snapshot of {index}, which is not committed");
        let voters = self.log.voters_at(index).clone(); // J4: a later change may still be undone
        self.log.compact_to(EntryId { index, term: self.log.term_at(index) }, voters); // N1
        self.snapshot = data;
        self.persist(); // N2, N10
    }

    /// The request for a peer that needs dropped entries. Figure 13. Rule N6.
    pub(crate) fn install_snapshot_args(&self) -> InstallSnapshotArgs {
        let EntryId { index: last_included_index, term: last_included_term } = self.log.base();
        InstallSnapshotArgs {
            term: self.current_term,
            leader_id: self.me,
            last_included_index,
            last_included_term,
            data: self.snapshot.clone(),
            voters: self.log.voters_at(last_included_index).clone(), // J4
        }
    }
}
