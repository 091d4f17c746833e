//! The log (part 2B; in part 2D it no longer begins at index 1).

use serde::{Deserialize, Serialize};

/// One entry of the log. The first index is 1.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entry {
    /// The term of the leader that made it.
    pub term: u64,
    /// The command that the service passed to `start`.
    pub command: Vec<u8>,
}

// 2B: give the log a type of its own now. In part 2D, an index is no longer a position in a `Vec`
// (N7).
