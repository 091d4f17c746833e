//! Rare coverage points that a run can reach. A randomized test finds a bug only if its runs reach
//! these points often enough.
//!
//! This list is frozen: it stays because `lab-harness` exports it. Define a new coverage point in
//! `lab_record::coverage`, and measure it in `lab-coverage`.

/// A coverage point: a state in which a typical bug shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Situation {
    /// A server leads for the second time.
    LeadsAgain,
    /// A server leads again soon after a client's request got stuck there. Its handler still waits,
    /// unless the service has noticed the change of the leader.
    LeadsAgainWhileHandlerWaits,
    /// A server votes in a term that it already knew.
    VoteInKnownTerm,
    /// A candidate gets a vote for an earlier term.
    LateVote,
    /// A leader gets an acknowledgement for an earlier term.
    LateAcknowledgement,
    /// A majority holds an entry that its leader must not commit yet (Figure 8).
    OldEntryOnMajority,
    /// A follower gets an entry that replaces one of its own.
    EntryReplaced,
    /// A server gets entries from the leader of an earlier term.
    RequestOfFormerLeader,
    /// A server gets entries that begin inside its snapshot.
    RequestBehindSnapshot,
    /// A server gets a snapshot whose last entry conflicts with its log.
    SnapshotOverConflict,
    /// A server restarts with a snapshot.
    RestartWithSnapshot,
    /// A client's request reaches a leader that does not know that it was replaced.
    ClientAtFormerLeader,
    /// A client's request arrives a second time.
    RepeatedClientRequest,
}
