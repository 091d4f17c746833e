//! The data that the threads of a server share, and the functions that make and save decisions.

use labrt::channel;
use labrt::sync::{Condvar, Mutex};

use crate::rpc::{
    AppendEntriesArgs, AppendEntriesReply, InstallSnapshotArgs, InstallSnapshotReply, RaftClient,
    RaftRpc, RequestVoteArgs, RequestVoteReply,
};
use crate::state::State;
use crate::writer::Waiting;

/// One server.
pub(crate) struct Server {
    /// A client for each server, by number.
    pub(crate) peers: Vec<RaftClient>,
    /// All state that changes, under one lock.
    pub(crate) state: Mutex<State>,
    /// One condition for each thread that waits: the writer, the replicator, the applier.
    pub(crate) to_save: Condvar,
    pub(crate) to_send: Condvar,
    pub(crate) to_apply: Condvar,
}

impl Server {
    pub(crate) fn new(peers: Vec<RaftClient>, state: State) -> Self {
        Self {
            peers,
            state: Mutex::new(state),
            to_save: Condvar::new(),
            to_send: Condvar::new(),
            to_apply: Condvar::new(),
        }
    }

    /// Makes a decision under the lock, and wakes the threads that now have something to do. All
    /// decisions use this function, so none can forget to notify (C4).
    pub(crate) fn update<R>(&self, decide: impl FnOnce(&mut State) -> R) -> R {
        let mut state = self.state.lock();
        let result = decide(&mut state);
        if state.has_to_save() {
            self.to_save.notify_one();
        }
        if state.has_to_send() {
            self.to_send.notify_one();
        }
        if state.has_to_apply() {
            self.to_apply.notify_one();
        }
        result
    }

    /// Decides on a reply, and returns it when all decisions so far are saved. `None` if the server
    /// was killed before.
    fn reply_when_saved<R>(&self, decide: impl FnOnce(&mut State) -> R) -> Option<R> {
        let (release, released) = channel::bounded(1);
        let reply = self.update(|state| {
            (!state.killed).then(|| {
                let reply = decide(state);
                state.queue.waiting.push(Waiting::Reply(release));
                reply
            })
        })?;
        released.recv().ok().map(|()| reply)
    }
}

/// The RPC handlers. A killed server refuses with term 0, which other servers ignore.
impl RaftRpc for Server {
    fn request_vote(&self, args: RequestVoteArgs) -> RequestVoteReply {
        self.reply_when_saved(|state| state.on_request_vote(&args))
            .unwrap_or(RequestVoteReply { term: 0, vote_granted: false })
    }

    fn append_entries(&self, args: AppendEntriesArgs) -> AppendEntriesReply {
        self.reply_when_saved(|state| state.on_append_entries(args)).unwrap_or(AppendEntriesReply {
            term: 0,
            success: false,
            conflict: None,
        })
    }

    fn install_snapshot(&self, args: InstallSnapshotArgs) -> InstallSnapshotReply {
        self.reply_when_saved(|state| state.on_install_snapshot(args))
            .unwrap_or(InstallSnapshotReply { term: 0 })
    }
}
