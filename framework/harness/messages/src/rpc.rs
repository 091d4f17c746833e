//! A summary of a request, with only its numbers, so that it can outlive the message's bytes.

use crate::figure2::Request;

/// The meaning of a request for Raft.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[allow(missing_docs, reason = "the paper explains these names")]
pub enum Rpc {
    PreVote,
    Vote {
        term: u64,
    },
    /// An AppendEntries with the entries after `prev`, up to `last`.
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
    #[default]
    Other,
}

impl Rpc {
    /// The numbers of this request.
    pub fn from_request(request: &Request<'_>) -> Self {
        match request {
            Request::PreVote { .. } => Self::PreVote,
            Request::Vote { term, .. } => Self::Vote { term: *term },
            Request::Append(args) => Self::Append {
                term: args.term,
                prev: args.prev.index,
                last: args.prev.index + args.entries.len() as u64,
                commit: args.leader_commit,
            },
            Request::Snapshot(args) => Self::Snapshot { term: args.term, last: args.last.index },
            Request::Other(_) => Self::Other,
        }
    }

    /// The term of the request. `None` for a pre-vote, and for a request that the paper does not
    /// have.
    pub fn term(self) -> Option<u64> {
        match self {
            Self::Vote { term } | Self::Append { term, .. } | Self::Snapshot { term, .. } => {
                Some(term)
            }
            Self::PreVote | Self::Other => None,
        }
    }

    /// The last index that a follower has if it accepts this request of a leader.
    pub fn last(self) -> Option<u64> {
        match self {
            Self::Append { last, .. } | Self::Snapshot { last, .. } => Some(last),
            Self::Vote { .. } | Self::PreVote | Self::Other => None,
        }
    }

    /// The index up to which a follower may commit if it accepts this request.
    pub fn confirmed(self) -> u64 {
        match self {
            Self::Append { last, commit, .. } => last.min(commit),
            Self::Snapshot { last, .. } => last,
            Self::Vote { .. } | Self::PreVote | Self::Other => 0,
        }
    }

    /// Whether it is an AppendEntries without entries.
    pub fn is_heartbeat(self) -> bool {
        matches!(self, Self::Append { prev, last, .. } if prev == last)
    }

    /// Whether it is a RequestVote, and no pre-vote.
    pub fn is_vote(self) -> bool {
        matches!(self, Self::Vote { .. })
    }

    /// Whether it is an InstallSnapshot.
    pub fn is_snapshot(self) -> bool {
        matches!(self, Self::Snapshot { .. })
    }
}
