//! Follows the size of the data: it raises the limit for snapshots, and warns of too much data.
//!
//! A snapshot has all data. With a fixed limit, each few writes would write all of it again. A service
//! gets its limit only from `make`, so a higher limit needs a restart.

use std::sync::Arc;
use std::time::Duration;

use super::incarnation::Server;
use crate::limits::{DATA_BYTES_ADVISED, FRAME_BYTES_MAX};
use crate::output::{alert, warn};

const LIMIT_BYTES_MIN: usize = 64 << 10;
/// The limit is the size of the snapshot divided by this. A longer log would make each save slow.
const SNAPSHOT_PER_LIMIT: usize = 4;
/// A restart costs an election, so it must multiply the limit by this much.
const STEP: usize = 4;
const INTERVAL: Duration = Duration::from_millis(100);

/// The limit of a server that starts with such a snapshot. `None` means no snapshots.
pub(super) fn first_limit(flag: Option<usize>, snapshot_bytes: usize) -> Option<usize> {
    Some(flag.unwrap_or(fitting_limit(snapshot_bytes))).filter(|bytes| 0 < *bytes)
}

fn fitting_limit(snapshot_bytes: usize) -> usize {
    LIMIT_BYTES_MIN.max(snapshot_bytes / SNAPSHOT_PER_LIMIT)
}

/// Never returns. `growing_limit` is the server's limit, unless the user has chosen one.
pub(super) fn follow(server: &Server, mut growing_limit: Option<usize>) {
    loop {
        let persister = Arc::clone(&server.current().persister);
        let snapshot_bytes = persister.snapshot_bytes();
        let largest_bytes = snapshot_bytes.max(persister.raft_state_bytes());
        if DATA_BYTES_ADVISED / 4 * 3 < largest_bytes {
            alert(too_much_data());
        }
        let limit = fitting_limit(snapshot_bytes);
        if growing_limit.is_some_and(|old| STEP * old <= limit) {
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
    let (advised, limit) = (DATA_BYTES_ADVISED >> 20, FRAME_BYTES_MAX >> 20);
    format!(
        "the snapshot or the log has passed {} MiB. Writes become slower as it grows, and the \
         largest tested size is {advised} MiB. Above {limit} MiB, no follower can get the snapshot",
        advised / 4 * 3
    )
}
