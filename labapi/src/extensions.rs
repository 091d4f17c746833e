//! Optional items: a server's state in reports, the types of lab 5, and cheaper saves of large data.
//! They have their own module, so `use labapi::*` does not import them.

use std::collections::BTreeSet;

pub use crate::persister::{PrefixObserver, save_raft_state, with_prefix_observer};
pub use crate::shown_state::{StateLock, show_state};

/// The reason why a server does not transfer its leadership, confirm a read, or change the voters.
///
/// No test requires a particular reason.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, thiserror::Error)]
pub enum Declined {
    /// The method is not implemented. If a leader returns this, the tests report "not written yet".
    #[error("this Raft does not have this method")]
    Unsupported,
    /// This server does not lead, or has lost its leadership during the call.
    #[error("this server is not the leader")]
    NotLeader,
    /// The server cannot do it now. A later call may succeed.
    #[error("this server cannot do that now")]
    Busy,
}

/// The servers that count in elections and commits. A *quorum* has a majority of each set.
///
/// ```
/// use std::collections::BTreeSet;
/// use labapi::extensions::Voters;
///
/// let old = BTreeSet::from([0, 1, 2]);
/// let new = BTreeSet::from([2, 3, 4]);
/// let before = Voters::from(old.clone());
/// let joint = Voters { sets: BTreeSet::from([old, new]) };
/// assert!(before.sets.is_subset(&joint.sets));
/// ```
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Voters {
    /// One set of servers, or two during a joint consensus. No set is empty.
    pub sets: BTreeSet<BTreeSet<usize>>,
}

impl From<BTreeSet<usize>> for Voters {
    fn from(servers: BTreeSet<usize>) -> Self {
        Self { sets: BTreeSet::from([servers]) }
    }
}
