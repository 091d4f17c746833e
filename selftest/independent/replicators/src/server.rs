//! The data that the threads of a server share: its peers, and the state under its lock.

use labrt::sync::{Arc, Mutex};

use crate::rpc::{
    AppendEntriesArgs, AppendEntriesReply, InstallSnapshotArgs, InstallSnapshotReply, RaftClient,
    RaftRpc, RequestVoteArgs, RequestVoteReply,
};
use crate::state::{RaftState, Wakers};

/// One server.
pub(crate) struct Server {
    /// A client for each server, by number. A call waits, so never make one under the lock (L4),
    /// and make each in a thread of its own (S3).
    pub(crate) peers: Vec<RaftClient>,
    /// All state that changes, under one lock (L1, L2).
    pub(crate) state: Mutex<RaftState>,
    /// The same as in the state. A waiting thread needs it here, because it cannot borrow it from
    /// the state.
    pub(crate) wakers: Arc<Wakers>,
}

impl Server {
    /// A server in `state`. No thread runs yet.
    pub(crate) fn new(peers: Vec<RaftClient>, state: RaftState) -> Self {
        Self { peers, wakers: Arc::clone(&state.wakers), state: Mutex::new(state) }
    }
}

/// The RPC handlers. The network runs each call in a thread of its own, and many run at the same
/// time. Each is one critical section (L3).
impl RaftRpc for Server {
    fn request_vote(&self, args: RequestVoteArgs) -> RequestVoteReply {
        self.state.lock().handle_request_vote(&args)
    }

    fn append_entries(&self, args: AppendEntriesArgs) -> AppendEntriesReply {
        self.state.lock().handle_append_entries(args)
    }

    fn install_snapshot(&self, args: InstallSnapshotArgs) -> InstallSnapshotReply {
        self.state.lock().handle_install_snapshot(args)
    }
}
