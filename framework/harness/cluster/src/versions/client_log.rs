//! Records each get and put, and what the network did with its messages.

use std::collections::{BTreeMap, BTreeSet};

use lab_history::versions::{Answer, History, Operation, Request};
use lab_rules::v_versions::Delivery;
use labapi::PutOutcome;
use labrpc::MethodName;
use labrpc_host::{CallId, Message, Stage};
use labrt_host::now;

/// A request as the network carried it.
pub(crate) type SentRequest = (MethodName, Vec<u8>);

/// The record of everything that the clients of a server have done.
#[derive(Default)]
pub(crate) struct ClientLog {
    pub(crate) history: History,
    pub(crate) answered_count: u64,
    /// The requests of finished puts that a correct server refuses from now on.
    pub(crate) old_requests: Vec<SentRequest>,
    /// How the network treated the last finished operation of each client.
    pub(crate) deliveries: BTreeMap<usize, Delivery>,
    /// The highest version that an answer has shown, for each key.
    versions: BTreeMap<String, u64>,
    /// The calls of each client's current operation.
    calls: BTreeMap<usize, Calls>,
}

#[derive(Default)]
struct Calls {
    requests: Vec<SentRequest>,
    /// The requests whose reply has arrived.
    answered: Vec<SentRequest>,
    /// The calls whose reply has not arrived.
    unanswered: BTreeSet<CallId>,
    /// The unanswered calls that the network has not lost yet.
    travelling: BTreeSet<CallId>,
    delivery: Delivery,
}

impl Calls {
    fn see(&mut self, stage: Stage, message: &Message<'_>) {
        let call = message.call();
        let delivery = &mut self.delivery;
        match stage {
            Stage::RequestSent => {
                // A clerk with a timeout of its own no longer waits for an earlier call. That
                // call's reply may still be in flight, or may have arrived during the clerk's
                // pause.
                let request = (message.method(), message.bytes().to_vec());
                let has_timed_out = !self.travelling.is_empty() || self.answered.contains(&request);
                delivery.is_repeated |= has_timed_out || !self.unanswered.is_empty();
                delivery.has_missed_reply |= has_timed_out;
                self.unanswered.insert(call);
                self.travelling.insert(call);
                self.requests.push(request);
            }
            Stage::RequestDropped(_) => {
                self.travelling.remove(&call);
            }
            Stage::ReplyDropped(_) => delivery.has_missed_reply |= self.travelling.remove(&call),
            Stage::ReplyDelivered => {
                self.answered.push((message.method(), message.request_value().bytes().to_vec()));
                self.travelling.remove(&call);
                delivery.is_repeat_answered |=
                    self.unanswered.remove(&call) && delivery.is_repeated;
            }
            _ => {}
        }
    }
}

impl ClientLog {
    /// Records that a client calls an operation. Returns the operation's number, and a version that
    /// its key is known to have reached.
    pub(crate) fn begin(&mut self, client: usize, key: &str, request: Request) -> (usize, u64) {
        self.calls.insert(client, Calls::default());
        let known = self.versions.get(key).copied().unwrap_or_default();
        (self.history.call(client, key, request, now()), known)
    }

    /// Records that a message of `client` has reached this stage.
    pub(crate) fn see(&mut self, client: usize, stage: Stage, message: &Message<'_>) {
        if let Some(calls) = self.calls.get_mut(&client) {
            calls.see(stage, message);
        }
    }

    /// Records that operation `number` has returned. Its key had at least version `known` at the
    /// call.
    pub(crate) fn end(
        &mut self,
        number: usize,
        known: u64,
        answer: Answer,
    ) -> (Operation, Delivery) {
        let operation = self.history.end(number, answer, now());
        let calls = self.calls.remove(&operation.client).unwrap_or_default();
        operation.has_missed_reply = calls.delivery.has_missed_reply;
        operation.request_count = calls.requests.len();
        let shown = match (&operation.request, operation.answer()) {
            (Request::Put { version, .. }, Some(Answer::Outcome(PutOutcome::Done))) => {
                version.saturating_add(1)
            }
            (_, Some(Answer::Found(Some(found)))) => found.version,
            _ => 0,
        };
        // Leave out a put whose version the key has not reached yet: a late copy could still take
        // effect.
        if matches!(operation.request, Request::Put { version, .. } if version <= known.max(shown))
        {
            self.old_requests.extend(calls.requests);
        }
        let highest = self.versions.entry(operation.key.clone()).or_default();
        *highest = shown.max(*highest);
        self.answered_count += 1;
        self.deliveries.insert(operation.client, calls.delivery);
        (operation.clone(), calls.delivery)
    }
}
