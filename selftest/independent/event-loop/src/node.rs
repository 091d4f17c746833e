//! The node: one thread that owns the state of a server, and handles one event after another.

use labapi::{ApplyMsg, NotLeader, Persister, Started, State};
use labrt::channel::{Receiver, RecvTimeoutError};
use labrt::rand;
use labrt::sync::Arc;
use labrt::time::{Duration, Instant};
use serde::{Deserialize, Serialize};

use crate::courier::{Line, Request};
use crate::event::{Answer, Event, Outcome};
use crate::log::{Entry, Log};
use crate::rpc::RequestVoteArgs;

/// A peer gets a request at least this often. If it has not answered the last one by then, it gets
/// the next one anyway (E9, R3).
pub(crate) const HEARTBEAT: Duration = Duration::from_millis(100);
/// How long a follower waits for a message of a leader, in milliseconds (E4).
const PATIENCE_MS: std::ops::Range<u64> = 400..800;

/// The state that must survive a crash.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct SavedState {
    pub(crate) term: u64,
    pub(crate) vote: Option<usize>,
    pub(crate) log: Log,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Role {
    Follower,
    Candidate,
    Leader,
}

/// A peer, as a candidate or leader sees it.
pub(crate) struct Peer {
    line: Line,
    /// The number of the last request, until its answer comes.
    pub(crate) asked: Option<u64>,
    /// When the peer gets the next request, even if there is nothing new.
    due: Instant,
    /// For a candidate: the peer's answer, if it has come.
    pub(crate) vote: Option<bool>,
    /// For a leader: the first entry to send. A guess (C5).
    pub(crate) next: u64,
    /// For a leader: the log of the peer is known to agree up to this index. A measurement (C5).
    pub(crate) matched: u64,
}

/// A server. Only its own thread uses it.
pub(crate) struct Node {
    pub(crate) me: usize,
    persister: Arc<Persister>,
    pub(crate) peers: Vec<Peer>,
    pub(crate) role: Role,
    pub(crate) saved: SavedState,
    pub(crate) snapshot: Vec<u8>,
    /// Whether `saved` or `snapshot` have changed since the last save.
    pub(crate) unsaved: bool,
    pub(crate) committed: u64,
    /// The last index that the applier has received.
    delivered: u64,
    /// The applier, if it waits for a message.
    applier: Option<Answer<ApplyMsg>>,
    /// When this node starts an election, as a follower or as a candidate.
    patience: Instant,
    tickets: u64,
}

impl Node {
    /// Continues from the saved state, as a follower (P2).
    pub(crate) fn restore(me: usize, persister: Arc<Persister>, lines: Vec<Line>) -> Self {
        let bytes = persister.raft_state();
        let saved = match bytes.is_empty() {
            true => SavedState::default(),
            false => labgob::from_bytes(&bytes).expect("P3: the saved state can be read"),
        };
        let now = Instant::now();
        let peer = |line| Peer { line, asked: None, due: now, vote: None, next: 1, matched: 0 };
        let mut node = Self {
            me,
            peers: lines.into_iter().map(peer).collect(),
            role: Role::Follower,
            snapshot: persister.snapshot(),
            persister,
            unsaved: false,
            committed: saved.log.base(),
            saved,
            delivered: 0,
            applier: None,
            patience: now,
            tickets: 0,
        };
        node.be_patient();
        node
    }

    /// Handles events until the node is killed. Then returns the node, which only answers requests
    /// from now on.
    pub(crate) fn run(mut self, events: &Receiver<Event>) -> Self {
        loop {
            match events.recv_deadline(self.next_deadline()) {
                Ok(Event::Kill(_)) | Err(RecvTimeoutError::Disconnected) => {
                    self.role = Role::Follower;
                    self.applier = None;
                    return self;
                }
                Ok(event) => self.take(event),
                // This only happens with an empty mailbox: otherwise a message of the leader could
                // be waiting in it.
                Err(RecvTimeoutError::Timeout) => self.lose_patience(),
            }
            self.settle();
        }
    }

