//! Calls to peers. Each call has a thread of its own, which reports the result (S3).

use labrt::thread;

use crate::event::{Event, Mailbox, Outcome};
use crate::rpc::{AppendEntriesArgs, InstallSnapshotArgs, RaftClient, RequestVoteArgs, received};

/// A request to a peer.
pub(crate) enum Request {
    Vote(RequestVoteArgs),
    Append(AppendEntriesArgs),
    Snapshot(InstallSnapshotArgs),
}

/// The connection between a peer and this node.
pub(crate) struct Line {
    pub(crate) peer: usize,
    pub(crate) client: RaftClient,
    pub(crate) node: Mailbox,
}

impl Line {
    /// Sends a request, and does not wait. If a reply comes, the node gets it with this `ticket`.
    pub(crate) fn send(&self, ticket: u64, request: Request) {
        let peer = self.peer;
        let client = self.client.clone();
        let node = self.node.clone();
        thread::spawn(move || {
            if let Some(outcome) = call(&client, request) {
                node.tell(Event::Replied { peer, ticket, outcome });
            }
        });
    }
}

fn call(client: &RaftClient, request: Request) -> Option<Outcome> {
    Some(match request {
        Request::Vote(args) => {
            let reply = received(client.request_vote(&args))?;
            Outcome::Vote(args, reply)
        }
        Request::Append(args) => {
            let reply = received(client.append_entries(&args))?;
            Outcome::Append(args, reply)
        }
        Request::Snapshot(args) => {
            let reply = received(client.install_snapshot(&args))?;
            Outcome::Snapshot(args, reply)
        }
    })
}
