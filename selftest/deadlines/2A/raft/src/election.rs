//! Elections (part 2A): the ticker, and both sides of RequestVote. Figure 2; paper §5.2, §5.4.1.
//! Rules E of the student guide.

use labrt::sync::Arc;
use labrt::thread;
use labrt::time::{Duration, Instant};

use crate::rpc::{RequestVoteArgs, RequestVoteReply, received};
use crate::server::Server;
use crate::state::{RaftState, Role};

const TICK: Duration = Duration::from_millis(10);

impl Server {
    /// Starts an election whenever the election timeout has passed (S1, E2).
    pub(crate) fn run_ticker(self: &Arc<Self>) {
        loop {
            thread::sleep(TICK);
            let mut state = self.state.lock();
            if state.killed {
                return;
            }
            if state.role == Role::Leader || Instant::now() < state.election_deadline {
                continue;
            }
            let args = self.start_election(&mut state);
            let others = state.others();
            drop(state);
            for peer in others {
                let server = Arc::clone(self);
                let args = args.clone();
                thread::spawn(move || server.ask_for_vote(peer, &args));
            }
        }
    }

    fn start_election(&self, state: &mut RaftState) -> RequestVoteArgs {
        state.current_term += 1;
        state.voted_for = Some(state.me);
        state.role = Role::Candidate;
        state.restart_election_timer();
        state.votes = 0;
        self.count_vote(state); // Its own vote is enough for a single server.
        RequestVoteArgs {
            term: state.current_term,
            candidate_id: state.me,
            last_log_index: 0,
            last_log_term: 0,
        }
    }

    fn ask_for_vote(&self, peer: usize, args: &RequestVoteArgs) {
        let Some(reply) = received(self.peers[peer].request_vote(args)) else { return };
        let mut state = self.state.lock();
        if state.killed {
            return;
        }
        state.observe_term(reply.term);
        if state.role == Role::Candidate && state.current_term == args.term && reply.vote_granted {
            self.count_vote(&mut state);
        }
    }

    fn count_vote(&self, state: &mut RaftState) {
        state.votes += 1;
        if state.votes >= state.majority() {
            state.become_leader();
            self.heartbeat.notify_one();
        }
    }

    /// The voter's side.
    pub(crate) fn handle_request_vote(&self, args: RequestVoteArgs) -> RequestVoteReply {
        let mut state = self.state.lock();
        state.observe_term(args.term);
        let is_free = state.voted_for.is_none_or(|candidate| candidate == args.candidate_id);
        let vote_granted = args.term == state.current_term && is_free;
        if vote_granted {
            state.voted_for = Some(args.candidate_id);
            state.restart_election_timer();
        }
        RequestVoteReply { term: state.current_term, vote_granted }
    }
}
