//! The events of a node, and the mailbox in which they arrive.

use labapi::{ApplyMsg, NotLeader, Started, State};
use labrt::channel::{Sender, unbounded};

use crate::rpc::{
    AppendEntriesArgs, AppendEntriesReply, InstallSnapshotArgs, InstallSnapshotReply,
    RequestVoteArgs, RequestVoteReply,
};

/// Takes the answer to an event. If the node has ended, it is dropped without an answer.
pub(crate) type Answer<T> = Sender<T>;

/// An event that a node handles.
pub(crate) enum Event {
    // Requests from the service.
    Start(Vec<u8>, Answer<Result<Started, NotLeader>>),
    State(Answer<State>),
    Snapshot(u64, Vec<u8>, Answer<()>),
    /// The end of the node is the answer.
    Kill(#[expect(dead_code, reason = "dropped, never used")] Answer<()>),
    // Requests from peers.
    RequestVote(RequestVoteArgs, Answer<RequestVoteReply>),
    AppendEntries(AppendEntriesArgs, Answer<AppendEntriesReply>),
    InstallSnapshot(InstallSnapshotArgs, Answer<InstallSnapshotReply>),
    // A reply from a peer.
    Replied {
        peer: usize,
        ticket: u64,
        outcome: Outcome,
    },
    // The applier is ready for the next message.
    Next(Answer<ApplyMsg>),
}

/// A reply, with the request that it answers (S4).
pub(crate) enum Outcome {
    Vote(RequestVoteArgs, RequestVoteReply),
    Append(AppendEntriesArgs, AppendEntriesReply),
    Snapshot(InstallSnapshotArgs, InstallSnapshotReply),
}

/// Sends events to a node.
#[derive(Clone)]
pub(crate) struct Mailbox(pub(crate) Sender<Event>);

impl Mailbox {
    /// Sends an event. If the node has ended, nothing happens.
    pub(crate) fn tell(&self, event: Event) {
        let _ = self.0.send(event);
    }

    /// Sends an event, and waits for the node's answer. `None` if the node has ended.
    pub(crate) fn ask<T>(&self, event: impl FnOnce(Answer<T>) -> Event) -> Option<T> {
        let (answer, answered) = unbounded();
        self.tell(event(answer));
        answered.recv().ok()
    }
}
