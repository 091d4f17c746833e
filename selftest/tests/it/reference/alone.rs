//! One Raft whose peers never answer, called directly.

use std::sync::Arc;

use labapi::{ApplyMsg, Persister, Raft as _};
use labrpc_host::{Network, Server};
use labrt::channel::{self, Receiver};
use labrt::thread;
use labrt_host::Machine;
use raft::{AppendEntriesArgs, Conflict, Entry, Raft, RaftClient, RequestVoteArgs};

use super::{ms, passes_without_cluster, strict};

struct Alone {
    raft: Raft,
    machine: Machine,
    network: Network,
    persister: Arc<Persister>,
    /// The server's apply channel, which no service reads.
    deliveries: Receiver<ApplyMsg>,
}

impl Alone {
    /// Starts server 0 of this many.
    fn one_of(servers: usize) -> Self {
        let network = Network::new();
        let machine = Machine::new("alone");
        let ends = (0..servers).map(|to| network.make_end(&format!("to {to}"), "nobody")).collect();
        let (sender, deliveries) = channel::bounded(0);
        let persister = Arc::new(Persister::default());
        let its_own = Arc::clone(&persister);
        let raft = machine.call("make", move || Raft::make(ends, 0, its_own, sender));
        let raft = raft.expect("nobody crashes it");
        network.add_server("alone", Server::new(&machine, raft.services()));
        Self { raft, machine, network, persister, deliveries }
    }

    fn client(&self) -> RaftClient {
        let end = self.network.make_end("tester", "alone");
        self.network.enable("tester", true);
        RaftClient::new(end)
    }
}

/// The server's own elections never reach this term.
const LATE_TERM: u64 = 100;

/// A request with entries of these `terms`, after the entry with this index and term.
fn append(prev_log_index: u64, prev_log_term: u64, terms: &[u64]) -> AppendEntriesArgs {
    AppendEntriesArgs {
        term: LATE_TERM,
        leader_id: 1,
        prev_log_index,
        prev_log_term,
        entries: terms.iter().map(|&term| Entry { term, command: vec![1] }).collect(),
        leader_commit: 0,
    }
}

#[test]
fn a_conflict_is_reported_with_its_term_and_first_index() {
    passes_without_cluster(|| {
        let server = Alone::one_of(3);
        let client = server.client();
        let conflict = |args: AppendEntriesArgs| {
            client.append_entries(&args).expect("a reliable network").conflict
        };
        let too_short = |next_index| Some(Conflict::TooShort { next_index });
        assert_eq!(conflict(append(4, 4, &[5])), too_short(1), "B1: the log is empty");
        assert_eq!(conflict(append(0, 0, &[4, 5, 5, 5])), None, "an empty log agrees");
        assert_eq!(conflict(append(9, 9, &[])), too_short(5), "B1");
        let term_conflict = Some(Conflict::Term { term: 5, first_index: 2 });
        assert_eq!(conflict(append(4, 6, &[])), term_conflict, "B2: also for a heartbeat");
    });
}

#[test]
fn a_candidate_that_asks_again_gets_the_vote_again() {
    passes_without_cluster(|| {
        let server = Alone::one_of(3);
        let client = server.client();
        let is_granted = |candidate_id| {
            let args = RequestVoteArgs {
                term: LATE_TERM,
                candidate_id,
                last_log_index: 0,
                last_log_term: 0,
            };
            client.request_vote(&args).expect("a reliable network").vote_granted
        };
        assert_eq!([1, 1, 2].map(is_granted), [true, true, false], "E5");
    });
}

#[test]
fn waiting_for_the_end_of_a_leadership_ends_at_once() {
    passes_without_cluster(|| {
        let server = Alone::one_of(1);
        let wait = || {
            let raft = server.raft.clone();
            let term = server.raft.state().term;
            let waits = server.machine.spawn("waits", move || raft.wait_while_leader(term));
            thread::sleep(ms(1));
            waits
        };
        assert!(wait().is_finished(), "it does not lead yet");

        thread::sleep(ms(2000));
        let one = wait();
        let another = wait();
        assert!(!one.is_finished() && !another.is_finished(), "it leads");
        server.client().append_entries(&append(0, 0, &[])).expect("a reliable network");
        thread::sleep(ms(1));
        assert!(one.is_finished() && another.is_finished(), "K2: it has stepped down");

        thread::sleep(ms(2000));
        let last = wait();
        assert!(!last.is_finished(), "it leads again");
        server.raft.kill();
        thread::sleep(ms(1));
        assert!(last.is_finished(), "S5: it was killed");
    });
}

#[test]
fn a_killed_server_whose_service_takes_nothing_ends() {
    passes_without_cluster(|| {
        let server = Alone::one_of(1);
        thread::sleep(ms(1000));
        server.raft.start(b"never taken".to_vec()).expect("a server alone is the leader");
        thread::sleep(ms(1000));
        server.raft.kill();
        thread::sleep(ms(200));
        assert_eq!(server.machine.live_threads(), 0, "S5: the applier still waits");
        assert!(server.deliveries.try_recv().is_err(), "S5: nothing is delivered any more");
    });
}

#[test]
fn a_fresh_server_saves_nothing_before_it_has_seen_a_term() {
    passes_without_cluster(|| {
        let server = Alone::one_of(3);
        assert_eq!(server.persister.raft_state_bytes(), 0, "P2");
        thread::sleep(ms(2000));
        assert_ne!(server.persister.raft_state_bytes(), 0, "P1");
    });
}

/// P3: a server must not start if it cannot read its earlier promises.
#[test]
fn an_unreadable_state_is_an_error() {
    let outcome = labrt_host::run(&strict(1), || {
        let persister = Persister::with(b"not what was saved", b"");
        Raft::make(Vec::new(), 0, Arc::new(persister), channel::unbounded().0);
    });
    let failure = outcome.result.expect_err("the state cannot be read");
    assert!(failure.message.contains("P3: the saved state cannot be read back"), "{failure}");
}
