//! The capabilities that a test can require of a submission.

/// Something that a test can require of a submission. A submission in Rust is expected to have
/// every capability. The runner for Go declares which ones a solution lacks, and skips the tests
/// that need them. The other tests leave out the steps that would need them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Capability {
    /// Its servers save their state, so a test may restart them.
    Persistence,
    /// A test may ask its servers for snapshots.
    Snapshots,
    /// RequestVote and its reply have the fields of Figure 2.
    VoteFields,
    /// AppendEntries, its entries and its reply have the fields of Figure 2.
    AppendFields,
    /// InstallSnapshot and its reply have the fields of Figure 13.
    SnapshotFields,
    /// A randomized test may deliver a request twice. MIT's network never does.
    Duplicates,
    /// Its service makes progress while callers reach a leader that is cut off from its peers, and while
    /// the controller does not answer. MIT's course lets it wait until such a fault ends.
    ProgressInPartitions,
    /// Its sharded service copes with a later configuration that has no groups.
    NoGroups,
    /// Its group IDs and configuration numbers have all 64 bits.
    LargeNumbers,
    /// Its controller is a client, and a new one finishes the change of one that has failed.
    ControllerRecovery,
}

impl Capability {
    /// Every capability.
    pub const ALL: [Self; 10] = [
        Self::Persistence,
        Self::Snapshots,
        Self::VoteFields,
        Self::AppendFields,
        Self::SnapshotFields,
        Self::Duplicates,
        Self::ProgressInPartitions,
        Self::NoGroups,
        Self::LargeNumbers,
        Self::ControllerRecovery,
    ];
}
