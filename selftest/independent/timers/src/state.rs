//! The state of a server, as Figure 2 lists it, and its changes of role.
//!
//! Everything here is called with the lock held: the methods take `&mut` of the state.

use labapi::Persister;
use labrt::channel::Sender;
use labrt::sync::Arc;

use crate::log::Log;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Role {
    Follower,
    Candidate,
    Leader,
}

/// The state that the threads of a server share. Use it only under its lock.
#[derive(Debug)]
pub(crate) struct RaftState {
    /// The number of this server, from 0.
    pub(crate) me: usize,
    /// Set by `kill`. Every thread ends when it sees it.
    pub(crate) killed: bool,
    pub(crate) role: Role,
    /// How many votes this server has in its current candidacy.
    votes: usize,

    // Persistent state on all servers. Call `persist` after each change.
    pub(crate) persister: Arc<Persister>,
    pub(crate) current_term: u64,
    pub(crate) voted_for: Option<usize>,
    pub(crate) log: Log,
    /// The service's snapshot of everything before the log. Empty if there is none.
    pub(crate) snapshot: Vec<u8>,

    // Volatile state on all servers.
    pub(crate) commit_index: u64,
    pub(crate) last_applied: u64,

    // Volatile state on leaders, for each server.
    /// The next entry to send. Only a guess.
    pub(crate) next_index: Vec<u64>,
    /// The last entry that the server is known to have.
    pub(crate) match_index: Vec<u64>,

    /// Each message starts the wait of the ticker again.
    election_timer: Sender<()>,
    /// Each message makes a leader send to its peers at once.
    heartbeat_now: Sender<()>,
}

impl RaftState {
    /// The state of a new server, one of `servers`.
    ///
    /// The two channels need room for one message. That is enough, because a second one would ask
    /// for the same as the first, and it means that nobody waits for room under the lock.
    pub(crate) fn new(
        me: usize,
        servers: usize,
        persister: Arc<Persister>,
        election_timer: Sender<()>,
        heartbeat_now: Sender<()>,
    ) -> Self {
        Self {
            me,
            killed: false,
            role: Role::Follower,
            votes: 0,
            persister,
            current_term: 0,
            voted_for: None,
            log: Log::default(),
            snapshot: Vec::new(),
            commit_index: 0,
            last_applied: 0,
            next_index: vec![1; servers],
            match_index: vec![0; servers],
            election_timer,
            heartbeat_now,
        }
    }

    pub(crate) fn reset_election_timer(&self) {
        // If there is no room, the ticker has not read the last reset yet, and will read it soon.
        let _ = self.election_timer.try_send(());
    }

    pub(crate) fn send_heartbeat_now(&self) {
        let _ = self.heartbeat_now.try_send(());
    }

    /// The rule for all servers: adopts the term of a request or a reply if it is higher than this
    /// server's. Call this first for each message.
    pub(crate) fn adopt_term(&mut self, term: u64) {
        if term > self.current_term {
            self.current_term = term;
            self.voted_for = None;
            self.persist();
            self.become_follower();
        }
    }

    pub(crate) fn become_follower(&mut self) {
        // The timer of a leader runs too, but has no effect. The new leader gets a whole timeout. A
        // candidate's timer is not reset: otherwise a server that cannot win could delay its
        // election.
        if self.role == Role::Leader {
            self.reset_election_timer();
        }
        self.role = Role::Follower;
    }

    pub(crate) fn become_candidate(&mut self) {
        self.role = Role::Candidate;
        self.current_term += 1;
        self.voted_for = Some(self.me);
        self.persist();
        self.votes = 0;
        self.count_vote(); // its own
    }

    /// A vote for the current candidacy has arrived.
    pub(crate) fn count_vote(&mut self) {
        self.votes += 1;
        if self.role == Role::Candidate && self.votes > self.next_index.len() / 2 {
            self.become_leader();
        }
    }

    fn become_leader(&mut self) {
        self.role = Role::Leader;
        self.next_index.fill(self.log.last_index() + 1);
        self.match_index.fill(0);
        self.send_heartbeat_now();
    }

    /// Whether this server leads `term`, and `term` is still the current one. Check this before you
    /// use a reply: the request may have been sent long ago.
    pub(crate) fn leads(&self, term: u64) -> bool {
        self.role == Role::Leader && self.current_term == term
    }
}
