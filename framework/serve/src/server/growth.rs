//! Monitors the size of the data: raises the snapshot threshold, and warns of too much data.
//!
//! A snapshot contains all data. With a fixed threshold, every few writes would write all of it
//! again. A service gets its threshold only from `make`, so raising it needs a restart.

use std::sync::Arc;
use std::time::Duration;

use super::incarnation::Server;
use crate::limits::{DATA_BYTES_ADVISED, FRAME_BYTES_MAX};
use crate::output::{alert, warn};

const LIMIT_BYTES_MIN: usize = 64 << 10;
/// The largest threshold. Each save compares the whole log, so a longer log would make small writes
/// slow.
const LIMIT_BYTES_MAX: usize = 1 << 20;
/// Between the minimum and the maximum, the threshold is the size of the snapshot divided by this.
const SNAPSHOT_PER_LIMIT: usize = 4;
/// A restart costs an election, so it waits until the snapshot has grown enough for this many times
/// the threshold.
const STEP: usize = 4;
const INTERVAL: Duration = Duration::from_millis(100);

/// The threshold of a server that starts with a snapshot of this size. `flag` is the value of
/// `--snapshot-above`. `None` means no snapshots.
pub(super) fn first_limit(flag: Option<usize>, snapshot_bytes: usize) -> Option<usize> {
    Some(flag.unwrap_or(fitting_limit(snapshot_bytes))).filter(|bytes| *bytes > 0)
}

fn fitting_limit(snapshot_bytes: usize) -> usize {
    (snapshot_bytes / SNAPSHOT_PER_LIMIT).clamp(LIMIT_BYTES_MIN, LIMIT_BYTES_MAX)
}

fn is_outgrown(limit: usize, snapshot_bytes: usize) -> bool {
    limit < LIMIT_BYTES_MAX && STEP * limit <= snapshot_bytes / SNAPSHOT_PER_LIMIT
}

/// Monitors `server` forever. `growing_limit` is its current threshold, or `None` if the user has
/// set a fixed one.
pub(super) fn follow(server: &Server, mut growing_limit: Option<usize>) {
    loop {
        let persister = Arc::clone(&server.current().persister);
        let snapshot_bytes = persister.snapshot_bytes();
        let largest_bytes = snapshot_bytes.max(persister.raft_state_bytes());
        if largest_bytes > DATA_BYTES_ADVISED / 4 * 3 {
            alert(too_much_data());
        }
        let limit = fitting_limit(snapshot_bytes);
        if growing_limit.is_some_and(|old| is_outgrown(old, snapshot_bytes)) {
            warn(format_args!(
                "the snapshot has {snapshot_bytes} bytes, so the service restarts, and takes \
                 the next ones above {limit} bytes of Raft state"
            ));
            server.restart(limit);
            growing_limit = Some(limit);
        }
        labrt::thread::sleep(INTERVAL);
    }
}

fn too_much_data() -> String {
    let advised = DATA_BYTES_ADVISED >> 20;
    let limit = FRAME_BYTES_MAX >> 20;
    format!(
        "the snapshot or the log has passed {} MiB. Writes become slower as it grows, and the \
         largest tested size is {advised} MiB. Above {limit} MiB, no follower can get the snapshot",
        advised / 4 * 3
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_limit_grows_with_the_snapshot_up_to_its_maximum() {
        assert_eq!([0, 2 << 20, 10 << 20].map(fitting_limit), [64 << 10, 512 << 10, 1 << 20]);
        assert!(!is_outgrown(300 << 10, 4 << 20), "the snapshot has not grown fourfold");
        assert!(is_outgrown(300 << 10, 5 << 20), "the last step may be smaller");
        assert!(!is_outgrown(1 << 20, 60 << 20), "a restart would bring the same limit");
    }
}
