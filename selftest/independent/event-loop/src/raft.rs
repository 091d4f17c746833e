//! The handle through which the service and the network use a node.

use std::fmt;

use labapi::{ApplyMsg, NotLeader, Persister, Started, State};
use labrpc::{ClientEnd, Service};
use labrt::channel::{Sender, unbounded};
use labrt::sync::{Arc, Mutex};
use labrt::thread;

use crate::applier;
use crate::courier::Line;
use crate::event::{Answer, Event, Mailbox};
use crate::node::Node;
use crate::rpc::{
    AppendEntriesArgs, AppendEntriesReply, InstallSnapshotArgs, InstallSnapshotReply, RaftClient,
    RaftRpc, RequestVoteArgs, RequestVoteReply,
};

/// A Raft server. See [`labapi::Raft`] for what its methods promise.
#[derive(Clone)]
pub struct Raft {
    door: Arc<RequestHandler>,
}

/// Passes requests to the node.
struct RequestHandler {
    node: Mailbox,
    /// The node, after it was killed. It still answers requests.
    remains: Arc<Mutex<Option<Node>>>,
}

impl labapi::Raft for Raft {
    fn make(
        peers: Vec<ClientEnd>,
        me: usize,
        persister: Arc<Persister>,
        apply: Sender<ApplyMsg>,
    ) -> Self {
        let (events, mailbox) = unbounded();
        let node = Mailbox(events);
        let line = |(peer, end)| Line { peer, client: RaftClient::new(end), node: node.clone() };
        let lines = peers.into_iter().enumerate().map(line).collect();
        let remains = Arc::new(Mutex::new(None));

        let door = RequestHandler { node: node.clone(), remains: remains.clone() };
        spawn("node", move || {
            let left = Node::restore(me, persister, lines).run(&mailbox);
            *remains.lock() = Some(left);
            // Close the mailbox only now: a thread that finds it closed then finds the node in
            // `remains`.
            drop(mailbox);
        });
        spawn("applier", move || applier::run(&node, &apply));
        Self { door: Arc::new(door) }
    }

    fn services(&self) -> Vec<Service> {
        vec![self.door.clone().into_service()]
    }

    fn start(&self, command: Vec<u8>) -> Result<Started, NotLeader> {
        self.door.ask(|answer| Event::Start(command.clone(), answer))
    }

    fn state(&self) -> State {
        self.door.ask(Event::State)
    }

    fn snapshot(&self, index: u64, data: Vec<u8>) {
        self.door.ask(|answer| Event::Snapshot(index, data.clone(), answer));
    }

    fn kill(&self) {
        self.door.node.ask(Event::Kill);
    }
}

fn spawn(name: &str, run: impl FnOnce() + Send + 'static) {
    thread::Builder::new().name(name.to_owned()).spawn(run).expect("a thread can be started");
}

impl RequestHandler {
    /// Asks the node, also after it was killed.
    fn ask<T>(&self, event: impl Fn(Answer<T>) -> Event) -> T {
        self.node.ask(&event).unwrap_or_else(|| {
            let (answer, answered) = unbounded();
            let mut remains = self.remains.lock();
            remains.as_mut().expect("a killed node is here").take(event(answer));
            answered.try_recv().expect("a killed node answers at once")
        })
    }
}

/// The RPC handlers.
impl RaftRpc for RequestHandler {
    fn request_vote(&self, args: RequestVoteArgs) -> RequestVoteReply {
        self.ask(|answer| Event::RequestVote(args.clone(), answer))
    }

    fn append_entries(&self, args: AppendEntriesArgs) -> AppendEntriesReply {
        self.ask(|answer| Event::AppendEntries(args.clone(), answer))
    }

    fn install_snapshot(&self, args: InstallSnapshotArgs) -> InstallSnapshotReply {
        self.ask(|answer| Event::InstallSnapshot(args.clone(), answer))
    }
}

impl fmt::Debug for Raft {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Raft").finish_non_exhaustive()
    }
}
