//! How fast a leader sends to one peer (part 2B). Rules B4, C5, R3, N6.
//!
//! ```text
//!   Probe          -> Wait      the leader sent a message or a snapshot
//!   Wait           -> Stream    the peer acknowledged everything that was sent
//!   Wait or Stream -> Probe     the peer refused
//! ```
//!
//! The leader sends ahead only to peers that follow. A peer that has just refused would also refuse
//! the next messages, so it gets one message at a time.

use labrt::time::Instant;

/// Whether the leader may send the next message before it has a reply.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Pace {
    /// The leader does not know yet where the two logs agree. It may send one message.
    Probe,
    /// That message is under way. Until the peer has acknowledged everything, the leader sends only
    /// heartbeats. If the message was lost, the peer refuses one of them.
    Wait,
    /// The peer follows. The leader sends without waiting for replies.
    Stream,
}

/// The leader's view of a peer, in addition to next and match index.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Progress {
    /// Whether the leader may send the next message before it has a reply.
    pub(crate) pace: Pace,
    /// How often next index has fallen back. A refusal of an older message has no new information
    /// and must not move next index again (L5, S4).
    pub(crate) fall_back_count: u64,
    /// When the next heartbeat to this peer is due (E9).
    pub(crate) heartbeat_due: Instant,
}

impl Progress {
    /// The view of a new leader: a heartbeat is due at once, and shows whether the logs agree.
    pub(crate) fn new(now: Instant) -> Self {
        Self { pace: Pace::Probe, fall_back_count: 0, heartbeat_due: now }
    }
}
