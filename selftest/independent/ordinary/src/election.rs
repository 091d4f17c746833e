//! Both sides of RequestVote.

use labrt::sync::{Arc, Mutex};
use labrt::thread;

use crate::raft::Server;
use crate::rpc::{RequestVoteArgs, RequestVoteReply};
use crate::state::{RaftState, Role};

impl Server {
    pub(crate) fn start_election(self: &Arc<Self>, state: &mut RaftState) {
        state.role = Role::Candidate;
        state.current_term += 1;
        state.voted_for = Some(self.me);
        state.persist();
        state.reset_election_timer();
        if self.is_majority(1) {
            self.become_leader(state);
        }
        let args = RequestVoteArgs {
            term: state.current_term,
            candidate_id: self.me,
            last_log_index: state.last_index(),
            last_log_term: state.term_at(state.last_index()),
        };
        let votes = Arc::new(Mutex::new(1));
        for peer in self.others() {
            let server = Arc::clone(self);
            let args = args.clone();
            let votes = Arc::clone(&votes);
            thread::spawn(move || server.ask_for_vote(peer, &args, &votes));
        }
    }

    fn ask_for_vote(self: &Arc<Self>, peer: usize, args: &RequestVoteArgs, votes: &Mutex<usize>) {
        let Ok(reply) = self.peers[peer].request_vote(args) else { return };
        let mut state = self.state.lock();
        state.see_term(reply.term);
        if state.role != Role::Candidate || state.current_term != args.term || !reply.vote_granted {
            return;
        }
        let mut votes = votes.lock();
        *votes += 1;
        if self.is_majority(*votes) {
            self.become_leader(&mut state);
        }
    }

    fn become_leader(self: &Arc<Self>, state: &mut RaftState) {
        state.role = Role::Leader;
        state.next_index = vec![state.last_index() + 1; self.peers.len()];
        state.match_index = vec![0; self.peers.len()];
        self.send_to_all(state);
    }

    pub(crate) fn answer_vote(&self, args: &RequestVoteArgs) -> RequestVoteReply {
        let mut state = self.state.lock();
        state.see_term(args.term);
        let own_last = (state.term_at(state.last_index()), state.last_index());
        let vote_granted = args.term == state.current_term
            && state.voted_for.is_none_or(|candidate| candidate == args.candidate_id)
            && own_last <= (args.last_log_term, args.last_log_index);
        if vote_granted {
            state.voted_for = Some(args.candidate_id);
            state.persist();
            state.reset_election_timer();
        }
        RequestVoteReply { term: state.current_term, vote_granted }
    }
}
