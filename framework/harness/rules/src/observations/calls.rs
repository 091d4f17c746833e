//! The RPCs between servers that are still in flight.

use lab_messages::{EntryId, Request, Rpc};
use smallvec::SmallVec;

use super::log_end::LogEnd;
use super::saves::SavedState;

/// A call from one server to another: its request, and the state of the receiver when it arrived.
#[derive(Clone, Debug, Default)]
pub(crate) struct OpenCall {
    pub(crate) from: usize,
    /// The receiver. It is known when the request is dispatched.
    pub(super) to: usize,
    pub(crate) term: u64,
    pub(super) rpc: Rpc,
    pub(super) content: Content,
    /// The number of handlers that have not returned. A duplicated request can have several.
    pub(super) running: u32,
    pub(super) was_dispatched: bool,
    /// Whether the caller has its reply, or will never get one.
    pub(super) is_over: bool,
    pub(crate) arrival: Arrival,
    pub(super) granted: bool,
    pub(super) succeeded: bool,
    /// The term of the receiver when it replied.
    pub(super) answered_in: u64,
    /// The highest index in the reply. It may be a commit index, or the last index that the
    /// receiver holds.
    pub(crate) index_max: u64,
}

#[derive(Clone, Debug, Default)]
pub(super) enum Content {
    /// A pre-vote. No check judges it, but its reply may contain a commit index.
    #[default]
    PreVote,
    /// A request that the paper does not have, and the highest number in it.
    Other {
        index_max: u64,
    },
    Vote {
        last: EntryId,
    },
    Append {
        prev: EntryId,
        leader_commit: u64,
        extra_number: Option<u64>,
        /// The terms of the entries; `None` if they cannot be read.
        entries: Option<SmallVec<u64, 4>>,
    },
    Snapshot {
        last: EntryId,
        /// Whether the message has the complete snapshot. If so, a server that has answered has the
        /// snapshot.
        is_whole: bool,
    },
}

/// The state of a server when a request was first dispatched to it.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Arrival {
    pub(crate) shown_term: u64,
    /// The highest term of any server that this server had heard from.
    pub(crate) met_term: u64,
    pub(crate) log_end: LogEnd,
    /// The server's saves so far. Set only if the request's last entry or snapshot is new to the
    /// server.
    pub(crate) saves: Option<SavedState>,
    /// Whether the request has arrived before.
    pub(crate) is_repeated: bool,
}

impl OpenCall {
    /// A call of server `from`.
    pub(super) fn new(from: usize, request: &Request<'_>) -> Self {
        let (term, content) = match request {
            Request::Vote { term, last } => (*term, Content::Vote { last: *last }),
            Request::Append(args) => {
                let prev = args.prev;
                let leader_commit = args.leader_commit;
                let entries = args.entries.iter().map(|entry| Some((*entry)?.term)).collect();
                (
                    args.term,
                    Content::Append {
                        prev,
                        leader_commit,
                        extra_number: args.extra_number,
                        entries,
                    },
                )
            }
            Request::Snapshot(args) => {
                let is_whole = args.is_whole == Some(true);
                (args.term, Content::Snapshot { last: args.last, is_whole })
            }
            Request::PreVote { .. } => (0, Content::PreVote),
            Request::Other(args) => {
                (args.term.unwrap_or_default(), Content::Other { index_max: args.index_max })
            }
        };
        Self { from, to: from, term, rpc: Rpc::from_request(request), content, ..Self::default() }
    }

    /// A placeholder for some call that leader `from` has made in `term`.
    pub(super) fn from_leader(from: usize, term: u64) -> Self {
        Self { from, term, ..Self::default() }
    }

    /// Whether it is an AppendEntries without entries.
    pub(crate) fn is_heartbeat(&self) -> bool {
        matches!(&self.content, Content::Append { entries: Some(terms), .. } if terms.is_empty())
    }

    /// The last entry that a success confirms; `None` for a vote request.
    pub(crate) fn confirmed_entry(&self) -> Option<EntryId> {
        match &self.content {
            Content::PreVote | Content::Other { .. } | Content::Vote { .. } => None,
            Content::Append { prev, entries, .. } => {
                let entries = entries.as_deref()?;
                let term = entries.last().copied().unwrap_or(prev.term);
                Some(EntryId { index: prev.index + entries.len() as u64, term })
            }
            Content::Snapshot { last, .. } => Some(*last),
        }
    }
}
