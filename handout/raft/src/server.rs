//! The data that the threads of a server share: its peers, and the state under its lock. Rules L of
//! the student guide.

use labrt::sync::Mutex;

use crate::rpc::{
    AppendEntriesArgs, AppendEntriesReply, InstallSnapshotArgs, InstallSnapshotReply, RaftClient,
    RaftRpc, RequestVoteArgs, RequestVoteReply,
};
use crate::state::RaftState;

/// One server.
pub(crate) struct Server {
    /// A client for each server, by number. A call waits until the reply arrives or the network
    /// gives up. So never call with the lock held (L4), and make each call in a thread of its own
    /// (S3).
    pub(crate) peers: Vec<RaftClient>,
    /// All state that changes, under one lock (L1, L2).
    pub(crate) state: Mutex<RaftState>,
    // Add a `labrt::sync::Condvar` here for each thread that waits for a condition.
}

impl Server {
    /// Makes a server with this `state`. Starts no thread.
    pub(crate) fn new(peers: Vec<RaftClient>, state: RaftState) -> Self {
        Self { peers, state: Mutex::new(state) }
    }
}

/// The RPC handlers. The network runs each call in a thread of its own, and many run at the same
/// time.
impl RaftRpc for Server {
    fn request_vote(&self, args: RequestVoteArgs) -> RequestVoteReply {
        self.handle_request_vote(args)
    }

    fn append_entries(&self, args: AppendEntriesArgs) -> AppendEntriesReply {
        self.handle_append_entries(args)
    }

    fn install_snapshot(&self, args: InstallSnapshotArgs) -> InstallSnapshotReply {
        self.handle_install_snapshot(args)
    }
}
