//! The threads that wait for a command (part 4B). Rules K2, K4.

use labrt::channel::{Receiver, Sender, unbounded};

use crate::command::CommandId;
use crate::rpc::Reply;

/// The threads that wait for a command to be applied.
///
/// Each waits for a command, not for an index in the log: `start` may return an index more than
/// once, and another command may be applied there (K4). Several threads may wait for the same
/// command, if a clerk, a group or the network has repeated it.
#[derive(Debug, Default)]
pub(crate) struct Waiters {
    waiting: Vec<Waiter>,
    last_ticket: u64,
}

#[derive(Debug)]
struct Waiter {
    command: CommandId,
    /// The term in which the command was started.
    term: u64,
    ticket: u64,
    answer: Sender<Reply>,
}

/// A thread's place among the waiters.
pub(crate) struct Ticket {
    number: u64,
    /// Receives the reply to a request. Closed if the wait ends without a reply.
    pub(crate) answer: Receiver<Reply>,
}

impl Waiters {
    /// Adds a thread that waits for `command`, which was started in `term`.
    pub(crate) fn add(&mut self, command: CommandId, term: u64) -> Ticket {
        let (sender, answer) = unbounded();
        self.last_ticket += 1;
        self.waiting.push(Waiter { command, term, ticket: self.last_ticket, answer: sender });
        Ticket { number: self.last_ticket, answer }
    }

    /// Answers all threads that wait for `command`, because it was applied (K2).
    pub(crate) fn answer(&mut self, command: CommandId, reply: &Reply) {
        for waiter in self.waiting.extract_if(.., |waiter| waiter.command == command) {
            let _ = waiter.answer.send(reply.clone()); // the thread may have just given up
        }
    }

    /// Wakes all threads that wait for `command`, because it was applied and has no reply.
    pub(crate) fn wake(&mut self, command: CommandId) {
        self.waiting.retain(|waiter| waiter.command != command);
    }

    /// The lowest term of a command that a thread waits for.
    pub(crate) fn oldest_term(&self) -> Option<u64> {
        self.waiting.iter().map(|waiter| waiter.term).min()
    }

    /// Removes a thread that has given up.
    pub(crate) fn remove(&mut self, ticket: &Ticket) {
        self.waiting.retain(|waiter| waiter.ticket != ticket.number);
    }

    /// Dismisses the threads of commands that were started in `term`, because this server no
    /// longer leads it. Those commands may be lost (K2).
    pub(crate) fn dismiss(&mut self, term: u64) {
        self.waiting.retain(|waiter| waiter.term != term);
    }

    /// Dismisses all threads, because this server applies nothing more (K2).
    pub(crate) fn dismiss_all(&mut self) {
        self.waiting.clear();
    }
}
