//! The data that the threads of a server share: its peers, the state under its lock, and the
//! condition variables. Rules L1, L4, S2.

use std::ops::{Deref, DerefMut};

use labrt::sync::{Arc, Condvar, Mutex, MutexGuard};
use labrt::time::Instant;

use crate::invariants::Observed;
use crate::rpc::{
    AppendEntriesArgs, AppendEntriesReply, InstallSnapshotArgs, InstallSnapshotReply, PreVoteArgs,
    RaftClient, RaftRpc, RequestVoteArgs, RequestVoteReply, TimeoutNowArgs,
};
use crate::state::RaftState;

/// One server. Its methods take the lock themselves, so never call them with the lock held (L6).
/// The methods of [`RaftState`] run under the lock.
pub(crate) struct Server {
    /// A client for each server, by number. The client for this server itself is not used.
    pub(crate) peers: Vec<RaftClient>,
    state: Mutex<RaftState>,

    /// The ticker waits here for its deadline. Notified by TimeoutNow (T1), and by `kill`.
    pub(crate) ticker: Condvar,
    /// The replicator waits here for its next heartbeat. Notified when it has to send earlier:
    /// after a new entry, a won election, or a reply that makes room. Also notified by `kill`.
    pub(crate) replicator: Condvar,
    /// The applier waits here. Notified when `commit_index` moves (S2, C4), and by `kill`.
    pub(crate) applier: Condvar,
}

impl Server {
    /// A server in `state`. No thread runs yet.
    pub(crate) fn new(peers: Vec<RaftClient>, state: RaftState) -> Self {
        Self {
            peers,
            state: Mutex::new(state),
            ticker: Condvar::new(),
            replicator: Condvar::new(),
            applier: Condvar::new(),
        }
    }

    /// Lets the report of a failed test show the state, and the lines that have changed it.
    #[track_caller]
    pub(crate) fn show_state(self: &Arc<Self>) {
        labapi::extensions::show_state(self, |server| &server.state);
    }

    /// Takes the lock. The invariants hold again when the caller releases it.
    #[track_caller]
    pub(crate) fn lock(&self) -> StateGuard<'_> {
        let state = self.state.lock();
        let observed = Observed::at_acquire(&state);
        StateGuard { state, observed }
    }

    /// Wakes the applier after `commit_index` has moved (S2, C4).
    #[track_caller]
    pub(crate) fn wake_applier(&self, state: &mut RaftState) {
        state.announced_commit = state.commit_index;
        self.applier.notify_one();
    }

    /// Wakes the replicator, because it may have to send before the next heartbeat.
    #[track_caller]
    pub(crate) fn wake_replicator(&self) {
        self.replicator.notify_one();
    }
}

/// The RPC handlers, each in the file of its part.
impl RaftRpc for Server {
    fn pre_vote(&self, args: PreVoteArgs) -> RequestVoteReply {
        self.handle_pre_vote(args)
    }

    fn request_vote(&self, args: RequestVoteArgs) -> RequestVoteReply {
        self.handle_request_vote(args)
    }

    fn append_entries(&self, args: AppendEntriesArgs) -> AppendEntriesReply {
        self.handle_append_entries(args)
    }

    fn install_snapshot(&self, args: InstallSnapshotArgs) -> InstallSnapshotReply {
        self.handle_install_snapshot(args)
    }

    fn timeout_now(&self, args: TimeoutNowArgs) {
        self.handle_timeout_now(args);
    }
}

/// Access to the state. It checks the invariants each time it releases the lock, also for a wait
/// (debug builds only).
pub(crate) struct StateGuard<'a> {
    state: MutexGuard<'a, RaftState>,
    observed: Option<Observed>,
}

impl StateGuard<'_> {
    /// Releases the lock until `condition` is notified, and takes it again.
    #[track_caller]
    pub(crate) fn wait(&mut self, condition: &Condvar) {
        self.check();
        condition.wait(&mut self.state);
        self.observed = Observed::at_acquire(&self.state);
    }

    /// Like [`wait`](Self::wait), but returns at `deadline` at the latest.
    #[track_caller]
    pub(crate) fn wait_until(&mut self, condition: &Condvar, deadline: Instant) {
        self.check();
        condition.wait_until(&mut self.state, deadline);
        self.observed = Observed::at_acquire(&self.state);
    }

    /// Like [`wait`](Self::wait), repeated as long as `waits` returns true.
    #[track_caller]
    pub(crate) fn wait_while(&mut self, condition: &Condvar, waits: impl Fn(&RaftState) -> bool) {
        self.check();
        condition.wait_while(&mut self.state, |state| waits(state));
        self.observed = Observed::at_acquire(&self.state);
    }

    fn check(&self) {
        if let Some(observed) = &self.observed {
            observed.check_at_release(&self.state);
        }
    }
}

impl Drop for StateGuard<'_> {
    fn drop(&mut self) {
        // A crash can stop a thread in the middle of a critical section.
        if !std::thread::panicking() {
            self.check();
        }
    }
}

impl Deref for StateGuard<'_> {
    type Target = RaftState;
    fn deref(&self) -> &RaftState {
        &self.state
    }
}

impl DerefMut for StateGuard<'_> {
    #[track_caller]
    fn deref_mut(&mut self) -> &mut RaftState {
        &mut self.state
    }
}
