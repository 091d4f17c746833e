//! Both sides of PreVote (part 5A). Thesis §9.6. Rules Q1, Q2, Q3.

use labrt::sync::Arc;
use labrt::thread;

use crate::rpc::{RequestVoteArgs, RequestVoteReply, received};
use crate::server::Server;
use crate::state::RaftState;

impl Server {
    /// Asks the peers whether they would vote for this server in the next term.
    pub(crate) fn start_pre_vote(self: &Arc<Self>, state: &mut RaftState) {
        state.restart_election_timer();
        state.pre_vote_round += 1;
        state.pre_votes = Some(0);
        let round = state.pre_vote_round;
        for peer in state.others() {
            let server = Arc::clone(self);
            let args = state.next_vote_request();
            thread::spawn(move || server.ask_for_pre_vote(peer, round, &args));
        }
        self.count_pre_vote(state); // Its own.
    }

    fn ask_for_pre_vote(self: &Arc<Self>, peer: usize, round: u64, args: &RequestVoteArgs) {
        let Some(reply) = received(self.peers[peer].pre_vote(args)) else { return };
        let mut state = self.state.lock();
        if state.killed {
            return;
        }
        state.observe_term(reply.term);
        if reply.vote_granted && state.pre_vote_round == round {
            self.count_pre_vote(&mut state);
        }
    }

    fn count_pre_vote(self: &Arc<Self>, state: &mut RaftState) {
        let Some(count) = &mut state.pre_votes else { return };
        *count += 1;
        if *count >= state.majority() {
            self.start_election(state);
        }
    }

    /// The voter's side. It changes nothing (Q1).
    pub(crate) fn handle_pre_vote(&self, args: RequestVoteArgs) -> RequestVoteReply {
        let state = self.state.lock();
        let vote_granted =
            !state.has_leader() && args.term > state.current_term && state.is_up_to_date(&args);
        RequestVoteReply { term: state.current_term, vote_granted }
    }
}
