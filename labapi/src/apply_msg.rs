//! The messages from a Raft to its service.

/// A message from a Raft to its service: the next committed command, or a snapshot that replaces
/// many commands.
///
/// A server sends each index once, in order, without gaps (rule C3). After the command at index
/// `i` comes the command at `i + 1`, or a snapshot that ends after `i`.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum ApplyMsg {
    /// A committed log entry.
    Command {
        /// Its index in the log. The first is 1.
        index: u64,
        /// The bytes that were given to [`Raft::start`](crate::Raft::start). They are empty for a
        /// no-op entry, which a leader may append when its term begins (paper §8). A service skips
        /// it, and never gives an empty command to `start`.
        command: Vec<u8>,
    },
    /// A snapshot that came from the leader, or that the server found at its restart. The service
    /// replaces all its state with it (Figure 13, rule N1).
    Snapshot {
        /// The index of the last entry that the snapshot covers.
        index: u64,
        /// The term of that entry.
        term: u64,
        /// The bytes that a service gave to [`Raft::snapshot`](crate::Raft::snapshot), on this
        /// server or on another one.
        data: Vec<u8>,
    },
}

impl ApplyMsg {
    /// The log index of the command, or of the last entry that the snapshot covers.
    pub fn index(&self) -> u64 {
        match self {
            Self::Command { index, .. } | Self::Snapshot { index, .. } => *index,
        }
    }
}
