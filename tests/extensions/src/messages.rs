//! Delays or loses chosen messages.

use std::time::Duration;

use lab_harness::cluster::{Cluster, drop_all};
use lab_harness::messages::{Envelope, Kind};
use labrt::channel::{Sender, bounded};
use labrt::thread;
use labrt_host::now;

use crate::background::Repeating;

/// A solution may rely on each call to return, so held messages arrive after this time at the latest.
const HOLD_MAX: Duration = Duration::from_secs(8);

/// Messages that are held.
#[must_use = "dropping it releases the messages"]
pub(crate) struct Late(Sender<()>);

impl Late {
    pub(crate) fn release(self) {
        drop(self.0);
    }

    /// Loses the messages that are still held.
    pub(crate) fn lose(self) {
        let _ = self.0.send(()); // After `HOLD_MAX`, nothing is held.
    }
}

/// Holds the messages of the next `window_ms` for which `is_late` is true.
pub(crate) fn hold_next(
    cluster: &Cluster,
    window_ms: u64,
    is_late: impl Fn(&Envelope<'_>) -> bool + Send + Sync + 'static,
) -> Late {
    let until = now() + Duration::from_millis(window_ms);
    let hold = cluster.hold(move |it| now() < until && is_late(it));
    let cluster = cluster.clone();
    let (keep, released) = bounded(0);
    thread::spawn(move || {
        // The wait also ends when `keep` is dropped.
        if released.recv_timeout(HOLD_MAX).is_ok() {
            drop_all(&hold);
        }
        if !hold.list().is_empty() {
            cluster.describe_phase("the held messages arrive");
        }
        drop(hold);
    });
    Late(keep)
}

/// Loses the requests for which `is_lost` is true. Unlike a cut, this lets replies on the same link
/// pass.
pub(crate) fn lose_requests(
    cluster: &Cluster,
    is_lost: impl Fn(&Envelope<'_>) -> bool + Send + Sync + 'static,
) -> Repeating {
    let lost = cluster.hold(move |it| it.is_request() && is_lost(it));
    Repeating::start(usize::MAX, move || {
        thread::sleep(Duration::from_millis(20));
        drop_all(&lost);
    })
}

/// Loses all vote requests, but no pre-votes. Elections then begin and fail, so terms rise while
/// the logs stay the same.
pub(crate) fn lose_vote_requests(cluster: &Cluster) -> Repeating {
    cluster.describe_phase("for a while, each RequestVote that is no pre-vote is lost");
    lose_requests(cluster, |it| it.kind() == Some(Kind::RequestVote))
}
