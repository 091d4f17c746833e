//! The default implementation of `Raft::wait_while_leader`.

use std::sync::Arc;

use labapi::{ApplyMsg, NotLeader, Persister, Raft, Started, State};
use labrpc::{ClientEnd, Service};
use labrt::channel::Sender;
use labrt::sync::Mutex;
use labrt::thread;
use labrt::time::{Duration, Instant};
use labrt_host::RunConfig;

/// A Raft whose state the test sets.
#[derive(Clone)]
struct FakeRaft(Arc<Mutex<State>>);

impl Raft for FakeRaft {
    fn make(_: Vec<ClientEnd>, _: usize, _: Arc<Persister>, _: Sender<ApplyMsg>) -> Self {
        Self(Arc::new(Mutex::new(State { term: 2, is_leader: true })))
    }
    fn services(&self) -> Vec<Service> {
        Vec::new()
    }
    fn start(&self, _: Vec<u8>) -> Result<Started, NotLeader> {
        Err(NotLeader)
    }
    fn state(&self) -> State {
        *self.0.lock()
    }
    fn snapshot(&self, _: u64, _: Vec<u8>) {}
    fn kill(&self) {}
}

#[test]
fn it_waits_as_long_as_the_server_leads_the_term() {
    let outcome = labrt_host::run(&RunConfig::virtual_time(1), || {
        let (apply, _deliveries) = labrt::channel::unbounded();
        let raft = FakeRaft::make(Vec::new(), 0, Arc::default(), apply);
        let begin = Instant::now();
        raft.wait_while_leader(1);
        raft.wait_while_leader(3);
        assert!(begin.elapsed() < Duration::from_millis(1), "the server leads neither term");

        for next in [State { term: 2, is_leader: false }, State { term: 4, is_leader: true }] {
            let waiting = raft.clone();
            let term = raft.state().term;
            *raft.0.lock() = State { term, is_leader: true };
            let waits = thread::spawn(move || waiting.wait_while_leader(term));
            thread::sleep(Duration::from_millis(100));
            assert!(!waits.is_finished(), "the server leads term {term}");
            *raft.0.lock() = next;
            thread::sleep(Duration::from_millis(21));
            assert!(waits.is_finished(), "the state is now {next:?}");
        }
    });
    outcome.result.unwrap_or_else(|failure| panic!("{failure}"));
}
