//! The faults that can happen to a message, and the plan for each call.
//!
//! All random decisions about a call are drawn when it is made, under one lock, in the order of the
//! calls. So one seed gives one history, even if the calls later end in another order.

use std::collections::BTreeMap;
use std::time::Duration;

use rand::RngExt;
use rand::rngs::ChaCha8Rng;

use crate::registry::PartyId;

/// Unreliable network: a request is delayed by at most this many milliseconds (27 values, from 0).
const SHORT_DELAY_MS: u64 = 26;
/// Unreliable network: of 1000 requests, and of 1000 replies, this many are lost.
const LOST_PER_MILLE: u32 = 100;
/// A call that reaches no server fails after at most this many milliseconds.
const NO_ANSWER_MS: u64 = 99;
/// Replaces `NO_ANSWER_MS` if long delays are on.
const NO_ANSWER_LONG_MS: u64 = 6999;
/// The time after which such a call fails if `refuses_at_once` is set.
const REFUSAL_TIME: Duration = Duration::from_millis(1);
/// Long reordering: 600 of 900 replies are late.
const REORDERED: u32 = 600;
const REORDERED_OF: u32 = 900;
/// A late reply takes 200 ms more, and a random time. The network first draws a maximum below
/// 2000 ms, and then a time up to it.
const REORDERED_MIN_MS: u64 = 200;
const REORDERED_SPREAD_MS: u64 = 2000;

/// A delay drawn uniformly from a range, to the nanosecond, both ends included.
///
/// ```
/// use labrpc_host::Delay;
/// use std::time::Duration;
/// let delay = Delay::uniform(Duration::from_micros(50), Duration::from_millis(2));
/// assert_eq!(delay, Delay::uniform(Duration::from_millis(2), Duration::from_micros(50)));
/// ```
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Delay {
    min: Duration,
    max: Duration,
}

impl Delay {
    /// No delay, and no timer.
    pub const NONE: Self = Self { min: Duration::ZERO, max: Duration::ZERO };

    /// Any delay between the two, in either order.
    pub fn uniform(one: Duration, other: Duration) -> Self {
        Self { min: one.min(other), max: one.max(other) }
    }

    /// Draws a delay. Draws no number if the delay is fixed.
    pub(crate) fn sample(self, random: &mut ChaCha8Rng) -> Duration {
        let width = u64::try_from((self.max - self.min).as_nanos()).unwrap_or(u64::MAX);
        match width {
            0 => self.min,
            _ => self.min + Duration::from_nanos(random.random_range(0..=width)),
        }
    }
}

/// The link from one party to another. It carries requests from the first party to the second, and
/// replies of the first party to calls from the second.
#[derive(Clone, Copy, Default)]
pub(crate) struct Link {
    /// No message passes. A request does not reach its server. A reply never arrives, and the
    /// caller waits as long as for an unreachable server.
    pub(crate) is_cut: bool,
    /// How long messages travel, instead of the network's latency.
    pub(crate) latency: Option<Delay>,
    /// Replies take this much longer than requests.
    pub(crate) reply_delay: Delay,
}

/// Requests that arrive a second time. The handler runs again, and its second reply is dropped. The
/// network looks up the destination when the duplicate arrives. So a late duplicate can reach a
/// later incarnation of the server. It is lost if the end is disabled or the link is cut at that time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Duplicates {
    /// How many of 1000 delivered requests arrive twice.
    pub per_mille: u32,
    /// How long after the first delivery. [`Delay::NONE`] means at once.
    pub delay: Delay,
}

/// The network-wide switches and the settings of single links.
#[derive(Default)]
pub(crate) struct Faults {
    pub(crate) unreliable: bool,
    pub(crate) long_delays: bool,
    /// Whether a call that reaches no server fails within a millisecond.
    pub(crate) refuses_at_once: bool,
    pub(crate) long_reordering: bool,
    /// Whether a message still arrives if its sender crashes while it travels.
    pub(crate) crashed_traffic_arrives: bool,
    pub(crate) latency: Delay,
    pub(crate) duplicates: Option<Duplicates>,
    pub(crate) links: BTreeMap<(PartyId, PartyId), Link>,
}

/// The decisions about a call to a server that can be reached, drawn in advance. The request or the
/// reply may still be lost.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Plan {
    /// The request arrives, or is lost, after this time.
    pub(crate) request_delay: Duration,
    pub(crate) request_lost: bool,
    /// The request arrives again this long after its first arrival.
    pub(crate) duplicate_after: Option<Duration>,
    pub(crate) reply_lost: bool,
    /// The reply arrives this long after the handler has returned.
    pub(crate) reply_delay: Duration,
}

impl Faults {
    /// How long a call waits before it fails, if it reaches no server.
    pub(crate) fn no_answer_after(&self, may_be_long: bool, random: &mut ChaCha8Rng) -> Duration {
        if self.refuses_at_once {
            return REFUSAL_TIME;
        }
        let is_long = may_be_long && self.long_delays;
        let longest = if is_long { NO_ANSWER_LONG_MS } else { NO_ANSWER_MS };
        Duration::from_millis(random.random_range(0..=longest))
    }

    /// Draws the plan for a call from `source` to the server `destination`.
    pub(crate) fn plan(
        &self,
        source: PartyId,
        destination: PartyId,
        random: &mut ChaCha8Rng,
    ) -> Plan {
        let mut plan = Plan {
            request_delay: self.latency(source, destination).sample(random),
            reply_delay: self.latency(destination, source).sample(random),
            ..Plan::default()
        };
        plan.reply_delay += self.link(destination, source).reply_delay.sample(random);
        if self.unreliable {
            plan.request_delay += Duration::from_millis(random.random_range(0..=SHORT_DELAY_MS));
            plan.request_lost = one_of(LOST_PER_MILLE, 1000, random);
            plan.reply_lost = one_of(LOST_PER_MILLE, 1000, random);
        }
        if self.long_reordering && one_of(REORDERED, REORDERED_OF, random) {
            let below = random.random_range(0..REORDERED_SPREAD_MS);
            plan.reply_delay +=
                Duration::from_millis(REORDERED_MIN_MS + random.random_range(0..=below));
        }
        if let Some(Duplicates { per_mille, delay }) = self.duplicates
            && one_of(per_mille, 1000, random)
        {
            plan.duplicate_after = Some(delay.sample(random));
        }
        plan
    }

    fn link(&self, source: PartyId, destination: PartyId) -> Link {
        self.links.get(&(source, destination)).copied().unwrap_or_default()
    }

    /// Whether the link from `source` to `destination` is cut.
    pub(crate) fn is_cut(&self, source: PartyId, destination: PartyId) -> bool {
        self.link(source, destination).is_cut
    }

    fn latency(&self, source: PartyId, destination: PartyId) -> Delay {
        self.link(source, destination).latency.unwrap_or(self.latency)
    }
}

/// Returns true in `hits` of `of` cases. Draws no number if the result is certain.
fn one_of(hits: u32, of: u32, random: &mut ChaCha8Rng) -> bool {
    match hits {
        0 => false,
        hits if of <= hits => true,
        hits => random.random_range(0..of) < hits,
    }
}
