//! The snapshots that the services have made, so that the checks can recognize them in messages and
//! saves.

/// The service that makes the snapshots of a cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SnapshotSource {
    /// The battery's own service, which reports each snapshot to the checkers.
    Battery,
    /// A service of the submission. The harness does not see when it makes a snapshot.
    Submission,
}

/// The snapshot for each index. It is the same on every server.
pub(crate) struct Snapshots {
    pub(crate) source: SnapshotSource,
    made: Vec<(u64, Box<[u8]>)>,
}

impl Snapshots {
    pub(super) fn new(source: SnapshotSource) -> Self {
        Self { source, made: Vec::new() }
    }

    pub(super) fn add(&mut self, index: u64, data: &[u8]) {
        if self.made.iter().all(|(known, _)| *known != index) {
            self.made.push((index, data.into()));
        }
    }

    /// The highest index that a snapshot can have; `committed` is the highest index that can be
    /// committed.
    pub(crate) fn index_max(&self, committed: u64) -> u64 {
        match self.source {
            SnapshotSource::Battery => {
                self.made.iter().map(|(index, _)| *index).max().unwrap_or_default()
            }
            SnapshotSource::Submission => committed,
        }
    }

    /// The indexes for which the service has made exactly this snapshot.
    pub(crate) fn indexes_of(&self, data: &[u8]) -> impl Iterator<Item = u64> {
        let same = self.made.iter().filter(move |(_, made)| **made == *data);
        same.map(|(index, _)| *index)
    }
}
