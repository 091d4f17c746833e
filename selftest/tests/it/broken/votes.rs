//! Every server starts an election in term 1, and votes for every candidate.

use std::sync::Arc;

use labapi::{ApplyMsg, Persister};
use labrpc::{ClientEnd, Service};
use labrt::channel::Sender;
use labrt::thread;
use labrt::time::Duration;
use serde::{Deserialize, Serialize};

use super::Behaviour;

#[derive(Serialize, Deserialize)]
pub(crate) struct RequestVoteArgs {
    term: u64,
    candidate_id: usize,
    last_log_index: u64,
    last_log_term: u64,
}

#[derive(Serialize, Deserialize)]
pub(crate) struct RequestVoteReply {
    term: u64,
    vote_granted: bool,
}

labrpc::service! {
    /// Asks for votes.
    pub(crate) trait Voter {
        /// Asks for a vote.
        fn request_vote(&self, args: RequestVoteArgs) -> RequestVoteReply;
    }
    /// Sends to one peer.
    pub(crate) client VoterClient;
}

struct Ballot {
    persister: Arc<Persister>,
    saves: bool,
}

impl Ballot {
    fn save(&self, candidate: usize) {
        if self.saves {
            self.persister.save(format!("term 1, vote {candidate}").as_bytes(), b"");
        }
    }
}

impl Voter for Ballot {
    fn request_vote(&self, args: RequestVoteArgs) -> RequestVoteReply {
        self.save(args.candidate_id);
        RequestVoteReply { term: args.term, vote_granted: true }
    }
}

/// Votes for every candidate (E5). Without `SAVES`, it saves none of its votes (P1).
pub(crate) struct VotesForAll<const SAVES: bool> {
    ballot: Arc<Ballot>,
}

impl<const SAVES: bool> Behaviour for VotesForAll<SAVES> {
    fn make(
        peers: Vec<ClientEnd>,
        me: usize,
        persister: Arc<Persister>,
        _: Sender<ApplyMsg>,
    ) -> Self {
        let ballot = Arc::new(Ballot { persister, saves: SAVES });
        let own = ballot.clone();
        thread::spawn(move || {
            thread::sleep(Duration::from_millis(100));
            own.save(me);
            for peer in peers.into_iter().map(VoterClient::new) {
                thread::spawn(move || {
                    let last_log_index = 0;
                    let last_log_term = 0;
                    let args = RequestVoteArgs {
                        term: 1,
                        candidate_id: me,
                        last_log_index,
                        last_log_term,
                    };
                    let _ = peer.request_vote(&args);
                });
            }
        });
        Self { ballot }
    }

    fn services(&self) -> Vec<Service> {
        vec![self.ballot.clone().into_service()]
    }
}
