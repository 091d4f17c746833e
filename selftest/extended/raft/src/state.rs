//! The state of a server as Figure 2 lists it, with the additions of lab 5, and the transitions
//! between roles. Rules E3, E8, E12, L2, Q1.

use std::collections::BTreeSet;
use std::convert::Infallible;

use labapi::Persister;
use labrt::channel::Sender;
use labrt::sync::Arc;
use labrt::time::Instant;

use crate::configuration::Configuration;
use crate::log::{EntryId, Log};
use crate::membership::TargetConfig;
use crate::persist::EncodedState;
use crate::progress::Progress;
use crate::read_index::Reads;
use crate::timing;
use crate::transfer::Transfer;

/// The role of a server. Paper §5.1, Figure 4.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Role {
    /// Answers requests, and waits for messages from a leader.
    Follower,
    /// Has lost its leader, and asks whether it could win an election (Q1).
    PreCandidate,
    /// Collects votes to become leader.
    Candidate,
    /// Sends its log to the others.
    Leader,
}

/// Everything that the threads of a server share (L1). Always under the lock of
/// [`Server`](crate::server::Server).
///
/// `invariants.rs` has the conditions that the fields fulfil whenever the lock is free.
#[derive(Debug)]
pub(crate) struct RaftState {
    /// The number of this server, from 0.
    pub(crate) me: usize,
    /// How many servers the cluster has, with this one and the non-voters.
    pub(crate) server_count: usize,

    // Persistent on all servers. After a change, call `persist` before you release the lock (P1).
    /// The latest term that this server has seen. Never falls.
    pub(crate) current_term: u64,
    /// The server that got this server's vote in the current term (E5, E8).
    pub(crate) voted_for: Option<usize>,
    /// The log. The first index is 1.
    pub(crate) log: Log,
    /// The snapshot that replaces the log up to its base. Empty if the base is 0. Figure 13.
    pub(crate) snapshot: Vec<u8>,

    // Volatile on all servers.
    /// Entries up to and including this one are committed. Never falls (A7). After a change, wake
    /// the applier before you release the lock (C4).
    pub(crate) commit_index: u64,
    /// Entries up to and including this one were applied. Only the applier changes it.
    pub(crate) last_applied: u64,
    /// Only the `become_...` methods change it.
    role: Role,
    /// When this server starts the next election, unless it is reset before (E1, E2).
    pub(crate) election_deadline: Instant,
    /// Set once, by `kill`. Every thread ends when it sees it (S5).
    pub(crate) killed: bool,

    // Volatile on followers.
    /// When the last request of this term's leader arrived (Q2).
    pub(crate) leader_heard: Option<Instant>,
    /// The term whose leader has chosen this server as its successor (T1).
    pub(crate) chosen_in: Option<u64>,

    // Volatile on pre-candidates and candidates.
    /// The servers that said yes in this pre-vote or election, this one included.
    pub(crate) votes: BTreeSet<usize>,
    /// The number of its latest pre-vote. The term cannot tell two of them apart (Q1, L5).
    pub(crate) pre_vote_round: u64,

    // Volatile on leaders: one element for each server, reset by every election (E12).
    /// Index of the next entry to send: a guess (C5), moved forward as soon as an entry is sent.
    pub(crate) next_index: Vec<u64>,
    /// Index of the highest entry known to be replicated: a measurement (C5). The leader's own
    /// slot holds its last index.
    pub(crate) match_index: Vec<u64>,
    /// Whether to send more at once, or to wait for an answer first.
    pub(crate) progress: Vec<Progress>,
    /// When the last reply of this term arrived (Q4).
    pub(crate) last_reply: Vec<Instant>,

    /// The last transfer of this leadership (T1).
    pub(crate) transfer: Option<Transfer>,
    /// The reads of this leadership (F2).
    pub(crate) reads: Reads,
    /// The latest target configuration of this leadership (J1).
    pub(crate) target: Option<TargetConfig>,

    /// Each call of `wait_while_leader` holds the other end of one of these channels. It returns
    /// when this end is dropped (K2).
    pub(crate) leadership: Vec<Sender<Infallible>>,

    /// Saves the persistent part.
    pub(crate) persister: Arc<Persister>,
    /// The encoded form of the persistent part.
    pub(crate) encoded: EncodedState,
    /// The persistent part at the last save. For `invariants.rs` (P1).
    pub(crate) saved: Persistent,
    /// The commit index that the applier was last woken for. For `invariants.rs` (C4).
    pub(crate) announced_commit: u64,
}

/// A summary of the persistent state. It changes whenever the term, the vote or the log changes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Persistent {
    current_term: u64,
    voted_for: Option<usize>,
    base: EntryId,
    last: EntryId,
}

