//! Loses, delays and repeats the messages between the server and its clients.

use labrpc_host::{CallId, Direction, Hold, Message};
use labrt::time::Duration;

use super::cluster::{REPEATING_END, SingleServer};
use crate::core::flag::Flag;
use crate::versions::VersionedClient;

/// One message that the network keeps back. Its sender waits.
pub struct HeldMessage {
    hold: Hold,
    what: String,
    server: SingleServer,
}

impl HeldMessage {
    /// Waits until the message has been sent.
    pub fn wait(&self) {
        self.call();
    }

    /// Loses the message, as soon as it has been sent.
    pub fn lose(self) {
        self.hold.drop_message(self.call());
    }

    /// Lets the message arrive, as soon as it has been sent.
    pub fn deliver(self) {
        self.hold.release(self.call());
    }

    fn call(&self) -> CallId {
        let held = self.hold.wait(1, Duration::from_secs(5));
        self.server.reached(held, &self.what)[0].call()
    }
}

impl SingleServer {
    /// Holds back the next request of `client` that contains `text`, or the reply to it. This lets
    /// a test find a put by its value and a get by its key, whatever the submission names its RPCs.
    pub fn hold_next_with(
        &self,
        client: &VersionedClient,
        direction: Direction,
        text: &'static str,
    ) -> HeldMessage {
        self.hold_next(client.number(), direction, move |message| {
            message.request_value().bytes().windows(text.len()).any(|it| it == text.as_bytes())
        })
    }

    pub(super) fn hold_next(
        &self,
        client: usize,
        direction: Direction,
        is_wanted: impl Fn(&Message<'_>) -> bool + Send + Sync + 'static,
    ) -> HeldMessage {
        let has_one = Flag::default();
        let hold = self.hold(move |envelope| {
            envelope.client() == Some(client)
                && envelope.message.direction() == direction
                && is_wanted(envelope.message)
                && !has_one.set()
        });
        let what = match direction {
            Direction::Request => format!("a request of client {client}"),
            Direction::Reply => format!("a reply to client {client}"),
        };
        HeldMessage { hold, what, server: self.clone() }
    }

    /// Loses all requests of `client`, or all replies to it, until the network's `mend_all`. A call
    /// fails only after its handler has ended, so no copy of a request overtakes an earlier one.
    pub fn lose_all(&self, client: usize, direction: Direction) {
        let client = format!("client {client}");
        match direction {
            Direction::Request => self.network().cut(&client, self.name(0)),
            Direction::Reply => self.network().cut(self.name(0), &client),
        }
    }

    /// Delivers the last `count` requests of finished puts again, including those that were lost. A
    /// correct server refuses all of them.
    ///
    /// The network's own duplicates are unsuitable here: a duplicate could overtake its original,
    /// and then no clerk could report the put correctly.
    pub fn repeat_old_requests(&self, count: usize) {
        let requests = {
            let old = &self.shared.kind.clients.log.lock().old_requests;
            old[old.len().saturating_sub(count)..].to_vec()
        };
        for (method, bytes) in requests {
            self.network().call(REPEATING_END, method, bytes);
        }
    }
}
