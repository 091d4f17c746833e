//! openraft's state machine. The real one is the service, so this one only queues messages for it.

use std::io;
use std::sync::Arc;

use futures_util::{Stream, TryStreamExt};
use labapi::ApplyMsg;
use labrt::channel::Sender;
use openraft::storage::{EntryResponder, RaftStateMachine};
use openraft::type_config::alias::SnapshotMetaOf;

use crate::disk::Disk;
use crate::members::Members;
use crate::snapshots::Snapshots;
use crate::types::{LogId, ServiceSnapshot, Snapshot, StoredMembership, Types, record_of};

pub(crate) struct StateMachine {
    last_applied: Option<LogId>,
    /// An unbounded queue, so that a slow service does not block the executor.
    deliveries: Sender<ApplyMsg>,
    snapshots: Snapshots,
    disk: Arc<Disk>,
    members: Members,
}

impl StateMachine {
    /// Begins after the snapshot on the disk, which the service reads itself.
    pub(crate) fn new(
        deliveries: Sender<ApplyMsg>,
        snapshots: Snapshots,
        disk: Arc<Disk>,
        members: Members,
    ) -> Self {
        if let Some(snapshot) = disk.snapshot() {
            members.record(snapshot.last_included.index, snapshot.membership);
        }
        Self { last_applied: disk.last_included(), deliveries, snapshots, disk, members }
    }

    fn deliver(&self, message: ApplyMsg) {
        // This fails only if the applier has ended, and then nobody wants the message.
        let _ = self.deliveries.try_send(message);
    }
}

impl RaftStateMachine<Types> for StateMachine {
    type SnapshotData = Vec<u8>;
    type SnapshotBuilder = Snapshots;

    async fn applied_state(&mut self) -> io::Result<(Option<LogId>, StoredMembership)> {
        let membership = self.last_applied.and_then(|id| self.members.at(id.index));
        Ok((self.last_applied, membership.unwrap_or_default()))
    }

    async fn apply<S>(&mut self, mut entries: S) -> io::Result<()>
    where
        S: Stream<Item = io::Result<EntryResponder<Types>>> + Unpin + Send,
    {
        while let Some((entry, responder)) = entries.try_next().await? {
            self.last_applied = Some(entry.log_id);
            let index = entry.log_id.index;
            let (_, command, membership) = record_of(entry);
            if let Some(membership) = membership {
                self.members.record(index, StoredMembership::new(self.last_applied, membership));
            }
            // The service does not know of the membership at index 0.
            if 0 < index {
                self.deliver(ApplyMsg::Command { index, command });
            }
            if let Some(responder) = responder {
                responder.send(());
            }
        }
        Ok(())
    }

    async fn get_snapshot_builder(&mut self) -> Snapshots {
        self.snapshots.clone()
    }

    async fn install_snapshot(
        &mut self,
        meta: &SnapshotMetaOf<Types>,
        data: Vec<u8>,
    ) -> io::Result<()> {
        let snapshot = ServiceSnapshot::new(meta, data);
        self.disk.write_snapshot(snapshot.clone()).await;
        let ServiceSnapshot { last_included, membership, data } = snapshot;
        self.members.record(last_included.index, membership);
        self.last_applied = Some(last_included);
        let index = last_included.index;
        let term = last_included.leader_id.term;
        self.deliver(ApplyMsg::Snapshot { index, term, data });
        Ok(())
    }

    async fn get_current_snapshot(&mut self) -> io::Result<Option<Snapshot>> {
        Ok(self.disk.snapshot().map(ServiceSnapshot::into_native))
    }
}
