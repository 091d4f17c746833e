//! The types of the optional lab 5. They have their own module, so `use labapi::*` does not import them.

/// The reason why a server does not transfer its leadership, or does not confirm a read.
///
/// No test demands a particular reason.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, thiserror::Error)]
pub enum Declined {
    /// This Raft does not have the method. If a leader says so, the tests report "not written yet".
    #[error("this Raft does not have this method")]
    Unsupported,
    /// This server does not lead, or has lost its leadership during the call.
    #[error("this server is not the leader")]
    NotLeader,
    /// The server cannot do it now. A later call may succeed.
    #[error("this server cannot do that now")]
    Busy,
}
