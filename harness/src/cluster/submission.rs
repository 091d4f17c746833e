//! The submission under test, without its types. Its functions run student code, so the harness
//! only calls them on threads of a server or client.

use std::sync::Arc;

use labapi::{ApplyMsg, KvClerk, KvServer, Persister, Raft};
use labrpc::ClientEnd;
use labrt::channel::Sender;

/// The submission that the battery tests. It has functions instead of types, so the harness and the
/// scenarios are compiled only once for all submissions. `tests/tests/battery.rs` makes one.
#[derive(Clone, Copy)]
pub struct Submission {
    pub(super) make_raft: MakeRaft,
    pub(super) kv: Option<KvSubmission>,
}

#[derive(Clone, Copy)]
pub(super) struct KvSubmission {
    pub(super) make_server: MakeServer,
    pub(super) make_clerk: fn(Vec<ClientEnd>) -> Box<dyn KvClerk>,
}

type MakeRaft = fn(Vec<ClientEnd>, usize, Arc<Persister>, Sender<ApplyMsg>) -> Arc<dyn Raft>;
type MakeServer = fn(Vec<ClientEnd>, usize, Arc<Persister>, Option<usize>) -> Arc<dyn KvServer>;

impl Submission {
    /// A submission with the Raft `R` and without a key/value service. It fails all tests of part
    /// 3.
    pub fn of<R: Raft>() -> Self {
        let make_raft: MakeRaft =
            |peers, me, persister, apply| Arc::new(R::make(peers, me, persister, apply));
        Self { make_raft, kv: None }
    }

    /// Adds a key/value service with the servers `S` and the clerks `C`.
    pub fn with_kv<S: KvServer, C: KvClerk>(self) -> Self {
        let kv = KvSubmission {
            make_server: |peers, me, persister, snapshot_above| {
                Arc::new(S::make(peers, me, persister, snapshot_above))
            },
            make_clerk: |servers| Box::new(C::make(servers)),
        };
        Self { kv: Some(kv), ..self }
    }
}
