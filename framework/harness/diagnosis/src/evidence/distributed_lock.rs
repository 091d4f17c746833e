//! The trail of the distributed lock of lab 1: its gets and puts, with their answers. It uses the
//! operations, because the messages of the fake store show neither.

use lab_cluster::ClientRequest;
use lab_history::versions::{Answer, Request};
use lab_messages::Party;
use lab_rules::{Violation, seconds};
use lab_trace::Operation;
use labapi::PutOutcome;

use super::failed_run::FailedRun;

/// The number of writes to show: the holder's put, the put that frees the lock, and the next
/// holder's put.
const WRITES_MAX: usize = 3;
/// The number of the client's own operations to show. One round of a lock's loop has a get and a
/// put.
const OWN_MAX: usize = 2;

impl FailedRun<'_> {
    pub(super) fn follow_lock(&mut self, violation: &Violation) {
        let call = self.wrong_answer(violation).or_else(|| self.waiting_operation(violation));
        let Some(client) = call.map(|call| call.client) else { return self.explain_stuck_call() };
        self.add_store_operations(client);
        self.add_waits(Party::Client(client));
    }

    /// Adds the last gets and puts of `client`'s lock to the trail. Returns `false` unless the
    /// client has a lock that has used the store.
    pub(super) fn add_store_operations(&mut self, client: usize) -> bool {
        let operations = &self.trace.operations;
        let is_of_lock = |it: &Operation| it.client == client && key_of(it).is_none();
        let answered = || operations.iter().rev().filter(|it| it.returned.is_some());
        let own = answered().filter(|it| it.client == client && key_of(it).is_some());
        let own: Vec<&Operation> = own.take(OWN_MAX).collect();
        if own.is_empty() || !operations.iter().any(is_of_lock) {
            return false;
        }
        let writes = answered().filter(|it| key_of(it) == key_of(own[0]) && may_have_written(it));
        let mut told: Vec<&Operation> = writes.take(WRITES_MAX).collect();
        // The report quotes the line of the last step first.
        told.reverse();
        told.extend(own.iter().rev());
        for operation in told {
            self.add_store_operation(operation);
        }
        true
    }

    fn add_store_operation(&mut self, operation: &Operation) {
        let Operation { client, request, end: Some(end), answer, .. } = operation else {
            return;
        };
        let line = self.calls_of(operation).first().and_then(|call| self.sending_line(call));
        let text = format!(
            "at {}, client {client} got {answer} for {request}",
            seconds(self.trace.time_of(*end))
        );
        self.add_event(Party::Client(*client), *end, text, line);
    }
}

fn key_of(operation: &Operation) -> Option<&str> {
    match &operation.request {
        ClientRequest::Versioned(key, _) => Some(key),
        _ => None,
    }
}

fn may_have_written(operation: &Operation) -> bool {
    let has_outcome = |outcome| operation.answer == Answer::Outcome(outcome).to_string();
    matches!(operation.request, ClientRequest::Versioned(_, Request::Put { .. }))
        && (has_outcome(PutOutcome::Done) || has_outcome(PutOutcome::Maybe))
}