impl RaftState {
    /// The state of a server that has seen nothing yet: a follower of term 0 (P2).
    pub(crate) fn new(
        me: usize,
        server_count: usize,
        initial: BTreeSet<usize>,
        persister: Arc<Persister>,
    ) -> Self {
        Self {
            me,
            server_count,
            current_term: 0,
            voted_for: None,
            log: Log::new(EntryId::default(), Configuration::new(initial)),
            snapshot: Vec::new(),
            commit_index: 0,
            last_applied: 0,
            role: Role::Follower,
            election_deadline: Instant::now() + timing::election_timeout(),
            killed: false,
            leader_heard: None,
            chosen_in: None,
            votes: BTreeSet::new(),
            pre_vote_round: 0,
            next_index: Vec::new(),
            match_index: Vec::new(),
            progress: Vec::new(),
            last_reply: Vec::new(),
            transfer: None,
            reads: Reads::default(),
            target: None,
            leadership: Vec::new(),
            persister,
            encoded: EncodedState::default(),
            saved: Persistent::default(),
            announced_commit: 0,
        }
    }

    /// The present role.
    pub(crate) fn role(&self) -> Role {
        self.role
    }

    /// The servers to which this one sends requests: the other voters, and a leader's learners (J5).
    pub(crate) fn peers(&self) -> impl Iterator<Item = usize> + use<> {
        let voters = self.log.voters();
        let is_in_target = |peer| self.target.as_ref().is_some_and(|it| it.servers.contains(&peer));
        let mut peers = Vec::from_iter(0..self.server_count);
        peers.retain(|&peer| peer != self.me && (voters.contains(peer) || is_in_target(peer)));
        peers.into_iter()
    }

    /// Whether a quorum of the present voters agrees (J3).
    pub(crate) fn has_quorum(&self, agrees: impl Fn(usize) -> bool) -> bool {
        self.log.voters().has_quorum(agrees)
    }

    /// Whether a quorum has said yes in this pre-vote or election (E7).
    pub(crate) fn has_won(&self) -> bool {
        self.has_quorum(|voter| self.votes.contains(&voter))
    }

    /// A summary of the persistent part.
    pub(crate) fn persistent(&self) -> Persistent {
        Persistent {
            current_term: self.current_term,
            voted_for: self.voted_for,
            base: self.log.base(),
            last: self.log.last(),
        }
    }

    /// Adopts the term of a message if it is higher than ours, and then follows. Handlers call
    /// this first, for requests and replies, so that they handle the message in the right term. Q1 and
    /// Q2 are the only exceptions. Paper §5.1; Figure 2, "Rules for Servers". Rule E3.
    pub(crate) fn observe_term(&mut self, term: u64) {
        if self.current_term < term {
            self.become_follower(term);
        }
    }

    /// Becomes a follower in `term`, with a free vote if the term is new. Paper §5.1, §5.2. Rules
    /// E3, E11, L2.
    pub(crate) fn become_follower(&mut self, term: u64) {
        assert!(self.current_term <= term, "L3: term falls from {} to {term}", self.current_term);
        if self.role == Role::Leader {
            self.reset_election_deadline(); // a leader has no deadline, so the wait begins here
            self.leadership.clear(); // K2: `wait_while_leader` returns
            self.transfer = None; // T2
            self.reads = Reads::default(); // F2: the waiting ones return
            self.target = None; // J1: the next leader may get a newer one
        }
        self.role = Role::Follower;
        if self.current_term < term {
            self.current_term = term;
            self.voted_for = None; // E3: the vote belonged to the old term
            self.leader_heard = None; // Q2: that leader led the old term
            self.persist(); // P1
        }
    }

    /// Begins a pre-vote. Term and vote stay, so there is nothing to save. Thesis §9.6. Rule Q1.
    pub(crate) fn become_pre_candidate(&mut self) {
        assert_ne!(self.role, Role::Leader, "E2: a leader does not start an election");
        self.role = Role::PreCandidate;
        self.pre_vote_round += 1;
        self.votes = BTreeSet::from([self.me]);
    }

    /// Becomes a candidate in a new term, and votes for itself. Paper §5.2. Rules E2, E8, L2.
    pub(crate) fn become_candidate(&mut self) {
        assert_ne!(self.role, Role::Leader, "E2: a leader does not start an election");
        self.role = Role::Candidate;
        self.current_term += 1;
        self.leader_heard = None; // Q2: the new term has no leader yet
        self.voted_for = Some(self.me);
        self.votes = BTreeSet::from([self.me]);
        self.persist(); // P1
    }

    /// Becomes the leader of the current term. It knows nothing about the other logs yet. Paper
    /// §5.2, §5.3. Rules E7, E12.
    pub(crate) fn become_leader(&mut self) {
        assert_eq!(self.role, Role::Candidate, "L5: only a candidate wins an election");
        assert!(self.has_won(), "E7: votes of {:?} only", self.votes);
        self.role = Role::Leader;
        // E12: every time, because the logs may have changed since our last leadership
        self.next_index = vec![self.log.last_index() + 1; self.server_count];
        self.match_index = vec![0; self.server_count];
        self.match_index[self.me] = self.log.last_index();
        self.progress = vec![Progress::new(Instant::now()); self.server_count];
        self.last_reply = vec![Instant::now(); self.server_count]; // Q4: the wait begins here
    }
}
