//! The handlers that wait until their requests are applied. Rules K2, K4, K9.

use labrt::channel::{Receiver, Sender, bounded};

use crate::rpc::{Reply, RequestId};

#[derive(Debug)]
struct Waiter {
    id: RequestId,
    term: u64,
    answer: Sender<Reply>,
}

/// A waiter stays until its request is applied or its term ends, even if its handler has given up.
#[derive(Debug, Default)]
pub(crate) struct Waiters {
    list: Vec<Waiter>,
    watched_term: u64,
}

impl Waiters {
    pub(crate) fn add(&mut self, id: RequestId, term: u64) -> Receiver<Reply> {
        let (answer, receiver) = bounded(1);
        self.list.push(Waiter { id, term, answer });
        receiver
    }

    /// Returns `true` once for each term: the caller then starts the thread that watches it.
    pub(crate) fn begin_watching(&mut self, term: u64) -> bool {
        let is_new = term > self.watched_term;
        self.watched_term = self.watched_term.max(term);
        is_new
    }

    /// Several handlers may wait for one request, because requests are repeated.
    pub(crate) fn answer(&mut self, id: RequestId, reply: &Reply) {
        for waiter in self.list.extract_if(.., |waiter| waiter.id == id) {
            let _ = waiter.answer.try_send(reply.clone());
        }
    }

    pub(crate) fn give_up(&mut self, term: u64) {
        for waiter in self.list.extract_if(.., |waiter| waiter.term == term) {
            let _ = waiter.answer.try_send(Reply::Retry);
        }
    }
}
