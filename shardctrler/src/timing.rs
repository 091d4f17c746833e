//! Durations (part 4A). Rules K2, K7.

use labrt::time::Duration;

/// How long a handler waits for its operation to be applied. A leader that is cut off does not know
/// it. After this time the others have probably elected a new leader, so the clerk should try
/// another server (K2).
pub(crate) const ANSWER_TIMEOUT: Duration = Duration::from_millis(500);

/// How long a clerk waits after all servers have said that they do not lead (K7).
pub(crate) const ELECTION_PAUSE: Duration = Duration::from_millis(50);
