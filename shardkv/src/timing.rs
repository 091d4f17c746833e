//! Durations (part 4B). Rules K2, M8, M11.

use labrt::time::Duration;

/// How long a thread waits for its command to be applied. A leader that is cut off does not know
/// it. After this time the others have probably elected a new leader (K2).
pub(crate) const ANSWER_TIMEOUT: Duration = Duration::from_millis(500);

/// How often a leader asks for the next configuration, and sends leaving shards again (M8).
pub(crate) const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// How long a clerk waits if no server of the owner has answered, and there is no newer
/// configuration (M11).
pub(crate) const RETRY_PAUSE: Duration = Duration::from_millis(50);
