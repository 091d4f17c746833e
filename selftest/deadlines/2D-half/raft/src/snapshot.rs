//! Log compaction, and both sides of InstallSnapshot (part 2D). Figure 13; paper §7.
//! Rules N of the student guide.

use crate::rpc::{InstallSnapshotArgs, InstallSnapshotReply};
use crate::server::Server;
use crate::state::RaftState;

impl RaftState {
    /// Replaces the log up to `index` by a snapshot, and saves both together (N2, N10).
    pub(crate) fn keep_snapshot(&mut self, index: u64, term: u64, data: Vec<u8>) {
        self.log.begin_after(index, term);
        self.snapshot = data;
        self.persist();
    }
}

impl Server {
    /// The follower's side.
    pub(crate) fn handle_install_snapshot(
        &self,
        _args: InstallSnapshotArgs,
    ) -> InstallSnapshotReply {
        panic!("not implemented yet: the InstallSnapshot handler, part 2D")
    }
}
