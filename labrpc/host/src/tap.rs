//! Taps: callbacks that see every message of a network, at each stage of its life.

use std::sync::OnceLock;
use std::time::Duration;

use crate::message::Message;

/// See [`Network::tap`](crate::Network::tap).
type Tap = dyn Fn(&Event<'_>) + Send + Sync;

/// One stage of one message.
pub struct Event<'a> {
    /// The stage that the message has reached.
    pub stage: Stage,
    /// The message. For the stages of a reply, this is the reply.
    pub message: Message<'a>,
    /// The time since the start of the run.
    pub at: Duration,
}

/// The stages of a message's life.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Stage {
    /// A caller has made a call. Every call begins with this, even one that reaches nobody.
    RequestSent,
    /// The request has arrived; the handler begins.
    RequestDispatched,
    /// The request has arrived a second time; the handler begins again.
    DuplicateDispatched,
    /// The request will never arrive. A duplicate that gets lost has no such stage.
    RequestDropped(Cause),
    /// The handler has returned, and its reply has left the server.
    ReplySent,
    /// The reply has arrived; the caller goes on.
    ReplyDelivered,
    /// The reply will never arrive.
    ReplyDropped(Cause),
}

/// Why a message never arrives.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Cause {
    /// The end is disabled or cut off, or no server has the name.
    Unreachable,
    /// An unreliable network or a hold has dropped it. A reply is also lost if its link was cut,
    /// its end disabled, or its server replaced while the handler ran.
    Lost,
    /// The machine of its sender or receiver has crashed.
    Crashed,
    /// It is the reply to a duplicate, and nobody waits for it.
    Duplicate,
}

/// The taps of a network, as a linked list. It only grows, so reading it needs no lock.
#[derive(Default)]
pub(crate) struct Taps(OnceLock<(Box<Tap>, Box<Taps>)>);

impl Taps {
    pub(crate) fn push(&self, tap: Box<Tap>) {
        if let Err((tap, _)) = self.0.set((tap, Box::default())) {
            self.0.wait().1.push(tap);
        }
    }

    pub(crate) fn show(&self, event: &Event<'_>) {
        if let Some((tap, later)) = self.0.get() {
            tap(event);
            later.show(event);
        }
    }
}
