//! The state of a server, as Figure 2 lists it. Rules L1, L2, E3, E12.

use labapi::Persister;
use labrt::sync::Arc;

/// The state that the threads of a server share. Use it only under its lock.
///
/// A failure report shows these fields, so each of their types needs `#[derive(Debug)]`. The report
/// explains more if the fields have the names of Figure 2, such as `current_term`.
#[derive(Debug)]
pub(crate) struct RaftState {
    /// The number of this server, from 0.
    pub(crate) me: usize,
    /// Saves the state that must survive a crash.
    pub(crate) persister: Arc<Persister>,
    /// Set by `kill`. Every thread ends when it sees it (S5).
    pub(crate) killed: bool,
    // 2A, from Figure 2 "Persistent state on all servers": the current term, and the candidate that
    // got this server's vote in it. Also the role (follower, candidate or leader), and the time at
    // which the next election starts.
    //
    // 2B, persistent: the log. "Volatile state on all servers": the last committed index and the
    // last applied index. "Volatile state on leaders": for each server, the next index to send,
    // and the highest index that it is known to have.
}

impl RaftState {
    /// The state of a new server. 2C: `restore` then reads the saved state back (P2).
    pub(crate) fn new(me: usize, persister: Arc<Persister>) -> Self {
        Self { me, persister, killed: false }
    }
}