    /// Handles an event.
    pub(crate) fn take(&mut self, event: Event) {
        match event {
            Event::Start(command, answer) => {
                let started = self.start(command);
                self.answer(&answer, started);
            }
            Event::State(answer) => {
                let state = State { term: self.saved.term, is_leader: self.role == Role::Leader };
                self.answer(&answer, state);
            }
            Event::Snapshot(index, data, answer) => {
                self.compact(index, data);
                self.answer(&answer, ());
            }
            Event::RequestVote(args, answer) => {
                let reply = self.request_vote(&args);
                self.answer(&answer, reply);
            }
            Event::AppendEntries(args, answer) => {
                let reply = self.append_entries(args);
                self.answer(&answer, reply);
            }
            Event::InstallSnapshot(args, answer) => {
                let reply = self.install_snapshot(args);
                self.answer(&answer, reply);
            }
            Event::Replied { peer, ticket, outcome } => self.replied(peer, ticket, outcome),
            Event::Next(answer) => self.applier = Some(answer),
            Event::Kill(_) => unreachable!("`run` handles this event"),
        }
    }

    /// Answers, after the state is saved, because the answer may depend on it (P1). The receiver
    /// may have ended.
    fn answer<T>(&mut self, answer: &Answer<T>, content: T) {
        self.save();
        let _ = answer.send(content);
    }

    /// Does everything that the new state needs.
    fn settle(&mut self) {
        self.save();
        self.ask_peers();
        self.deliver();
    }

    fn save(&mut self) {
        if std::mem::take(&mut self.unsaved) {
            let state = labgob::to_bytes(&self.saved).expect("P3: the state can be encoded");
            self.persister.save(&state, &self.snapshot);
        }
    }

    /// Gives the applier the next message, if there is one and the applier waits for it (C3, N8).
    fn deliver(&mut self) {
        if self.committed <= self.delivered {
            return;
        }
        let Some(applier) = self.applier.take() else { return };
        let log = &self.saved.log;
        let message = if self.delivered < log.base() {
            let index = log.base();
            let term = log.base_term();
            ApplyMsg::Snapshot { index, term, data: self.snapshot.clone() }
        } else {
            let index = self.delivered + 1;
            let entry = log.get(index).expect("C3: a committed entry is in the log");
            ApplyMsg::Command { index, command: entry.command.clone() }
        };
        self.delivered = message.index();
        let _ = applier.send(message);
    }

    /// Sends the requests that are due.
    fn ask_peers(&mut self) {
        if self.role == Role::Follower {
            return;
        }
        let now = Instant::now();
        for number in 0..self.peers.len() {
            if number == self.me || !self.is_to_be_asked(&self.peers[number], now) {
                continue;
            }
            let request = match self.role {
                Role::Leader => self.entries_for(&self.peers[number]),
                _ => Request::Vote(RequestVoteArgs {
                    term: self.saved.term,
                    candidate_id: self.me,
                    last_log_index: self.saved.log.last(),
                    last_log_term: self.saved.log.last_term(),
                }),
            };
            self.tickets += 1;
            let ticket = self.tickets;
            let peer = &mut self.peers[number];
            peer.asked = Some(ticket);
            peer.due = now + HEARTBEAT;
            peer.line.send(ticket, request);
        }
    }

    fn is_to_be_asked(&self, peer: &Peer, now: Instant) -> bool {
        let has_news = match self.role {
            Role::Leader => peer.asked.is_none() && peer.next <= self.saved.log.last(),
            _ => false,
        };
        self.is_interesting(peer) && (has_news || peer.due <= now)
    }

    /// A candidate does not ask again when the peer has answered.
    fn is_interesting(&self, peer: &Peer) -> bool {
        self.role == Role::Leader || peer.vote.is_none()
    }

