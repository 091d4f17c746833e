//! Stops a configuration change after a chosen number of messages, so that a fault can hit any
//! moment of the change, in any design.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use lab_harness::cluster::{Cluster, discard};
use lab_harness::messages::Envelope;
use lab_harness::rules::counted;
use lab_harness::rules::voters::ServerSet;
use labrpc_host::Hold;
use labrt_host::{Clock, clock};

use super::targets::Operator;

/// `Stopped::after` returns after this time at the latest.
const WAIT_MAX: Duration = Duration::from_secs(3);

/// A change whose further messages are held.
#[must_use = "dropping it lets the held messages cross all cuts"]
pub(crate) struct Stopped {
    hold: Hold,
    passed_count: usize,
}

impl Stopped {
    /// Gives `target` to the leader, and lets the first `count` of the `chosen` messages pass. Returns when the
    /// next one is held, or when a server has applied the last configuration change.
    pub(crate) fn after(
        cluster: &Cluster,
        target: &ServerSet,
        count: usize,
        chosen: impl Fn(&Envelope<'_>) -> bool + Send + Sync + 'static,
    ) -> Self {
        cluster.describe_phase(&format!("each leader gets the target configuration {target:?}"));
        let sent = Arc::new(AtomicUsize::new(0));
        let counter = sent.clone();
        let hold =
            cluster.hold(move |it| chosen(it) && count <= counter.fetch_add(1, Ordering::SeqCst));
        let is_held = || count < sent.load(Ordering::SeqCst);
        let alone = target.clone().into();
        let mut operator = Operator::new(cluster, &cluster.everyone(), Some(target));
        operator.work_until(WAIT_MAX, |_| is_held() || cluster.voters() == alone);
        if is_held() {
            let messages = counted(count, "message", "messages");
            cluster.describe_phase(&format!("the test stops that change after {messages}"));
        }
        Self { hold, passed_count: sent.load(Ordering::SeqCst).min(count) }
    }

    /// Loses the held messages, and lets new ones pass. Returns how many had passed.
    pub(crate) fn resume(self) -> usize {
        discard(self.hold);
        self.passed_count
    }
}

/// Runs `story` several times: with its fault after the whole change, before the first message, and
/// at up to `between` random moments, spread evenly. `story` takes the count for
/// [`Stopped::after`], and returns the result of [`Stopped::resume`].
pub(crate) fn sweep(cluster: &Cluster, between: usize, mut story: impl FnMut(usize) -> usize) {
    let length = story(usize::MAX);
    story(0);
    // Under the real clock each round costs real time, so there is only one.
    let rounds = if clock() == Some(Clock::Virtual) { between } else { 1 }.min(length);
    for round in 0..rounds {
        story(1 + cluster.random(round * length / rounds..(round + 1) * length / rounds));
    }
}
