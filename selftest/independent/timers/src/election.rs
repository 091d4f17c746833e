//! Elections: the ticker, and both sides of RequestVote. Figure 2; paper §5.2, §5.4.1.

use labrt::channel::Receiver;
use labrt::sync::Arc;
use labrt::time::Duration;
use labrt::{rand, thread};

use crate::rpc::{RequestVoteArgs, RequestVoteReply, received};
use crate::server::Server;
use crate::state::{RaftState, Role};

/// As long as several heartbeats, so that a lost one does no harm. Each wait has a new random
/// length, so that two servers seldom start an election at the same time.
fn election_timeout() -> Duration {
    Duration::from_millis(rand::random_range(400..800))
}

impl Server {
    /// The ticker thread: starts an election when the election timer runs out.
    ///
    /// In Go this would be `select` with a case for the reset and one for `time.After`. Here,
    /// `recv_timeout` does both.
    pub(crate) fn ticker(self: &Arc<Self>, reset: &Receiver<()>) {
        loop {
            let was_reset = reset.recv_timeout(election_timeout()).is_ok();
            let mut state = self.state.lock();
            if state.killed {
                return;
            }
            // The timer may have been reset after it ran out, while this thread waited for the
            // lock. Resets are sent under the lock, so none can be missed here.
            let was_reset = was_reset || reset.try_recv().is_ok();
            if !was_reset && state.role != Role::Leader {
                self.start_election(&mut state);
            }
        }
    }

    fn start_election(self: &Arc<Self>, state: &mut RaftState) {
        state.become_candidate();
        // Created here and not in the threads: when those run, the term may have changed.
        let args = RequestVoteArgs {
            term: state.current_term,
            candidate_id: state.me,
            last_log_index: state.log.last_index(),
            last_log_term: state.log.last_term(),
        };
        for peer in self.others(state.me) {
            let server = Arc::clone(self);
            let args = args.clone();
            thread::spawn(move || server.ask_for_vote(peer, &args));
        }
    }

    /// The candidate's side, in a thread for each peer.
    fn ask_for_vote(&self, peer: usize, args: &RequestVoteArgs) {
        let Some(reply) = received(self.peers[peer].request_vote(args)) else { return };
        let mut state = self.state.lock();
        state.adopt_term(reply.term);
        // The vote only counts for the candidacy in which the server asked for it.
        let still_candidate = state.role == Role::Candidate && state.current_term == args.term;
        if reply.vote_granted && still_candidate {
            state.count_vote();
        }
    }

    /// The voter's side.
    pub(crate) fn handle_request_vote(&self, args: &RequestVoteArgs) -> RequestVoteReply {
        let mut state = self.state.lock();
        state.adopt_term(args.term);

        let is_current = args.term == state.current_term;
        let is_free = state.voted_for.is_none_or(|candidate| candidate == args.candidate_id);
        let is_up_to_date = (args.last_log_term, args.last_log_index)
            >= (state.log.last_term(), state.log.last_index());

        let vote_granted = is_current && is_free && is_up_to_date;
        if vote_granted {
            state.voted_for = Some(args.candidate_id);
            state.persist();
            state.reset_election_timer();
        }
        RequestVoteReply { term: state.current_term, vote_granted }
    }
}
