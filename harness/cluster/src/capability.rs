//! The things that a test can need from a submission.

/// A submission in Rust is expected to have all of them. The runner for Go says which ones a solution
/// lacks. It skips the tests that need them, and the other tests leave out the steps that would.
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
}

impl Capability {
    /// All of them.
    pub const ALL: [Self; 5] = [
        Self::Persistence,
        Self::Snapshots,
        Self::VoteFields,
        Self::AppendFields,
        Self::SnapshotFields,
    ];
}
