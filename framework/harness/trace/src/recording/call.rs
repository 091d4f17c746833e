//! One call in the trace, with its decoded request and reply.

use std::ops::Deref;
use std::time::Duration;

use lab_messages::{EntryId, Party, Reply, Rpc, cut, in_brief};
use lab_report::EventId;
use labgob::Value;
use labrt_host::Place;
use smallvec::SmallVec;

use super::threads::Context;

const KEPT_BYTES_MAX: usize = 2000;
const DETAIL_CHARS_MAX: usize = 240;

/// A request, and everything that happened to it.
#[derive(Clone)]
pub struct Call {
    /// The calling party.
    pub from: Party,
    /// The called party.
    pub to: Party,
    /// The server in whose name the test calls.
    pub scripted_peer: Option<usize>,
    /// The called method.
    pub method: &'static str,
    /// The meaning of the request for Raft.
    pub rpc: Rpc,
    /// The entry that the request names: the previous one, or the last one of a log or a snapshot.
    pub entry: EntryId,
    /// The terms of its entries, as pairs of a term and a count. This saves memory, because a
    /// leader may repeat its whole log in each request.
    pub terms: SmallVec<(u64, usize), 1>,
    /// The contents of the request.
    pub request: Body,
    /// The time at which the request left.
    pub sent: Duration,
    /// The line that sent it.
    pub place: Place,
    /// The thread that sent it.
    pub sender: Option<Context>,
    /// The time at which its handler began.
    pub arrived: Option<Duration>,
    /// If the network has duplicated the request: the index of the original call.
    pub original: Option<usize>,
    /// The thread that handles it.
    pub handler: Option<u64>,
    /// The time and the contents of the reply.
    pub reply: Option<(Duration, Body)>,
    /// The meaning of the reply, also for a pre-vote.
    pub answer: Option<Reply>,
    /// The time at which the reply arrived.
    pub delivered: Option<Duration>,
    /// The first line that the caller reached after the call had ended.
    pub resumed_at: Option<Place>,
    /// The events of its stages.
    pub events: CallEvents,
}

/// The identifiers of the events of a [`Call`].
#[derive(Clone, Copy)]
pub struct CallEvents {
    /// The request has left.
    pub sent: EventId,
    /// The handler has begun.
    pub arrived: Option<EventId>,
    /// The reply has left.
    pub answered: Option<EventId>,
    /// The reply has arrived.
    pub delivered: Option<EventId>,
}

impl CallEvents {
    pub(super) fn new(sent: EventId) -> Self {
        Self { sent, arrived: None, answered: None, delivered: None }
    }
}

/// The bytes of a message. They are empty if the trace has kept only a summary.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Body {
    bytes: Vec<u8>,
    /// The size in the network.
    pub byte_count: usize,
    /// The two texts that replace the bytes: a brief one for a sentence, and a detailed one for the
    /// picture.
    summary: Option<Box<(String, String)>>,
}

impl Body {
    pub(super) fn whole(bytes: &[u8]) -> Self {
        Self { bytes: bytes.to_vec(), byte_count: bytes.len(), summary: None }
    }

    /// Replaces the bytes of a long message by a summary.
    pub(super) fn shortened(self) -> Self {
        if self.byte_count <= KEPT_BYTES_MAX {
            return self;
        }
        let summary = Some(Box::new((self.in_brief(), self.detail())));
        Self { bytes: Vec::new(), summary, ..self }
    }

    fn in_brief(&self) -> String {
        self.summary.as_ref().map_or_else(|| in_brief(Value::new(self)), |it| it.0.clone())
    }

    /// The fields of the message, as the picture shows them.
    pub fn detail(&self) -> String {
        if let Some(summary) = &self.summary {
            return summary.1.clone();
        }
        cut(Value::new(self).to_string(), DETAIL_CHARS_MAX)
    }
}

impl Deref for Body {
    type Target = [u8];

    fn deref(&self) -> &[u8] {
        &self.bytes
    }
}

impl Call {
    /// The time at which the reply left.
    pub fn answered(&self) -> Option<Duration> {
        self.reply.as_ref().map(|(at, _)| *at)
    }

    /// The fields of the reply to a request of Raft.
    pub fn raft_reply(&self) -> Option<Reply> {
        self.rpc.term().and(self.answer)
    }

    /// Whether a follower has accepted the request, or a voter has granted it.
    pub fn is_accepted(&self) -> bool {
        self.raft_reply().is_some_and(|reply| {
            let has_no_later_term = reply.term <= self.rpc.term();
            reply.success.or(reply.vote_granted).unwrap_or(has_no_later_term)
        })
    }

    /// The fields of the reply to a pre-vote.
    pub fn pre_vote_reply(&self) -> Option<Reply> {
        if self.rpc == Rpc::PreVote { self.answer } else { None }
    }

    /// Whether both calls got the same reply. Compares the bodies, because their shortened
    /// descriptions may hide a difference.
    pub fn has_reply_of(&self, other: &Self) -> bool {
        self.reply.as_ref().map(|(_, body)| body) == other.reply.as_ref().map(|(_, body)| body)
    }

    /// Whether the network has delivered this request before.
    pub fn is_copy(&self) -> bool {
        self.original.is_some()
    }

    /// The term of each entry. It is 0 for one that cannot be read.
    pub fn terms(&self) -> Vec<u64> {
        self.terms.iter().flat_map(|(term, count)| std::iter::repeat_n(*term, *count)).collect()
    }

    /// The method and the fields of the request, for a sentence.
    pub fn describe_request(&self) -> String {
        format!("{} {}", self.method, self.request.in_brief())
    }

    /// The fields of the reply, for a sentence.
    pub fn describe_reply(&self) -> String {
        self.reply.as_ref().map_or("nothing".to_owned(), |(_, body)| body.in_brief())
    }
}
