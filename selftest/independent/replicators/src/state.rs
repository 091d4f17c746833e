//! The state of a server, as Figure 2 lists it, and the changes that several files need.

use labapi::Persister;
use labrt::rand;
use labrt::sync::{Arc, Condvar};
use labrt::time::{Duration, Instant};
use serde::{Deserialize, Serialize};

use crate::log::Log;
use crate::replicator::Progress;

/// The range of election timeouts (E4). The shortest is about four heartbeat intervals.
const ELECTION_TIMEOUT_MILLIS: std::ops::Range<u64> = 500..1000;

/// The state that the threads of a server share. Use it only under its lock.
#[derive(Debug)]
pub(crate) struct RaftState {
    /// The number of this server, from 0.
    pub(crate) me: usize,
    /// The number of servers, including this one.
    pub(crate) servers: usize,
    /// Set by `kill`. Every thread ends when it sees this (S5).
    pub(crate) killed: bool,
    pub(crate) role: Role,
    /// When this server starts an election, if no leader's message comes before. Not used while it
    /// leads.
    pub(crate) election_at: Instant,
    /// After a change, call `save` before you release the lock (P1).
    pub(crate) durable: SavedState,
    /// The snapshot, which covers the entries up to the log's base.
    pub(crate) snapshot: Vec<u8>,
    /// Never below the log's base.
    pub(crate) commit_index: u64,
    /// The last index that the applier has taken, as an entry or in a snapshot.
    pub(crate) last_applied: u64,
    pub(crate) wakers: Arc<Wakers>,
    persister: Arc<Persister>,
}

/// The state that survives a crash, except for the snapshot: Figure 2, "Persistent state on all
/// servers".
#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct SavedState {
    pub(crate) current_term: u64,
    pub(crate) voted_for: Option<usize>,
    pub(crate) log: Log,
}

/// The role of a server in its current term.
#[derive(Debug)]
pub(crate) enum Role {
    Follower,
    Candidate {
        votes: usize,
    },
    /// With the progress of each server, by number. The leader's own element is not used.
    Leader {
        progress: Vec<Progress>,
    },
}

/// The conditions on which threads wait.
#[derive(Debug, Default)]
pub(crate) struct Wakers {
    /// There may be something to deliver.
    pub(crate) applier: Condvar,
    /// There may be something to send.
    pub(crate) replicators: Condvar,
}

impl RaftState {
    /// A follower that continues from the saved state, if there is one (P2).
    pub(crate) fn restore(me: usize, servers: usize, persister: Arc<Persister>) -> Self {
        let saved = persister.raft_state();
        let durable = if saved.is_empty() {
            SavedState::default()
        } else {
            labgob::from_bytes(&saved).expect("P3: the saved state can be read")
        };
        let mut state = Self {
            me,
            servers,
            killed: false,
            role: Role::Follower,
            election_at: Instant::now(),
            snapshot: persister.snapshot(),
            commit_index: durable.log.base_index(),
            last_applied: 0, // The applier begins with the snapshot, if there is one (N3).
            durable,
            wakers: Arc::default(),
            persister,
        };
        state.restart_election_timer();
        state
    }

    /// State and snapshot are always saved together (N2).
    pub(crate) fn save(&self) {
        let durable = labgob::to_bytes(&self.durable).expect("the state can be encoded");
        self.persister.save(&durable, &self.snapshot);
    }

    pub(crate) fn is_majority(&self, servers: usize) -> bool {
        servers > self.servers / 2
    }

    pub(crate) fn restart_election_timer(&mut self) {
        let timeout = Duration::from_millis(rand::random_range(ELECTION_TIMEOUT_MILLIS));
        self.election_at = Instant::now() + timeout;
    }

    /// Call this first with the term of each request and reply (E3).
    pub(crate) fn observe_term(&mut self, term: u64) {
        if term > self.durable.current_term {
            self.durable.current_term = term;
            self.durable.voted_for = None;
            self.save();
            self.become_follower();
        }
    }

    pub(crate) fn become_follower(&mut self) {
        if let Role::Leader { .. } = self.role {
            // A leader does not wait for another leader, so its timeout begins now.
            self.restart_election_timer();
        }
        self.role = Role::Follower;
    }

    /// The only function that changes the commit index. The index never falls (A7), and the applier
    /// is notified (C4).
    pub(crate) fn commit_up_to(&mut self, index: u64) {
        if index > self.commit_index {
            assert!(index <= self.durable.log.last_index(), "A5: the entry is missing");
            self.commit_index = index;
            self.wakers.applier.notify_one();
        }
    }
}
