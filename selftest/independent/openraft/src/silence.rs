//! Keeps a leader without a quorum from sending entries and snapshots (rule Q4).
//!
//! openraft pauses only the heartbeats of such a leader. If it hears no replies, it repeats its last
//! entries forever, and no follower starts an election. So the network pauses too, at the same times.

use std::sync::{Arc, Mutex, MutexGuard};

use labrt::time::Duration;
use openraft::async_runtime::WatchReceiver;
use openraft::errors::Unreachable;
use openraft::type_config::TypeConfigExt;
use openraft::type_config::alias::InstantOf;
use openraft::{Config, Instant as _};

use crate::types::{Node, Types};

/// Knows when the leader must be silent. The default never requires that.
#[derive(Clone, Default)]
pub(crate) struct Silence {
    phases: Arc<Mutex<Option<Phases>>>,
}

/// From the end of the lease on, a leader is silent and sends in turn, each for one `length`.
#[derive(Clone, Copy)]
struct Phases {
    lease_end: InstantOf<Types>,
    length: Duration,
}

impl Silence {
    /// Fails while the leader must be silent. After this error, openraft waits before it tries again.
    pub(crate) fn check_may_send(&self) -> Result<(), Unreachable<Types>> {
        let Some(Phases { lease_end, length }) = *self.phases() else { return Ok(()) };
        let overdue = Types::now().saturating_duration_since(lease_end);
        if overdue.is_zero() || (overdue.as_nanos() / length.as_nanos()) % 2 == 1 {
            return Ok(());
        }
        Err(Unreachable::from_string("this leader has no quorum"))
    }

    /// The task that follows the leader's lease in openraft's metrics.
    pub(crate) async fn follow_lease(self, node: Node, config: Arc<Config>) {
        let Some(length) = config.quorum_loss_probe_interval.map(Duration::from_millis) else {
            return;
        };
        let lease = Duration::from_millis(config.election_timeout_max);
        let mut watch = node.metrics();
        let mut vote = None;
        let mut voted_at = Types::now();
        while watch.changed().await.is_ok() {
            // This calls `labrt`, so it comes before the locks of std.
            let now = Types::now();
            let metrics = watch.borrow_watched();
            if vote != Some(metrics.vote) {
                vote = Some(metrics.vote);
                voted_at = now;
            }
            let heard_at = metrics.last_quorum_acked.map_or(voted_at, |time| time.into_inner());
            let phases = Phases { lease_end: heard_at + lease, length };
            *self.phases() = metrics.state.is_leader().then_some(phases);
        }
    }

    fn phases(&self) -> MutexGuard<'_, Option<Phases>> {
        self.phases.lock().expect("nothing panics under this lock")
    }
}