    /// When the node must act without an event.
    fn next_deadline(&self) -> Instant {
        let others = self.peers.iter().enumerate().filter(|(number, _)| *number != self.me);
        let due = others.filter(|(_, peer)| self.is_interesting(peer)).map(|(_, peer)| peer.due);
        match self.role {
            Role::Follower => self.patience,
            Role::Candidate => due.fold(self.patience, Instant::min),
            Role::Leader => due.fold(Instant::now() + HEARTBEAT, Instant::min),
        }
    }

    /// Handles a reply. It only counts in the term of its request (R1, S4).
    fn replied(&mut self, number: usize, ticket: u64, outcome: Outcome) {
        let peer = &mut self.peers[number];
        if peer.asked == Some(ticket) {
            peer.asked = None;
        }
        match outcome {
            Outcome::Vote(args, reply) => {
                self.see_term(reply.term);
                if self.role == Role::Candidate && args.term == self.saved.term {
                    self.peers[number].vote = Some(reply.vote_granted);
                    self.count_votes();
                }
            }
            Outcome::Append(args, reply) => {
                self.see_term(reply.term);
                if self.role == Role::Leader && args.term == self.saved.term {
                    self.appended(number, &args, &reply);
                }
            }
            Outcome::Snapshot(args, reply) => {
                self.see_term(reply.term);
                if self.role == Role::Leader && args.term == self.saved.term {
                    self.matches(number, args.last_included_index);
                }
            }
        }
    }

    /// Called with the term of every message. If it is higher, the node adopts it, becomes a
    /// follower, and forgets its vote (E3).
    pub(crate) fn see_term(&mut self, term: u64) {
        if self.saved.term < term {
            self.saved.term = term;
            self.saved.vote = None;
            self.unsaved = true;
            if self.role == Role::Leader {
                self.be_patient();
            }
            self.role = Role::Follower;
        }
    }

    /// Restarts the election timer (E1, E4).
    pub(crate) fn be_patient(&mut self) {
        let patience = rand::random_range(PATIENCE_MS);
        self.patience = Instant::now() + Duration::from_millis(patience);
    }

    /// A deadline has passed. If it was the election timer, starts an election (E2, E8).
    fn lose_patience(&mut self) {
        if self.role == Role::Leader || Instant::now() < self.patience {
            return;
        }
        self.be_patient();
        self.role = Role::Candidate;
        self.saved.term += 1;
        self.saved.vote = Some(self.me);
        self.unsaved = true;
        self.expect_answers();
        self.count_votes();
    }

    /// Resets what the node knows about its peers, for a new role.
    fn expect_answers(&mut self) {
        let now = Instant::now();
        let next = self.saved.log.last() + 1;
        for peer in &mut self.peers {
            peer.asked = None;
            peer.due = now;
            peer.vote = None;
            peer.next = next;
            peer.matched = 0;
        }
    }

    fn count_votes(&mut self) {
        let others = self.peers.iter().filter(|peer| peer.vote == Some(true)).count();
        if self.is_majority(1 + others) {
            self.role = Role::Leader;
            self.expect_answers();
        }
    }

    /// Whether these are more than half of all servers (E7, C2).
    pub(crate) fn is_majority(&self, servers: usize) -> bool {
        self.peers.len() < 2 * servers
    }

    /// Appends a command, if this node leads (C7).
    fn start(&mut self, command: Vec<u8>) -> Result<Started, NotLeader> {
        if self.role != Role::Leader {
            return Err(NotLeader);
        }
        let term = self.saved.term;
        self.saved.log.push(Entry { term, command });
        self.unsaved = true;
        self.commit();
        Ok(Started { index: self.saved.log.last(), term })
    }

    /// The service has a snapshot up to `index` (N1, N9, N10).
    fn compact(&mut self, index: u64, data: Vec<u8>) {
        if index <= self.saved.log.base() {
            return;
        }
        assert!(index <= self.delivered, "N9: the snapshot has undelivered entries");
        let term = self.saved.log.term(index).expect("C3: a delivered entry is in the log");
        self.saved.log.begin_after(index, term);
        self.snapshot = data;
        self.unsaved = true;
    }
}
