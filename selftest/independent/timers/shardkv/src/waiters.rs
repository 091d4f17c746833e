//! The handlers that wait for their requests to be applied. Rules K2, K4.

use labrt::channel::{Receiver, Sender, bounded};

use crate::rpc::{Reply, RequestId};

/// The waiting handlers. One that has given up stays here until its request is applied or its term
/// ends.
#[derive(Debug, Default)]
pub(crate) struct Waiters {
    waiters: Vec<Waiter>,
}

#[derive(Debug)]
struct Waiter {
    /// An index would not do, because another request may take it (K4).
    id: RequestId,
    term: u64,
    answer: Sender<Reply>,
}

impl Waiters {
    /// Adds a handler whose request went into the log in `term`. Its reply comes from the result.
    pub(crate) fn add(&mut self, id: RequestId, term: u64) -> Receiver<Reply> {
        let (answer, reply) = bounded(1);
        self.waiters.push(Waiter { id, term, answer });
        reply
    }

    /// Answers all handlers of a request. There may be several, because clerks repeat requests.
    pub(crate) fn answer(&mut self, id: RequestId, reply: &Reply) {
        self.release(|waiter| waiter.id == id, reply);
    }

    /// Tells the handlers of `term` that this server no longer leads it.
    pub(crate) fn end_term(&mut self, term: u64) {
        self.release(|waiter| waiter.term == term, &Reply::Retry);
    }

    fn release(&mut self, is_meant: impl Fn(&Waiter) -> bool, reply: &Reply) {
        for waiter in self.waiters.extract_if(.., |waiter| is_meant(waiter)) {
            // This fails only if the handler has given up.
            let _ = waiter.answer.try_send(reply.clone());
        }
    }
}
