//! Elections: the ticker that starts them, and both sides of RequestVote (parts 2A, 5A, 5B, 5C).
//!
//! Paper §5.1, §5.2, §5.4.1. Rules E1 to E8, E10, S1, S3, L4, L5, Q1, Q2, Q4, T1, F1, J6, J7.

use labrt::sync::Arc;
use labrt::thread;
use labrt::time::Instant;

use crate::log::EntryId;
use crate::rpc::{RequestVoteArgs, RequestVoteReply, received};
use crate::server::{Server, StateGuard};
use crate::state::{RaftState, Role};
use crate::timing;

impl Server {
    /// The ticker: starts a pre-vote each time the deadline passes. A leader checks its quorum instead.
    /// Paper §5.2. Rules S1, E2, Q1, Q4.
    pub(crate) fn run_ticker(self: Arc<Self>) {
        let mut state = self.lock();
        while !state.killed {
            // This thread is not notified when the deadline moves. Usually the new deadline is
            // later. If it is earlier, the thread wakes late, but within the longest timeout.
            let deadline = state.election_deadline;
            if state.is_successor() {
                self.campaign(state); // T1: no pre-vote, and no heartbeat can delay it
                state = self.lock();
            } else if Instant::now() < deadline {
                state.wait_until(&self.ticker, deadline);
            } else if state.role() == Role::Leader {
                state.check_quorum();
                state.reset_election_deadline();
            } else if !state.may_campaign() {
                state.reset_election_deadline(); // J7: a non-voter waits for a leader
            } else {
                self.start_pre_vote(state); // Q1: also after an election without a winner
                state = self.lock();
            }
        }
    }

    /// Begins an election, and releases the lock. Then it asks each peer for its vote, in a thread of its
    /// own (S3). All peers get the same arguments (L5).
    pub(crate) fn campaign(self: &Arc<Self>, mut state: StateGuard<'_>) {
        let args = state.start_election();
        let peers = state.peers();
        self.count_votes(&mut state);
        drop(state); // L4
        for peer in peers {
            let server = Arc::clone(self);
            let args = args.clone();
            thread::spawn(move || server.send_request_vote(peer, &args));
        }
    }

    fn send_request_vote(&self, peer: usize, args: &RequestVoteArgs) {
        if let Some(reply) = received(self.peers[peer].request_vote(args)) {
            self.on_request_vote_reply(peer, args, &reply);
        }
    }

    /// Counts a vote if it belongs to the present election. Paper §5.2. Rules E3, E7, L5, R1.
    fn on_request_vote_reply(&self, peer: usize, args: &RequestVoteArgs, reply: &RequestVoteReply) {
        let mut state = self.lock();
        state.observe_term(reply.term);
        if state.role() != Role::Candidate || state.current_term != args.term {
            return; // L5, R1: that election is over
        }
        if reply.vote_granted {
            state.votes.insert(peer);
            self.count_votes(&mut state);
        }
    }

    /// With the votes of a majority, the candidate becomes leader and sends a no-op entry at once
    /// (E7, F1).
    fn count_votes(&self, state: &mut RaftState) {
        if state.has_won() {
            state.become_leader();
            self.propose(state, Vec::new());
        }
    }

    /// Handles RequestVote: votes for the first candidate of the term whose log is up to date.
    /// Neither the candidate nor this server has to be a voter in our log, which may be old (J6).
    /// Figure 2; paper §5.2, §5.4.1. Rules E1, E3, E5, E6, E10, P1, Q2.
    pub(crate) fn handle_request_vote(&self, args: RequestVoteArgs) -> RequestVoteReply {
        let mut state = self.lock();
        if state.has_leader() && !args.is_transfer {
            return RequestVoteReply { term: state.current_term, vote_granted: false }; // Q2, T1
        }
        state.observe_term(args.term);
        let refusal = RequestVoteReply { term: state.current_term, vote_granted: false };

        if args.term < state.current_term {
            return refusal; // E10
        }
        if state.voted_for.is_some_and(|other| other != args.candidate_id) {
            return refusal; // E5
        }
        if !state.is_up_to_date(EntryId { index: args.last_log_index, term: args.last_log_term }) {
            return refusal; // E6
        }

        state.voted_for = Some(args.candidate_id);
        state.persist(); // P1: before the reply leaves
        state.reset_election_deadline(); // E1: only after a granted vote
        RequestVoteReply { term: state.current_term, vote_granted: true }
    }
}

impl RaftState {
    /// Begins an election: a new term, our own vote, a new timeout. Returns the request for the
    /// peers. Paper §5.2. Rules E1, E2, E8.
    fn start_election(&mut self) -> RequestVoteArgs {
        let is_transfer = self.is_successor();
        self.become_candidate();
        self.reset_election_deadline(); // E1: an election started
        let EntryId { index: last_log_index, term: last_log_term } = self.log.last();
        RequestVoteArgs {
            term: self.current_term,
            candidate_id: self.me,
            last_log_index,
            last_log_term,
            is_transfer,
        }
    }

    /// Restarts the election timer with a new random timeout (E4). Called only on the three
    /// occasions of E1 (a message from the current leader, a granted vote, a new election or
    /// pre-vote), and by a leader, whose timer only says when it checks its quorum, or by a non-voter.
    pub(crate) fn reset_election_deadline(&mut self) {
        self.election_deadline = Instant::now() + timing::election_timeout();
    }

    /// Whether a log that ends with `last` is at least as up to date as ours. The later last term
    /// wins. If the terms are equal, the longer log wins. Paper §5.4.1. Rule E6.
    pub(crate) fn is_up_to_date(&self, last: EntryId) -> bool {
        let ours = self.log.last();
        if last.term == ours.term { ours.index <= last.index } else { ours.term < last.term }
    }
}
