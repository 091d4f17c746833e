//! The reference with a follower that learns of commits late, or never.

use std::sync::Arc;

use labapi::{ApplyMsg, NotLeader, Persister, Raft as _, Started, State};
use labrpc::{ClientEnd, Service};
use labrt::channel::Sender;
use raft::{
    AppendEntriesArgs, AppendEntriesReply, InstallSnapshotArgs, InstallSnapshotReply, Raft,
    RaftClient, RaftRpc, RequestVoteArgs, RequestVoteReply,
};

use super::{Behaviour, end_of};

/// A Raft that ignores the commit index of heartbeats from term `SINCE` on. With `IS_STUCK`, it
/// ignores the commit index of every request.
pub(crate) struct Lags<const SINCE: u64, const IS_STUCK: bool>(Raft);

struct Follower<const SINCE: u64, const IS_STUCK: bool>(RaftClient);

impl<const SINCE: u64, const IS_STUCK: bool> RaftRpc for Follower<SINCE, IS_STUCK> {
    fn request_vote(&self, args: RequestVoteArgs) -> RequestVoteReply {
        self.0.request_vote(&args).expect("the reference answers")
    }

    fn append_entries(&self, mut args: AppendEntriesArgs) -> AppendEntriesReply {
        if args.term >= SINCE && (IS_STUCK || args.entries.is_empty()) {
            args.leader_commit = 0;
        }
        self.0.append_entries(&args).expect("the reference answers")
    }

    fn install_snapshot(&self, args: InstallSnapshotArgs) -> InstallSnapshotReply {
        self.0.install_snapshot(&args).expect("the reference answers")
    }
}

impl<const SINCE: u64, const IS_STUCK: bool> Behaviour for Lags<SINCE, IS_STUCK> {
    fn make(
        peers: Vec<ClientEnd>,
        me: usize,
        persister: Arc<Persister>,
        apply: Sender<ApplyMsg>,
    ) -> Self {
        Self(Raft::make(peers, me, persister, apply))
    }

    fn services(&self) -> Vec<Service> {
        let reference = RaftClient::new(end_of(self.0.services().remove(0)));
        vec![Arc::new(Follower::<SINCE, IS_STUCK>(reference)).into_service()]
    }

    fn start(&self, command: Vec<u8>) -> Result<Started, NotLeader> {
        self.0.start(command)
    }

    fn state(&self) -> State {
        self.0.state()
    }
}
