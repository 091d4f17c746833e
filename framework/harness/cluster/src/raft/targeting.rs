//! Steers the cluster into the state that a targeted test needs: which server leads, and which
//! servers are connected.

use lab_messages::{Field, Kind, Zeros};
use lab_rules::{Act, Breach, Occasion, Violation, seconds};
use labrpc_host::Hold;
use labrt::thread;
use labrt::time::Duration;

use super::cluster::Cluster;
use super::wiretap::{RecordedMessage, Wiretap};
use crate::core::group::{Group, GroupKind};

/// The time for an election with only one candidate.
const ELECTION_LIMIT: Duration = Duration::from_secs(15);

/// Ends a hold, and drops the messages in it.
pub fn discard(hold: Hold) {
    drop_all(&hold);
}

/// Drops all messages that are in the hold so far.
pub fn drop_all(hold: &Hold) {
    for held in hold.list() {
        hold.drop_message(held.call());
    }
}

impl<K: GroupKind> Group<K> {
    /// Holds the vote requests of all servers except `candidate`, so no other server can win.
    pub fn only_candidate(&self, candidate: usize) -> Hold {
        self.hold(move |message| {
            message.is_request()
                && matches!(message.kind(), Some(Kind::RequestVote | Kind::PreVote))
                && message.caller().is_some_and(|other| other != candidate)
        })
    }
}

impl Cluster {
    /// Connects these servers with each other, and disconnects all others.
    pub fn connect_only(&self, servers: &[usize]) {
        let others = self.all().filter(|server| !servers.contains(server));
        others.for_each(|server| self.disconnect(server));
        servers.iter().for_each(|server| self.connect(*server));
    }

    /// Makes `server` the leader, and returns its term. The server must be connected, and its log
    /// must be able to win. The other servers crash and restart.
    pub fn make_leader(&self, server: usize) -> u64 {
        let others = self.only_candidate(server);
        // A rival that still acts as a leader would learn the new term from a reply. It could then
        // vote for itself first in every later term, while the test keeps it from winning.
        let old_leaders = self.hold(move |message| {
            message.is_request()
                && message.called() == Some(server)
                && matches!(message.kind(), Some(Kind::AppendEntries | Kind::InstallSnapshot))
        });
        let leads = || self.state(server).filter(|state| state.is_leader);
        if leads().is_none() {
            self.get_ahead(server);
        }
        let state = self.wait_for(ELECTION_LIMIT, 10, leads).unwrap_or_else(|| {
            let late = Violation::new(
                Breach::NO_LEADER,
                format!(
                    "server {server} to be elected: the test holds the vote requests of all others"
                ),
                format!("it does not claim to lead after a wait of {}", seconds(ELECTION_LIMIT)),
            );
            self.fail_with(late.within(ELECTION_LIMIT).by(Act::Nothing(server)))
        });
        discard(others);
        discard(old_leaders);
        state.term
    }

    /// Lets the term of `server` rise while the others are down. If they were up, their terms could
    /// rise as fast. Afterwards the others restart, and those that were connected are connected
    /// again.
    pub fn get_ahead(&self, server: usize) {
        const TERMS: u64 = 3;
        if !self.allows_restarts() {
            return self.get_ahead_by_request(server);
        }
        let others: Vec<(usize, bool)> = self
            .all()
            .filter(|other| *other != server && self.is_up(*other))
            .map(|other| (other, self.is_connected(other)))
            .collect();
        others.iter().for_each(|(other, _)| self.crash(*other));
        if self.state(server).is_some_and(|state| state.is_leader) {
            self.restart(server); // The term of a leader would not rise.
            if self.state(server).is_some_and(|state| state.is_leader) {
                self.not_reached(format!("server {server} to be a follower after its restart"));
            }
        }
        let term = || self.state(server).map_or(0, |state| state.term);
        let before = term();
        // With pre-votes, the term does not rise, and does not need to.
        self.wait_until(ELECTION_LIMIT / 2, 10, || before + TERMS <= term());
        for (other, connected) in others {
            self.start_server(other);
            if connected {
                self.connect(other);
            }
        }
    }

    /// Like `get_ahead`, without a crash: sends `server` a copy of a vote request with a much later
    /// term.
    fn get_ahead_by_request(&self, server: usize) {
        const TERMS: u64 = 100;
        let connected = self.connected();
        let wiretap = Wiretap::on(self);
        self.connect_only(&[]);
        let is_vote = |it: &RecordedMessage| it.kind == Kind::RequestVote;
        let sample = self.wait_for(ELECTION_LIMIT / 2, 10, || wiretap.requests(is_vote).pop());
        let sample = self.reached(sample, "a vote request of a server that is cut off");
        let term_of = |server| self.state(server).map_or(0, |state| state.term);
        let later = self.all().map(term_of).max().unwrap_or_default() + TERMS;
        let numbers = [(Field::Term, later), (Field::CandidateId, self.after(server, 1) as u64)];
        let request = Zeros::default().rewrite(&sample.bytes, &numbers, None);
        let end = format!("candidate of term {later}");
        self.make_extra_end(&end, server);
        self.network().call(&end, sample.method, request);
        if !self.wait_until(ELECTION_LIMIT / 2, 10, || later < term_of(server)) {
            self.not_reached(format!("server {server} to start an election after term {later}"));
        }
        // Hold the requests to `server` until it starts its next election. A rival that learned the
        // term from a reply could keep up with it.
        let unanswered = self.hold(move |it| it.is_request() && it.called() == Some(server));
        self.connect_only(&connected);
        let cluster = self.clone();
        thread::spawn(move || {
            cluster.wait_for_occasion(Occasion::Candidacy, Some(server), ELECTION_LIMIT);
            discard(unanswered);
        });
    }

    /// Waits until `server` has applied `index`, at most for `limit`. Returns whether it has.
    pub fn applies_within(&self, server: usize, index: u64, limit: Duration) -> bool {
        self.wait_until(limit, 1, || index <= self.applied().last_applied(server))
    }
}
