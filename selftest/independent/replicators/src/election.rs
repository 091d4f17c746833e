//! Elections: the ticker, and both sides of RequestVote. Paper §5.2, §5.4.1.

use labrt::sync::Arc;
use labrt::thread;
use labrt::time::{Duration, Instant};

use crate::replicator::Progress;
use crate::rpc::{RequestVoteArgs, RequestVoteReply, received};
use crate::server::Server;
use crate::state::{RaftState, Role};

/// How often the ticker checks the time. This is a small part of an election timeout (S1).
const LOOK_INTERVAL: Duration = Duration::from_millis(20);

impl Server {
    /// The ticker thread: starts an election when the election timer runs out.
    pub(crate) fn run_ticker(self: &Arc<Self>) {
        loop {
            thread::sleep(LOOK_INTERVAL);
            let mut state = self.state.lock();
            if state.killed {
                return;
            }
            let request = state.stand_for_election_if_due();
            drop(state);
            if let Some(args) = request {
                self.ask_for_votes(&args);
            }
        }
    }

    fn ask_for_votes(self: &Arc<Self>, args: &RequestVoteArgs) {
        for peer in (0..self.peers.len()).filter(|&peer| peer != args.candidate_id) {
            let server = Arc::clone(self);
            let args = args.clone();
            thread::spawn(move || {
                if let Some(reply) = received(server.peers[peer].request_vote(&args)) {
                    server.state.lock().handle_vote(&args, &reply);
                }
            });
        }
    }
}

impl RaftState {
    /// Becomes a candidate if there was no message of a leader for too long. Returns the request
    /// for the other servers.
    fn stand_for_election_if_due(&mut self) -> Option<RequestVoteArgs> {
        if matches!(self.role, Role::Leader { .. }) || Instant::now() < self.election_at {
            return None;
        }
        self.durable.current_term += 1;
        self.durable.voted_for = Some(self.me);
        self.save();
        self.role = Role::Candidate { votes: 0 };
        self.restart_election_timer();
        let args = RequestVoteArgs {
            term: self.durable.current_term,
            candidate_id: self.me,
            last_log_index: self.durable.log.last_index(),
            last_log_term: self.durable.log.last_term(),
        };
        self.count_vote(); // its own vote (E8)
        Some(args)
    }

    /// The candidate's side: handles an answer to `args`.
    fn handle_vote(&mut self, args: &RequestVoteArgs, reply: &RequestVoteReply) {
        self.observe_term(reply.term);
        if reply.vote_granted && args.term == self.durable.current_term {
            self.count_vote();
        }
    }

    /// Counts a vote for this server in the current term. With a majority, the server becomes
    /// leader.
    fn count_vote(&mut self) {
        let Role::Candidate { votes } = &mut self.role else {
            return; // The election is over.
        };
        *votes += 1;
        let votes = *votes;
        if self.is_majority(votes) {
            let progress = Progress::at_election(self.durable.log.last_index());
            self.role = Role::Leader { progress: vec![progress; self.servers] };
            self.wakers.replicators.notify_all();
        }
    }

    /// The voter's side.
    pub(crate) fn handle_request_vote(&mut self, args: &RequestVoteArgs) -> RequestVoteReply {
        self.observe_term(args.term);
        let vote_granted = args.term == self.durable.current_term
            && self.durable.voted_for.is_none_or(|candidate| candidate == args.candidate_id)
            && self.is_up_to_date(args);
        if vote_granted {
            self.durable.voted_for = Some(args.candidate_id);
            self.save();
            self.restart_election_timer();
        }
        RequestVoteReply { term: self.durable.current_term, vote_granted }
    }

    /// Whether the candidate's log is at least as up to date as this server's (E6).
    fn is_up_to_date(&self, args: &RequestVoteArgs) -> bool {
        let log = &self.durable.log;
        (args.last_log_term, args.last_log_index) >= (log.last_term(), log.last_index())
    }
}
