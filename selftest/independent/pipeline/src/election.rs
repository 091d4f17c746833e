//! Elections. Paper §5.2 and §5.4.1.

use labrt::sync::Arc;
use labrt::thread;
use labrt::time::{Duration, Instant};

use crate::leader::Leader;
use crate::rpc::{RequestVoteArgs, RequestVoteReply, received};
use crate::server::Server;
use crate::stable::Change;
use crate::state::{Role, State};
use crate::writer::Waiting;

/// How often the ticker checks the time. This is a small part of an election timeout (S1).
const TICK: Duration = Duration::from_millis(20);

impl Server {
    /// The ticker thread.
    pub(crate) fn tick(&self) {
        while self.update(State::on_tick) {
            thread::sleep(TICK);
        }
    }

    /// The candidacy is saved: counts this server's own vote, and asks the others for theirs.
    pub(crate) fn ask_for_votes(self: &Arc<Self>, request: &RequestVoteArgs) {
        self.update(|state| state.on_vote(request.term));
        for peer in (0..self.peers.len()).filter(|&peer| peer != request.candidate_id) {
            let server = Arc::clone(self);
            let request = request.clone();
            thread::spawn(move || {
                if let Some(reply) = received(server.peers[peer].request_vote(&request)) {
                    server.update(|state| state.on_vote_reply(&request, &reply));
                }
            });
        }
    }
}

impl State {
    /// Whether there will be another tick.
    fn on_tick(&mut self) -> bool {
        if !self.killed && !self.is_leader() && Instant::now() >= self.election_at {
            self.stand_for_election();
        }
        !self.killed
    }

    fn stand_for_election(&mut self) {
        let term = self.stable.term + 1;
        self.change(Change::Vote { term, voted_for: Some(self.me) });
        self.role = Role::Candidate { votes: 0 };
        self.restart_election_timer();
        self.queue.waiting.push(Waiting::Candidate(RequestVoteArgs {
            term,
            candidate_id: self.me,
            last_log_index: self.stable.log.last_index(),
            last_log_term: self.stable.log.last_term(),
        }));
    }

    fn on_vote_reply(&mut self, request: &RequestVoteArgs, reply: &RequestVoteReply) {
        self.observe_term(reply.term);
        if reply.vote_granted {
            self.on_vote(request.term);
        }
    }

    /// Counts a vote for this server in `term`. A server is only asked once in each term, so no
    /// vote is counted twice.
    fn on_vote(&mut self, term: u64) {
        let Role::Candidate { votes } = self.role else { return };
        if term != self.stable.term {
            return;
        }
        self.role = match votes + 1 {
            votes if votes < self.majority() => Role::Candidate { votes },
            _ => Role::Leader(Leader::new(self.server_count, self.stable.log.last_index())),
        };
    }

    /// The voter's side.
    pub(crate) fn on_request_vote(&mut self, args: &RequestVoteArgs) -> RequestVoteReply {
        self.observe_term(args.term);
        let Self { stable, .. } = self;
        let own_log = (stable.log.last_term(), stable.log.last_index());
        let vote_granted = args.term == stable.term
            && stable.voted_for.is_none_or(|candidate| candidate == args.candidate_id)
            && (args.last_log_term, args.last_log_index) >= own_log;
        if vote_granted {
            self.change(Change::Vote { term: args.term, voted_for: Some(args.candidate_id) });
            self.restart_election_timer();
        }
        RequestVoteReply { term: self.stable.term, vote_granted }
    }
}
