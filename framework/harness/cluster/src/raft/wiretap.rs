//! Records the messages of a cluster, to check them or to send them again.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use lab_messages::{EntryId, Field, Fields, Kind, Numbering, Request};
use labgob::Value;
use labrpc::MethodName;
use labrpc_host::{CallId, Stage};
use parking_lot::Mutex;

use super::cluster::Cluster;

/// A request between two servers, or the reply to one.
#[derive(Clone, Debug)]
pub struct RecordedMessage {
    /// The RPC.
    pub kind: Kind,
    /// The term in the request.
    pub term: Option<u64>,
    /// The called method.
    pub method: MethodName,
    /// The number of the call. A request and its reply have the same one.
    pub call: CallId,
    /// The calling server; `None` if the caller is not a server of this cluster.
    pub from: Option<usize>,
    /// The called server.
    pub to: usize,
    /// The content.
    pub bytes: Vec<u8>,
    /// When the message reached the recorded stage: sent or delivered.
    pub at: Duration,
    stage: Stage,
    numbering: Numbering,
}

impl RecordedMessage {
    pub(crate) fn fields(&self) -> Fields<'_> {
        Fields::parse(&self.bytes).numbered(self.numbering)
    }

    /// The value of this field.
    pub(crate) fn value(&self, field: Field) -> Option<Value<'_>> {
        self.fields().value(field)
    }

    /// Whether it has fields that the paper does not have.
    pub(crate) fn has_extras(&self) -> bool {
        self.fields().has_extras()
    }

    /// The value of this field, if it is a number.
    pub fn number(&self, field: Field) -> Option<u64> {
        self.fields().number(field)
    }

    /// The value of this field, if it is a boolean.
    pub fn says(&self, field: Field) -> Option<bool> {
        self.fields().says(field)
    }

    /// The entries of an AppendEntries, each with the bytes of its command.
    pub fn entries(&self) -> Vec<(EntryId, &[u8])> {
        let Request::Append(args) = Request::of(self.method.method, &self.fields()) else {
            return Vec::new();
        };
        let entries = (args.prev.index + 1..).zip(args.entries);
        entries
            .filter_map(|(index, entry)| {
                Some((EntryId { index, term: entry?.term }, entry?.command.bytes()))
            })
            .collect()
    }
}

/// Records all messages of the paper's RPCs from its creation on, in order.
#[derive(Clone, Default)]
pub struct Wiretap {
    messages: Arc<Mutex<Vec<RecordedMessage>>>,
    /// Sender, receiver and time of every request, also of RPCs that the paper does not have.
    sent: Arc<Mutex<Vec<(usize, usize, Duration)>>>,
    /// The terms in the vote requests of each server. They have their own list, because scenarios
    /// poll them every millisecond.
    candidacies: Arc<Mutex<BTreeMap<usize, Vec<u64>>>>,
}

impl Wiretap {
    /// Begins to record the messages of `cluster`.
    pub fn on(cluster: &Cluster) -> Self {
        let tap = Self::default();
        let Self { messages, sent, candidacies } = tap.clone();
        cluster.tap(move |stage, envelope| {
            if !matches!(stage, Stage::RequestSent | Stage::ReplySent | Stage::ReplyDelivered) {
                return;
            }
            let from = envelope.caller();
            let at = labrt_host::now();
            let Some(to) = envelope.called() else { return };
            if let (Stage::RequestSent, Some(from)) = (stage, from) {
                sent.lock().push((from, to, at));
            }
            let Some(kind) = envelope.kind() else { return };
            let message = envelope.message;
            let term = envelope.request_term();
            if let (Stage::RequestSent, Kind::RequestVote, Some(from)) = (stage, kind, from) {
                candidacies.lock().entry(from).or_default().extend(term);
            }
            messages.lock().push(RecordedMessage {
                kind,
                term,
                method: message.method(),
                call: message.call(),
                from,
                to,
                bytes: message.bytes().to_vec(),
                at,
                stage,
                numbering: envelope.directory.numbering(),
            });
        });
        tap
    }

    /// The wanted messages that have reached this stage, in order.
    pub fn all(
        &self,
        stage: Stage,
        wanted: impl Fn(&RecordedMessage) -> bool,
    ) -> Vec<RecordedMessage> {
        let messages = self.messages.lock();
        messages.iter().filter(|it| it.stage == stage && wanted(it)).cloned().collect()
    }

    /// The wanted requests, in the order in which they were sent.
    pub fn requests(&self, wanted: impl Fn(&RecordedMessage) -> bool) -> Vec<RecordedMessage> {
        self.all(Stage::RequestSent, wanted)
    }

    /// The requests that were sent after `begin`, in order.
    pub fn requests_after(&self, begin: Duration) -> Vec<RecordedMessage> {
        let messages = self.messages.lock();
        let later = &messages[messages.partition_point(|message| message.at <= begin)..];
        later.iter().filter(|it| it.stage == Stage::RequestSent).cloned().collect()
    }

    /// The times after `begin` at which `from` has sent a request to `to`, or to any server if that
    /// is `None`. A follower sends requests only when it asks for votes.
    pub fn sent_since(&self, begin: Duration, from: usize, to: Option<usize>) -> Vec<Duration> {
        let is_to = |sent: usize| to.is_none_or(|to| to == sent);
        let sent = self.sent.lock();
        let sent = sent.iter().filter(|(by, to, at)| *by == from && is_to(*to) && begin < *at);
        sent.map(|(.., at)| *at).collect()
    }

    /// The highest term in which `server` started an election.
    pub fn last_candidacy(&self, server: usize) -> Option<u64> {
        // The requests of a term leave together, so the last few have the highest one.
        self.candidacies.lock().get(&server)?.iter().rev().take(16).copied().max()
    }
}
