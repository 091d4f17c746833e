//! The data of a recorded run: its calls, the actions of its servers, and the operations of its
//! clients.

use std::collections::BTreeMap;
use std::time::Duration;

use labapi::{Config, SaveChange, State};
use labrt_host::Place;
use smallvec::SmallVec;

use super::threads::{Context, Threads};
use crate::linearizability::KvInput;
use crate::messages::Reply;
use crate::party::{GroupIndex, Party};

#[derive(Default)]
pub(crate) struct Record {
    /// In the order in which they were sent. A request that arrives twice is two calls.
    pub(crate) calls: Vec<Call>,
    /// The places in `calls`, by the network's number of the call.
    pub(crate) numbers: BTreeMap<u64, SmallVec<[usize; 1]>>,
    pub(crate) deeds: Vec<Deed>,
    /// Each entry that a leader has sent, by its group, index and term.
    pub(crate) entries: BTreeMap<(GroupIndex, u64, u64), SentEntry>,
    pub(crate) operations: Vec<Operation>,
    pub(crate) queries: Vec<Query>,
    pub(crate) configs: Vec<(Duration, Config)>,
    pub(crate) threads: Threads,
    /// The party on each machine.
    pub(crate) machines: BTreeMap<u32, Party>,
    pub(crate) byte_count: usize,
}

pub(crate) struct Call {
    pub(crate) from: Party,
    pub(crate) to: Party,
    pub(crate) method: &'static str,
    pub(crate) rpc: Rpc,
    /// Empty if there is a `summary`.
    pub(crate) request: Vec<u8>,
    /// The words for a long request of a leader. It may repeat its whole log in each one.
    pub(crate) summary: Option<String>,
    pub(crate) request_bytes: usize,
    pub(crate) sent: Duration,
    pub(crate) sender: Option<Context>,
    pub(crate) arrived: Option<Duration>,
    /// Whether the network has delivered this request before.
    pub(crate) is_copy: bool,
    /// The thread that handles it.
    pub(crate) handler: Option<u64>,
    pub(crate) reply: Option<(Duration, Vec<u8>)>,
    pub(crate) delivered: Option<Duration>,
    /// The first line that the caller reached after the call had ended.
    pub(crate) resumed_at: Option<Place>,
}

/// The meaning of a request for Raft.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Rpc {
    Vote {
        term: u64,
    },
    /// It has the entries after `prev`, up to `last`.
    Append {
        term: u64,
        prev: u64,
        last: u64,
        commit: u64,
    },
    Snapshot {
        term: u64,
        last: u64,
    },
    Other,
}

/// An action of a server.
#[derive(Clone, Copy)]
pub(crate) struct Deed {
    pub(crate) at: Duration,
    pub(crate) by: Party,
    pub(crate) action: Action,
    pub(crate) context: Option<Context>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Action {
    /// The number is a place in [`Record::calls`].
    Sends(usize),
    Answers(usize),
    Delivers(u64),
    DeliversSnapshot(u64),
    Saves(SaveChange),
    /// `start` has returned this index.
    Accepts(u64),
    Tells(State),
    Restarts,
}

pub(crate) struct SentEntry {
    pub(crate) at: Duration,
    pub(crate) by: Party,
    pub(crate) command: Vec<u8>,
    /// The term of the latest leader that has sent it.
    pub(crate) latest_term: u64,
}

pub(crate) struct Operation {
    pub(crate) client: usize,
    pub(crate) words: String,
    /// `None` unless it is for a key/value service with a log.
    pub(crate) input: Option<KvInput>,
    pub(crate) called: Duration,
    pub(crate) returned: Option<Duration>,
}

/// A server or a clerk has got a configuration from the controller.
pub(crate) struct Query {
    pub(crate) at: Duration,
    pub(crate) by: Party,
    /// `None` for the latest one.
    pub(crate) asked: Option<u64>,
    pub(crate) got: u64,
}

impl Rpc {
    pub(crate) fn term(self) -> Option<u64> {
        match self {
            Self::Vote { term } | Self::Append { term, .. } | Self::Snapshot { term, .. } => {
                Some(term)
            }
            Self::Other => None,
        }
    }

    /// The last index that a follower has if it accepts this request of a leader.
    pub(crate) fn last(self) -> Option<u64> {
        match self {
            Self::Append { last, .. } | Self::Snapshot { last, .. } => Some(last),
            Self::Vote { .. } | Self::Other => None,
        }
    }

    /// The index up to which a follower may commit if it accepts this request.
    pub(crate) fn confirmed(self) -> u64 {
        match self {
            Self::Append { last, commit, .. } => last.min(commit),
            Self::Snapshot { last, .. } => last,
            Self::Vote { .. } | Self::Other => 0,
        }
    }

    pub(crate) fn is_heartbeat(self) -> bool {
        matches!(self, Self::Append { prev, last, .. } if prev == last)
    }

    pub(crate) fn is_vote(self) -> bool {
        matches!(self, Self::Vote { .. })
    }

    pub(crate) fn is_snapshot(self) -> bool {
        matches!(self, Self::Snapshot { .. })
    }
}

impl Call {
    pub(crate) fn answered(&self) -> Option<Duration> {
        self.reply.as_ref().map(|(at, _)| *at)
    }

    /// The fields of the reply to a request of Raft.
    pub(crate) fn raft_reply(&self) -> Option<Reply> {
        self.rpc.term()?;
        Some(Reply::read(&self.reply.as_ref()?.1))
    }

    /// Whether a follower has accepted it, or a voter has granted it.
    pub(crate) fn is_accepted(&self) -> bool {
        self.raft_reply().is_some_and(|reply| {
            let has_no_later_term = reply.term <= self.rpc.term();
            reply.success.or(reply.vote_granted).unwrap_or(has_no_later_term)
        })
    }
}

impl Operation {
    /// Whether the clerk made this call during the operation.
    pub(crate) fn has(&self, call: &Call) -> bool {
        call.from == Party::Client(self.client)
            && self.called <= call.sent
            && self.returned.is_none_or(|returned| call.sent <= returned)
    }
}

impl Party {
    pub(crate) fn group(self) -> Option<GroupIndex> {
        match self {
            Self::Server(server) => Some(server.group),
            Self::Client(_) | Self::Test => None,
        }
    }
}
