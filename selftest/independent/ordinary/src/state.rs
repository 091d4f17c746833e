//! The state of Figure 2, and its saved form.

use labapi::Persister;
use labgob::{Decoder, Encoder};
use labrt::sync::Arc;
use labrt::time::{Duration, Instant};

use crate::rpc::Entry;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Role {
    Follower,
    Candidate,
    Leader,
}

#[derive(Debug)]
pub(crate) struct RaftState {
    persister: Arc<Persister>,
    pub(crate) current_term: u64,
    pub(crate) voted_for: Option<usize>,
    /// The first entry stands for the snapshot, and has the index `base`.
    pub(crate) log: Vec<Entry>,
    pub(crate) base: u64,
    pub(crate) snapshot: Vec<u8>,
    pub(crate) role: Role,
    pub(crate) commit_index: u64,
    pub(crate) last_applied: u64,
    pub(crate) next_index: Vec<u64>,
    pub(crate) match_index: Vec<u64>,
    pub(crate) election_due: Instant,
    pub(crate) heartbeat_due: Instant,
    pub(crate) killed: bool,
}

impl RaftState {
    pub(crate) fn restore(persister: Arc<Persister>) -> Self {
        let saved = persister.raft_state();
        let (current_term, voted_for, base, log) = if saved.is_empty() {
            (0, None, 0, vec![Entry { term: 0, command: Vec::new() }])
        } else {
            Decoder::new(&saved).decode().expect("`persist` wrote this")
        };
        let mut state = Self {
            snapshot: persister.snapshot(),
            persister,
            current_term,
            voted_for,
            log,
            base,
            role: Role::Follower,
            commit_index: base,
            last_applied: 0,
            next_index: Vec::new(),
            match_index: Vec::new(),
            election_due: Instant::now(),
            heartbeat_due: Instant::now(),
            killed: false,
        };
        state.reset_election_timer();
        state
    }

    pub(crate) fn persist(&self) {
        let mut encoder = Encoder::new();
        let saved = (self.current_term, self.voted_for, self.base, &self.log);
        encoder.encode(&saved).expect("the state has only plain types");
        self.persister.save(&encoder.finish(), &self.snapshot);
    }

    pub(crate) fn reset_election_timer(&mut self) {
        let timeout = Duration::from_millis(labrt::rand::random_range(300..600));
        self.election_due = Instant::now() + timeout;
    }

    /// Becomes a follower if `term` is new.
    pub(crate) fn see_term(&mut self, term: u64) {
        if term <= self.current_term {
            return;
        }
        if self.role == Role::Leader {
            self.reset_election_timer();
        }
        self.current_term = term;
        self.voted_for = None;
        self.role = Role::Follower;
        self.persist();
    }

    pub(crate) fn leads_in(&self, term: u64) -> bool {
        self.role == Role::Leader && self.current_term == term
    }

    /// The place of `index` in `log`.
    pub(crate) fn place(&self, index: u64) -> usize {
        (index - self.base) as usize
    }

    pub(crate) fn last_index(&self) -> u64 {
        self.base + self.log.len() as u64 - 1
    }

    pub(crate) fn term_at(&self, index: u64) -> u64 {
        self.log[self.place(index)].term
    }

    /// Replaces the log up to `index` by a snapshot. The rest stays if it fits the snapshot.
    pub(crate) fn compact(&mut self, index: u64, term: u64, snapshot: Vec<u8>) {
        let mut log = vec![Entry { term, command: Vec::new() }];
        if index <= self.last_index() && self.term_at(index) == term {
            log.extend_from_slice(&self.log[self.place(index) + 1..]);
        }
        self.log = log;
        self.base = index;
        self.snapshot = snapshot;
        self.persist();
    }
}
