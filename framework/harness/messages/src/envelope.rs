//! A message with its sender and receiver, from the point of view of one group.

use labrpc_host::{Direction, Message};

use crate::fields::{Field, Fields};
use crate::figure2::Request;
use crate::party::{GroupIndex, Parties, Party};

/// The RPCs of the paper.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// Figure 2.
    RequestVote,
    /// Asks whether a vote would be granted, and changes no state. Thesis, section 9.6.
    PreVote,
    /// Figure 2.
    AppendEntries,
    /// Figure 13.
    InstallSnapshot,
}

impl Kind {
    /// The kind of `request`, or `None` if the paper has no such request.
    #[doc(hidden)]
    pub fn from_request(request: &Request<'_>) -> Option<Self> {
        match request {
            Request::Vote { .. } | Request::PreVote { may_be_vote: Some(_) } => {
                Some(Self::RequestVote)
            }
            Request::PreVote { may_be_vote: None } => Some(Self::PreVote),
            Request::Append(_) => Some(Self::AppendEntries),
            Request::Snapshot(_) => Some(Self::InstallSnapshot),
            Request::Other(_) => None,
        }
    }
}

/// A request or a reply in the network. The numbers of servers are those of one group.
#[derive(Clone, Copy)]
pub struct Envelope<'a> {
    /// The message itself.
    pub message: &'a Message<'a>,
    /// The group that sees it.
    #[doc(hidden)]
    pub group: GroupIndex,
    /// The parties of the run.
    #[doc(hidden)]
    pub directory: &'a Parties,
}

impl Envelope<'_> {
    /// The party that made the call. It receives the reply.
    pub fn calling_party(&self) -> Party {
        self.directory.party(self.message.caller())
    }

    /// The party that handles the call.
    pub fn called_party(&self) -> Party {
        self.directory.party(self.message.called())
    }

    /// The server that made the call, if it is in this group.
    pub fn caller(&self) -> Option<usize> {
        self.calling_party().number_in(self.group)
    }

    /// The server that handles the call, if it is in this group.
    pub fn called(&self) -> Option<usize> {
        self.called_party().number_in(self.group)
    }

    /// Whether a server of the group sends or receives it.
    #[doc(hidden)]
    pub fn concerns_group(&self) -> bool {
        self.called().is_some() || self.caller().is_some()
    }

    /// The client that made the call.
    pub fn client(&self) -> Option<usize> {
        self.calling_party().client()
    }

    /// Whether it is a request, and not a reply.
    pub fn is_request(&self) -> bool {
        self.message.direction() == Direction::Request
    }

    /// The RPC; `None` if it is not one of the paper's.
    pub fn kind(&self) -> Option<Kind> {
        let method = self.message.method().method;
        let bytes = self.message.request_value().bytes();
        Kind::from_request(
            &self.directory.pre_votes(self.group).read(method, &Fields::parse(bytes)),
        )
    }

    /// The value of this field of the message, if it is a boolean.
    pub fn says(&self, field: Field) -> Option<bool> {
        Fields::parse(self.message.bytes()).says(field)
    }

    /// The term in the request.
    pub fn request_term(&self) -> Option<u64> {
        request_term(self.message)
    }

    /// Whether this message goes in `direction`, and belongs to a call of kind `of` that server
    /// `by` made.
    pub fn is_of(&self, direction: Direction, of: Kind, by: usize) -> bool {
        self.message.direction() == direction
            && self.caller() == Some(by)
            && self.kind() == Some(of)
    }
}

/// The term in the request of this call.
pub fn request_term(message: &Message<'_>) -> Option<u64> {
    Fields::parse(message.request_value().bytes()).number(Field::Term)
}
