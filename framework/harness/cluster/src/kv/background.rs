//! Runs an operation of a client in the background, and checks whether it waits or ends in time.

use std::sync::Arc;
use std::time::Duration;

use lab_rules::{Act, Breach, Moment, Violation, seconds};
use labrt::channel::{Receiver, unbounded};
use labrt::thread;
use labrt_host::now;

use super::client::Client;
use crate::core::world::World;

/// An operation of a client that runs while the scenario goes on.
pub struct Background {
    done: Receiver<Duration>,
    returned: Receiver<Client>,
    /// The number of its client.
    pub client: usize,
    what: String,
    began: Duration,
    world: Arc<World>,
}

impl Background {
    /// Starts `operation`. `what` names it in failure messages.
    pub fn start(
        mut client: Client,
        what: &'static str,
        operation: impl FnOnce(&mut Client) + Send + 'static,
    ) -> Self {
        let (sender, done) = unbounded();
        let (back, returned) = unbounded();
        let number = client.number;
        let world = client.world.clone();
        thread::spawn(move || {
            operation(&mut client);
            let _ = sender.send(now());
            let _ = back.send(client);
        });
        Self {
            done,
            returned,
            client: number,
            what: format!("{what} of client {number}"),
            began: now(),
            world,
        }
    }

    /// Whether the operation has ended.
    pub fn is_done(&self) -> bool {
        !self.done.is_empty()
    }

    /// Fails the test if the operation ends within the timeout `patience`. `why` explains why it
    /// must wait.
    pub fn check_waits(&self, patience: Duration, why: &str) {
        if let Ok(at) = self.done.recv_timeout(patience) {
            self.world.fail_by(
                Act::Answer { client: self.client, until: at },
                Breach::MINORITY_SERVES,
                format!("{} to wait: {why}", self.what),
                format!("it was done by {}", seconds(at)),
            );
        }
    }

    /// Fails the test unless the operation ends within `limit`.
    pub fn check_ends(&self, limit: Duration) {
        let why = "it still waits, although it reaches a majority";
        self.check_ends_or(limit, Breach::OPERATION_HANGS, why);
    }

    /// Waits until the client has finished all its operations, and returns it. Each operation may
    /// take `limit`, counted from now at the earliest.
    pub fn finish(self, limit: Duration) -> Client {
        let began = now();
        loop {
            let deadline = self.waits_since().map_or(now(), |since| since.max(began)) + limit;
            if let Ok(client) = self.returned.recv_timeout(deadline.saturating_sub(now())) {
                return client;
            }
            if let Some(since) = self.waits_since().filter(|it| *it.max(&began) + limit <= now()) {
                let expected = format!("{} to end in under {}", self.what, seconds(limit));
                let why = "it still waits, although it reaches a majority";
                let hangs = Violation::new(Breach::OPERATION_HANGS, expected, why).within(limit);
                self.world.fail_for_wait(hangs.recalling([Moment::Client(self.client, since)]));
            }
        }
    }

    /// The start time of the client's current operation, if one is under way.
    fn waits_since(&self) -> Option<Duration> {
        let history = self.world.history.lock();
        let last = history.operations().iter().rev().find(|it| it.client == self.client)?;
        last.returned.is_none().then_some(last.call)
    }

    /// Like [`check_ends`](Self::check_ends), but reports a hang as `breach`, with `why` as the
    /// reason.
    pub fn check_ends_or(&self, limit: Duration, breach: Breach, why: &str) {
        if self.done.recv_timeout(limit).is_err() {
            let expected = format!("{} to end in under {}", self.what, seconds(limit));
            let hangs = Violation::new(breach, expected, why).within(limit);
            self.world.fail_for_wait(hangs.recalling([Moment::Client(self.client, self.began)]));
        }
    }
}
