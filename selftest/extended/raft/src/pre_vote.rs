//! The pre-vote: a server asks whether it could win, before it raises its term (part 5A).
//!
//! A server that is cut off gets no answers, and one that has only lost its link to the leader gets
//! refusals. So neither reaches a term that would depose the leader. Thesis §9.6, §4.2.3. Rules Q1, Q2, Q3.

use labrt::sync::Arc;
use labrt::thread;

use crate::log::EntryId;
use crate::rpc::{PreVoteArgs, RequestVoteReply, received};
use crate::server::{Server, StateGuard};
use crate::state::{RaftState, Role};
use crate::timing;

impl Server {
    /// Begins a pre-vote, releases the lock, and asks each peer in a thread of its own. Rules Q1, S3.
    pub(crate) fn start_pre_vote(self: &Arc<Self>, mut state: StateGuard<'_>) {
        state.become_pre_candidate();
        state.reset_election_deadline();
        let args = state.pre_vote_args();
        let round = state.pre_vote_round;
        let peers = state.peers();
        self.count_pre_votes(state); // A single server is a majority.
        for peer in peers {
            let server = Arc::clone(self);
            let args = args.clone();
            thread::spawn(move || server.send_pre_vote(peer, &args, round));
        }
    }

    fn send_pre_vote(self: &Arc<Self>, peer: usize, args: &PreVoteArgs, round: u64) {
        if let Some(reply) = received(self.peers[peer].pre_vote(args)) {
            self.on_pre_vote_reply(peer, round, &reply);
        }
    }

    /// Counts a yes if it belongs to the present pre-vote, even from an earlier term. Rules Q1, Q3, L5.
    fn on_pre_vote_reply(self: &Arc<Self>, peer: usize, round: u64, reply: &RequestVoteReply) {
        let mut state = self.lock();
        state.observe_term(reply.term); // Q3: otherwise we would ask for a past term forever
        if state.role() != Role::PreCandidate || state.pre_vote_round != round {
            return; // L5: that pre-vote is over, and we may have a leader again
        }
        if reply.vote_granted {
            state.votes.insert(peer);
            self.count_pre_votes(state);
        }
    }

    /// Starts an election if a majority has said yes (Q1). Releases the lock in any case.
    fn count_pre_votes(self: &Arc<Self>, state: StateGuard<'_>) {
        if !state.killed && state.has_won() {
            self.campaign(state);
        }
    }

    /// Handles PreVote. A yes promises nothing, so the term, the vote and the timer stay as they are.
    /// Rules Q1, Q2, Q3, E6.
    pub(crate) fn handle_pre_vote(&self, args: PreVoteArgs) -> RequestVoteReply {
        let state = self.lock();
        let last = EntryId { index: args.last_log_index, term: args.last_log_term };
        let vote_granted =
            !state.has_leader() && state.current_term < args.term && state.is_up_to_date(last);
        RequestVoteReply { term: state.current_term, vote_granted }
    }
}

impl RaftState {
    /// Whether this server leads, or has heard its leader a moment ago. Then nobody needs an election (Q2).
    pub(crate) fn has_leader(&self) -> bool {
        self.role() == Role::Leader
            || self.leader_heard.is_some_and(|heard| heard.elapsed() < timing::LOYALTY)
    }

    fn pre_vote_args(&self) -> PreVoteArgs {
        let EntryId { index: last_log_index, term: last_log_term } = self.log.last();
        PreVoteArgs { term: self.current_term + 1, last_log_index, last_log_term }
    }
}
