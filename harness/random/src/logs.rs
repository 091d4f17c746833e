//! The limits of a log at a quiet moment.

use std::time::Duration;

use lab_cluster::{Group, GroupKind};
use lab_rules::Breach;

/// Within `time`, none of these servers may have more than `most` bytes of saved Raft state.
pub(crate) fn check_logs<K: GroupKind>(
    group: &Group<K>,
    servers: &[usize],
    most: usize,
    time: Duration,
    breach: Breach,
    why: &str,
) {
    let too_large = || servers.iter().find(|server| most < group.raft_state_bytes(**server));
    if !group.wait_until(time, 20, || too_large().is_none())
        && let Some(&server) = too_large()
    {
        group.referee().note(|notes| notes.has_snapshots = true);
        let seen = format!("server {server} has saved {} bytes", group.raft_state_bytes(server));
        group.fail_after(time, breach, format!("at most {most} bytes of log, {why}"), seen);
    }
}
