//! The handlers that wait for an operation (part 4A). Rules G1, K2, K4.

use labrt::channel::{Receiver, Sender, unbounded};

use crate::rpc::{Reply, RequestId};

/// The handlers that wait for an operation to be applied.
///
/// Each waits for a request, not for an index in the log: `start` may return an index more than
/// once, and another operation may be applied there (G1, K4). Several handlers may wait for the same
/// request, if a clerk or the network has repeated it.
#[derive(Debug, Default)]
pub(crate) struct Waiters {
    waiting: Vec<Waiter>,
    last_ticket: u64,
}

#[derive(Debug)]
struct Waiter {
    request: RequestId,
    /// The term in which the request was started.
    term: u64,
    ticket: u64,
    answer: Sender<Reply>,
}

/// A handler's place among the waiters.
pub(crate) struct Ticket {
    number: u64,
    /// Receives the answer. Closed if this server will not answer.
    pub(crate) answer: Receiver<Reply>,
}

impl Waiters {
    /// Adds a handler that waits for `request`, which was started in `term`.
    pub(crate) fn add(&mut self, request: RequestId, term: u64) -> Ticket {
        let (sender, answer) = unbounded();
        self.last_ticket += 1;
        self.waiting.push(Waiter { request, term, ticket: self.last_ticket, answer: sender });
        Ticket { number: self.last_ticket, answer }
    }

    /// Answers all handlers that wait for `request`, because it was applied (K2).
    pub(crate) fn answer(&mut self, request: RequestId, reply: &Reply) {
        for waiter in self.waiting.extract_if(.., |waiter| waiter.request == request) {
            let _ = waiter.answer.send(reply.clone()); // the handler may have just given up
        }
    }

    /// Removes a handler that has given up.
    pub(crate) fn remove(&mut self, ticket: &Ticket) {
        self.waiting.retain(|waiter| waiter.ticket != ticket.number);
    }

    /// Dismisses the handlers of requests that were started in `term`, because this server no
    /// longer leads it. Those requests may be lost (K2).
    pub(crate) fn dismiss(&mut self, term: u64) {
        self.waiting.retain(|waiter| waiter.term != term);
    }

    /// Dismisses all handlers, because this server applies nothing more (K2).
    pub(crate) fn dismiss_all(&mut self) {
        self.waiting.clear();
    }
}
