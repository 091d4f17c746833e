//! The state of Figure 2, on which all decisions of a server depend. Everything here runs under the
//! lock, and nothing here waits or sends.

use labrt::rand::random_range;
use labrt::time::{Duration, Instant};

use crate::leader::Leader;
use crate::stable::{Change, Stable};
use crate::writer::Queue;

/// As long as several heartbeats, and so different that usually only one server starts an election
/// (E4).
const ELECTION_TIMEOUT_MILLIS: std::ops::Range<u64> = 400..1000;

#[derive(Debug)]
pub(crate) struct State {
    pub(crate) me: usize,
    pub(crate) server_count: usize,
    /// The decided state that survives a crash. The disk follows later. Only `change` changes it.
    pub(crate) stable: Stable,
    pub(crate) queue: Queue,
    pub(crate) role: Role,
    /// When this server starts an election, unless it leads.
    pub(crate) election_at: Instant,
    pub(crate) commit_index: u64,
    pub(crate) last_applied: u64,
    /// Every thread ends when it sees this (S5).
    pub(crate) killed: bool,
}

#[derive(Debug)]
pub(crate) enum Role {
    Follower,
    Candidate { votes: usize },
    Leader(Leader),
}

impl State {
    pub(crate) fn new(me: usize, server_count: usize, stable: Stable) -> Self {
        Self {
            me,
            server_count,
            queue: Queue::default(),
            role: Role::Follower,
            election_at: next_election(),
            // Snapshots cover only committed entries. The applier then begins with the snapshot
            // (N3).
            commit_index: stable.log.base_index(),
            last_applied: 0,
            killed: false,
            stable,
        }
    }

    /// Decides a change of the state that survives a crash, and passes it to the writer. Everything
    /// that depends on the change must enter the queue after it (P1).
    pub(crate) fn change(&mut self, change: Change) {
        self.stable.apply(change.clone());
        self.queue.changes.push(change);
    }

    /// Called first with the term of every message (E3).
    pub(crate) fn observe_term(&mut self, term: u64) {
        if term > self.stable.term {
            self.change(Change::Vote { term, voted_for: None });
            self.become_follower();
        }
    }

    pub(crate) fn become_follower(&mut self) {
        if self.is_leader() {
            // A leader's deadline is from before its election, so it needs a new one (E1).
            self.restart_election_timer();
        }
        self.role = Role::Follower;
    }

    pub(crate) fn is_leader(&self) -> bool {
        matches!(self.role, Role::Leader(_))
    }

    pub(crate) fn restart_election_timer(&mut self) {
        self.election_at = next_election();
    }

    /// More than half of all servers, reachable or not (E7, C2).
    pub(crate) fn majority(&self) -> usize {
        self.server_count / 2 + 1
    }

    /// The commit index never goes back (A7).
    pub(crate) fn commit_up_to(&mut self, index: u64) {
        assert!(index <= self.stable.log.last_index(), "A5: {index} is beyond the log");
        self.commit_index = self.commit_index.max(index);
    }

    /// Ends this server. Replies that still wait for a save are dropped, and the handlers refuse
    /// instead.
    pub(crate) fn kill(&mut self) {
        self.killed = true;
        self.role = Role::Follower;
        self.queue = Queue::default();
    }

    pub(crate) fn has_to_save(&self) -> bool {
        self.killed || !self.queue.is_empty()
    }

    pub(crate) fn has_to_apply(&self) -> bool {
        self.killed || self.last_applied < self.commit_index
    }

    pub(crate) fn has_to_send(&self) -> bool {
        let has_news = |leader: &Leader| leader.has_news(self.stable.log.last_index());
        self.killed || matches!(&self.role, Role::Leader(leader) if has_news(leader))
    }
}

fn next_election() -> Instant {
    Instant::now() + Duration::from_millis(random_range(ELECTION_TIMEOUT_MILLIS))
}
