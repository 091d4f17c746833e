//! Durations (parts 2A, 5A, 5B). Rules E4, E9, R3, Q2, Q4, T2, F2.

use std::ops::RangeInclusive;

use labrt::rand;
use labrt::time::Duration;

/// The longest time between two messages to a peer: ten heartbeats a second at most (E9). The next
/// heartbeat also reveals a lost message (R3).
pub(crate) const HEARTBEAT_INTERVAL: Duration = Duration::from_millis(100);

/// How long a server waits for its leader before it starts an election. Several heartbeats, so that
/// one or two may be lost. Far less than the five seconds that the tests allow for a new leader, so
/// that one or two elections may fail (E4, E9).
const ELECTION_TIMEOUT_MILLIS: RangeInclusive<u64> = 400..=800;

/// How long a follower refuses candidates after it has heard its leader. With the shortest election
/// timeout, the first server that misses the leader finds the others willing to vote (Q2).
pub(crate) const LOYALTY: Duration = Duration::from_millis(*ELECTION_TIMEOUT_MILLIS.start());

/// A leader steps down if no majority has replied for this long: several slow round trips (Q4).
pub(crate) const QUORUM_TIMEOUT: Duration = Duration::from_secs(1);

/// A leader takes commands again if its transfer has not succeeded after this time (T2).
pub(crate) const TRANSFER_TIMEOUT: Duration = Duration::from_secs(1);

/// How long a read waits for a majority (F2).
pub(crate) const READ_TIMEOUT: Duration = Duration::from_secs(2);

/// How long the applier waits for its service before it checks whether the server was killed (S5).
pub(crate) const APPLY_TIMEOUT: Duration = Duration::from_millis(100);

/// A new random election timeout for each wait, so that two servers rarely start elections at the
/// same time. Paper §5.2. Rule E4.
pub(crate) fn election_timeout() -> Duration {
    Duration::from_millis(rand::random_range(ELECTION_TIMEOUT_MILLIS))
}
