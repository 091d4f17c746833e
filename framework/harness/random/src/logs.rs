//! Checks that logs are small at a quiet moment: the servers are connected, and their leader has
//! committed an entry of its own term. Before that, a log may hold any number of uncommitted
//! entries.

use std::time::Duration;

use lab_cluster::{Cluster, Group, GroupKind, Interval, Measure, StateSize};
use lab_rules::{Breach, Violation, counted};

/// A smaller snapshot limit counts as this many bytes.
pub(crate) const SNAPSHOT_LIMIT_MIN: usize = 1000;
/// A service's log may be this many times as large as its snapshot limit.
pub(crate) const LOG_FACTOR_MAX: usize = 8;

/// The command size and the snapshot policy that determine how large a Raft's log may be.
#[derive(Clone, Copy)]
pub struct LogLoad {
    /// How often a service makes a snapshot.
    pub interval: Interval,
    /// How many entries a snapshot lags behind.
    pub lag: u64,
    /// The size of a command.
    pub command_bytes: usize,
}

/// Checks that the logs of `servers` become small within `time`. Skips servers whose service makes
/// no snapshots.
pub fn check_raft_logs(cluster: &Cluster, servers: &[usize], load: LogLoad, time: Duration) {
    let Interval { entries, only } = load.interval;
    let mut servers = servers.to_vec();
    servers.retain(|server| only.is_none_or(|only| only == *server));
    // The factor is 2 because a restart makes the service forget the snapshots that it has not yet
    // passed to Raft.
    let kept_count = 2 * (entries + load.lag) as usize;
    let most = 2000 + kept_count * (100 + 2 * load.command_bytes);
    let why = format!("with a snapshot interval of {}", counted(entries, "entry", "entries"));
    let measure = StateSize::without_snapshot;
    check_logs(cluster, &servers, measure, most, time, Breach::LOG_TOO_LARGE, &why);
}

/// Checks that the logs of `servers` become small within `time`. Their service must make a snapshot
/// when its log is `above` this many bytes.
pub fn check_service_logs<K: GroupKind>(
    group: &Group<K>,
    servers: &[usize],
    above: usize,
    time: Duration,
) {
    let why = format!("with snapshots above {}", counted(above, "byte", "bytes"));
    check_logs(
        group,
        servers,
        StateSize::whole,
        LOG_FACTOR_MAX * above.max(SNAPSHOT_LIMIT_MIN),
        time,
        Breach::LOG_NOT_TRIMMED,
        &why,
    );
}

/// Reports `breach` unless the saved Raft state of all `servers` shrinks to `most` bytes within
/// `time`.
fn check_logs<K: GroupKind>(
    group: &Group<K>,
    servers: &[usize],
    measure: Measure,
    most: usize,
    time: Duration,
    breach: Breach,
    why: &str,
) {
    let size = |server| StateSize::measure(group, server, measure);
    let too_large = || servers.iter().find(|server| most < size(**server).bytes);
    // Skip the wait once this violation is known: repeated timeouts could exceed the test's time
    // limit.
    if !group.referee().has_seen(breach)
        && !group.wait_until(time, 20, || too_large().is_none())
        && let Some(&server) = too_large()
    {
        group.referee().with_findings(|findings| findings.has_snapshots = true);
        let seen = format!("server {server} has saved {}", size(server));
        let expected = format!("at most {most} bytes of log, {why}");
        group.report(Violation::new(breach, expected, seen).within(time));
    }
}
