//! The data that the threads of a server share: its peers, and the state under its lock.

use labrt::sync::{Condvar, Mutex};

use crate::rpc::{
    AppendEntriesArgs, AppendEntriesReply, InstallSnapshotArgs, InstallSnapshotReply, RaftClient,
    RaftRpc, RequestVoteArgs, RequestVoteReply,
};
use crate::state::RaftState;

/// One server.
pub(crate) struct Server {
    /// A client for each server, by number. A call can take seconds. So never call with the lock
    /// held, and make each call in a thread of its own.
    pub(crate) peers: Vec<RaftClient>,
    /// All state that changes, under one lock.
    pub(crate) state: Mutex<RaftState>,
    /// The applier waits here until there is something to deliver.
    pub(crate) apply_ready: Condvar,
}

impl Server {
    /// A server in `state`. No thread runs yet.
    pub(crate) fn new(peers: Vec<RaftClient>, state: RaftState) -> Self {
        Self { peers, state: Mutex::new(state), apply_ready: Condvar::new() }
    }

    /// The numbers of all servers but `me`.
    pub(crate) fn others(&self, me: usize) -> impl Iterator<Item = usize> + use<> {
        (0..self.peers.len()).filter(move |&peer| peer != me)
    }

    /// Everything up to `index` is committed. Only this function changes the commit index, so the
    /// applier is always notified.
    pub(crate) fn commit(&self, state: &mut RaftState, index: u64) {
        if index > state.commit_index {
            state.commit_index = index;
            self.apply_ready.notify_one();
        }
    }
}

/// The RPC handlers. The network runs each call in a thread of its own, and many run at the same
/// time.
impl RaftRpc for Server {
    fn request_vote(&self, args: RequestVoteArgs) -> RequestVoteReply {
        self.handle_request_vote(&args)
    }

    fn append_entries(&self, args: AppendEntriesArgs) -> AppendEntriesReply {
        self.handle_append_entries(args)
    }

    fn install_snapshot(&self, args: InstallSnapshotArgs) -> InstallSnapshotReply {
        self.handle_install_snapshot(args)
    }
}
