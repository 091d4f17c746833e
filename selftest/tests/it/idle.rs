//! A Raft that does nothing. The other test Rafts build on it, and add only their own behaviour.

use std::sync::Arc;

use lab_tests::Submission;
use labapi::{ApplyMsg, NotLeader, Persister, Raft, Started, State};
use labrpc::{ClientEnd, Service};
use labrt::channel::Sender;

/// The behaviour of a Raft in these tests. By default it ignores all messages, never leads and
/// applies nothing.
pub(crate) trait Behaviour: Sized + Send + Sync + 'static {
    fn make(
        peers: Vec<ClientEnd>,
        me: usize,
        persister: Arc<Persister>,
        apply: Sender<ApplyMsg>,
    ) -> Self;

    fn services(&self) -> Vec<Service> {
        Vec::new()
    }

    fn start(&self, _: Vec<u8>) -> Result<Started, NotLeader> {
        Err(NotLeader)
    }

    fn state(&self) -> State {
        State { term: 0, is_leader: false }
    }

    fn snapshot(&self, _: u64, _: Vec<u8>) {}
}

/// A submission whose Raft has the behaviour `B`, and does nothing else.
pub(crate) fn submission<B: Behaviour>() -> Submission {
    Submission::of::<Idle<B>>()
}

struct Idle<B>(B);

impl<B: Behaviour> Raft for Idle<B> {
    fn make(
        peers: Vec<ClientEnd>,
        me: usize,
        persister: Arc<Persister>,
        apply: Sender<ApplyMsg>,
    ) -> Self {
        Self(B::make(peers, me, persister, apply))
    }

    fn services(&self) -> Vec<Service> {
        self.0.services()
    }

    fn start(&self, command: Vec<u8>) -> Result<Started, NotLeader> {
        self.0.start(command)
    }

    fn state(&self) -> State {
        self.0.state()
    }

    fn snapshot(&self, index: u64, data: Vec<u8>) {
        self.0.snapshot(index, data);
    }

    fn kill(&self) {}
}
