//! The state of a server, as Figure 2 lists it. Rules L1, L2, E3, E12.

use labapi::Persister;
use labrt::rand;
use labrt::sync::Arc;
use labrt::time::{Duration, Instant};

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
    pub(crate) cluster_size: usize,
    /// Saves the state that must survive a crash.
    pub(crate) persister: Arc<Persister>,
    /// Set by `kill`. Every thread ends when it sees it (S5).
    pub(crate) killed: bool,
    pub(crate) current_term: u64,
    pub(crate) voted_for: Option<usize>,
    pub(crate) role: Role,
    /// The servers that have voted for this candidate in the current term.
    pub(crate) votes: usize,
    pub(crate) election_deadline: Instant,
    pub(crate) next_heartbeat: Instant,
}

impl RaftState {
    /// The state of a new server.
    pub(crate) fn new(me: usize, cluster_size: usize, persister: Arc<Persister>) -> Self {
        Self {
            me,
            cluster_size,
            persister,
            killed: false,
            current_term: 0,
            voted_for: None,
            role: Role::Follower,
            votes: 0,
            election_deadline: draw_election_deadline(),
            next_heartbeat: Instant::now(),
        }
    }

    pub(crate) fn leads(&self) -> bool {
        self.role == Role::Leader && !self.killed
    }

    pub(crate) fn majority(&self) -> usize {
        self.cluster_size / 2 + 1
    }

    /// The numbers of all other servers.
    pub(crate) fn others(&self) -> Vec<usize> {
        (0..self.cluster_size).filter(|&peer| peer != self.me).collect()
    }

    pub(crate) fn restart_election_timer(&mut self) {
        self.election_deadline = draw_election_deadline();
    }

    /// Every request and every reply passes here first (E3).
    pub(crate) fn observe_term(&mut self, term: u64) {
        if term <= self.current_term {
            return;
        }
        if self.role == Role::Leader {
            self.restart_election_timer(); // It did not run while this server led (E1).
        }
        self.current_term = term;
        self.voted_for = None;
        self.role = Role::Follower;
    }

    /// Follows the sender of a request, unless its term is over (E1, E10, E11).
    pub(crate) fn accept_leader(&mut self, term: u64) -> bool {
        self.observe_term(term);
        if term < self.current_term {
            return false;
        }
        self.role = Role::Follower;
        self.restart_election_timer();
        true
    }

    pub(crate) fn become_leader(&mut self) {
        self.role = Role::Leader;
        self.next_heartbeat = Instant::now();
    }
}

fn draw_election_deadline() -> Instant {
    Instant::now() + Duration::from_millis(rand::random_range(400_u64..800))
}
