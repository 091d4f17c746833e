//! Wrappers around the reference, each of which adds one bug.

use std::sync::Arc;

use labapi::{ApplyMsg, KvClerk, NotLeader, Persister, Raft as _, Started, State};
use labrpc::{ClientEnd, MethodName, Place, Service, Transport};
use labrt::channel::{Sender, unbounded};
use labrt::sync::Mutex;
use labrt::thread;
use labrt::time::Duration;
use raft::{
    AppendEntriesArgs, AppendEntriesReply, InstallSnapshotArgs, InstallSnapshotReply, Raft,
    RaftClient, RaftRpc, RequestVoteArgs, RequestVoteReply,
};

use super::Behaviour;

/// Applies nothing (S2). With `SINCE_RESTART`, this begins when it restarts with a snapshot (N3).
pub(crate) struct DeliversNothing<const SINCE_RESTART: bool>(Raft);

impl<const SINCE_RESTART: bool> Behaviour for DeliversNothing<SINCE_RESTART> {
    fn make(
        peers: Vec<ClientEnd>,
        me: usize,
        persister: Arc<Persister>,
        apply: Sender<ApplyMsg>,
    ) -> Self {
        let delivers = SINCE_RESTART && persister.snapshot().is_empty();
        let apply = if delivers { apply } else { unbounded().0 };
        Self(Raft::make(peers, me, persister, apply))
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
}

/// Does not know the term of the last entry if a snapshot covers it (N7). With `KEEPS_ENTRIES`, it
/// also believes that its old entries still follow the snapshot (N5).
pub(crate) struct ForgetsTheTerm<const KEEPS_ENTRIES: bool> {
    raft: Raft,
    voter: Arc<Voter<KEEPS_ENTRIES>>,
}

struct Voter<const KEEPS_ENTRIES: bool> {
    raft: RaftClient,
    end: Mutex<LogEnd>,
}

#[derive(Default)]
struct LogEnd {
    index: u64,
    is_snapshot: bool,
}

/// A `ClientEnd` whose requests bypass the network, and go straight to `service`.
pub(crate) fn end_of(service: Service) -> ClientEnd {
    ClientEnd::new(Arc::new(Direct(service)))
}

struct Direct(Service);

impl Transport for Direct {
    fn call(&self, method: MethodName, args: Vec<u8>, _: Place) -> Option<Vec<u8>> {
        self.0.dispatch(method.method, &args).ok()
    }
}

impl<const KEEPS_ENTRIES: bool> RaftRpc for Voter<KEEPS_ENTRIES> {
    fn request_vote(&self, mut args: RequestVoteArgs) -> RequestVoteReply {
        let end = self.end.lock();
        if end.is_snapshot && end.index <= args.last_log_index {
            args.last_log_term = u64::MAX; // The reference now finds this log good enough.
        }
        drop(end);
        self.raft.request_vote(&args).expect("the reference answers")
    }

    fn append_entries(&self, args: AppendEntriesArgs) -> AppendEntriesReply {
        if !args.entries.is_empty() {
            let index = args.prev_log_index + args.entries.len() as u64;
            *self.end.lock() = LogEnd { index, is_snapshot: false };
        }
        let mut reply = self.raft.append_entries(&args).expect("the reference answers");
        let end = self.end.lock();
        let is_last = end.is_snapshot && args.prev_log_index == end.index;
        reply.success |= KEEPS_ENTRIES && is_last && reply.term == args.term;
        reply
    }

    fn install_snapshot(&self, args: InstallSnapshotArgs) -> InstallSnapshotReply {
        let mut end = self.end.lock();
        let kept = if KEEPS_ENTRIES { end.index } else { 0 };
        *end = LogEnd { index: kept.max(args.last_included_index), is_snapshot: true };
        drop(end);
        self.raft.install_snapshot(&args).expect("the reference answers")
    }
}

impl<const KEEPS_ENTRIES: bool> Behaviour for ForgetsTheTerm<KEEPS_ENTRIES> {
    fn make(
        peers: Vec<ClientEnd>,
        me: usize,
        persister: Arc<Persister>,
        apply: Sender<ApplyMsg>,
    ) -> Self {
        let raft = Raft::make(peers, me, persister, apply);
        let service = raft.services().remove(0);
        let client = RaftClient::new(end_of(service));
        let voter = Arc::new(Voter { raft: client, end: Mutex::default() });
        Self { raft, voter }
    }

    fn services(&self) -> Vec<Service> {
        vec![self.voter.clone().into_service()]
    }

    fn start(&self, command: Vec<u8>) -> Result<Started, NotLeader> {
        self.raft.start(command)
    }

    fn state(&self) -> State {
        self.raft.state()
    }

    fn snapshot(&self, index: u64, data: Vec<u8>) {
        self.raft.snapshot(index, data);
    }
}

/// The clerk of client `CLIENT` in `3X::reused_index`, whose append never returns.
pub(crate) struct NeverReturns<const CLIENT: u32>(kvraft::Clerk);

impl<const CLIENT: u32> KvClerk for NeverReturns<CLIENT> {
    fn make(servers: Vec<ClientEnd>) -> Self {
        Self(kvraft::Clerk::make(servers))
    }

    fn get(&mut self, key: &str) -> String {
        self.0.get(key)
    }

    fn put(&mut self, key: &str, value: &str) {
        self.0.put(key, value);
    }

    fn append(&mut self, key: &str, value: &str) {
        self.0.append(key, value);
        if value == format!("x {CLIENT} 0 y") {
            thread::sleep(Duration::MAX);
        }
    }
}
