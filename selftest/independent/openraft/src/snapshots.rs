//! Hands the service's snapshots to openraft.
//!
//! In the lab, the service decides when to make a snapshot. openraft wants to ask for one. So the
//! service's snapshot waits here as an offer, and a task tells openraft to ask.

use std::io;
use std::sync::{Arc, Mutex, MutexGuard};

use labrt::time::Duration;
use openraft::RaftSnapshotBuilder;
use openraft::async_runtime::WatchReceiver;
use tokio::sync::Notify;

use crate::disk::Disk;
use crate::executor;
use crate::types::{LogId, Node, ServiceSnapshot, Snapshot, Types};

/// How long openraft gets to take an offer, before the adapter repeats it.
const TRIGGER_PATIENCE: Duration = Duration::from_millis(50);

#[derive(Clone)]
pub(crate) struct Snapshots {
    /// The service's latest snapshot.
    offer: Arc<Mutex<Option<ServiceSnapshot>>>,
    offer_changed: Arc<Notify>,
    disk: Arc<Disk>,
}

impl Snapshots {
    pub(crate) fn new(disk: Arc<Disk>) -> Self {
        Self { offer: Arc::default(), offer_changed: Arc::default(), disk }
    }

    /// Offers `snapshot` to openraft, unless there is a later one.
    pub(crate) fn offer(&self, snapshot: ServiceSnapshot) {
        let latest = self.last_offered().max(self.disk.last_included());
        if latest < Some(snapshot.last_included) {
            *self.offered() = Some(snapshot);
            self.offer_changed.notify_one();
        }
    }

    /// The task that tells openraft to take each offer.
    pub(crate) async fn run_trigger(self, node: Node) {
        loop {
            self.offer_changed.notified().await;
            let wanted = self.last_offered();
            // openraft ignores the trigger while it builds a snapshot, so one may not be enough.
            while last_taken(&node) < wanted {
                if node.trigger().snapshot().await.is_err() {
                    return;
                }
                let mut metrics = node.metrics();
                let taken = metrics.wait_until(move |metrics| wanted <= metrics.snapshot);
                let _ = executor::timeout(executor::sleep(TRIGGER_PATIENCE), taken).await;
            }
        }
    }

    fn last_offered(&self) -> Option<LogId> {
        self.offered().as_ref().map(|snapshot| snapshot.last_included)
    }

    fn offered(&self) -> MutexGuard<'_, Option<ServiceSnapshot>> {
        self.offer.lock().expect("nothing panics under this lock")
    }
}

/// The last entry in the snapshot that openraft knows of.
fn last_taken(node: &Node) -> Option<LogId> {
    node.metrics().borrow_watched().snapshot
}

impl RaftSnapshotBuilder<Types> for Snapshots {
    type SnapshotData = Vec<u8>;

    async fn build_snapshot(&mut self) -> io::Result<Snapshot> {
        let offer = self.offered().clone();
        let Some(snapshot) = offer else {
            return Err(io::Error::other("openraft wants a snapshot, but the service made none"));
        };
        self.disk.write_snapshot(snapshot.clone()).await;
        Ok(snapshot.into_native())
    }
}
