//! Checks that a majority works, whichever servers it consists of.

use std::time::Duration;

use lab_harness::cluster::{Cluster, Command};
use lab_harness::rules::{Breach, counted, seconds};
use labrt_host::now;

/// The time limit for an agreement in a targeted test.
pub(crate) const AGREEMENT_LIMIT: Duration = Duration::from_secs(10);
const COMMAND_GAP: Duration = Duration::from_millis(400);

/// Offers commands to all servers, until a majority has applied one of them.
pub(crate) fn check_majority_commits(cluster: &Cluster, limit: Duration) {
    let is_applied = |(index, command): &(u64, Command)| {
        let committed = cluster.committed(*index);
        committed.command.as_ref() == Some(command)
            && cluster.quorum().is_reached_by(committed.servers.len())
    };
    let end = now() + limit;
    let mut accepted = Vec::new();
    while now() < end {
        for server in cluster.all() {
            let command = cluster.random_command();
            accepted.extend(cluster.start(server, &command).map(|it| (it.index, command)));
        }
        if cluster.wait_until(COMMAND_GAP, 20, || accepted.iter().any(is_applied)) {
            return;
        }
    }
    cluster.fail_after(
        limit,
        Breach::MAJORITY_STUCK,
        format!("a majority to apply a new command in under {}", seconds(limit)),
        format!(
            "`start` accepted {} in that time; {}",
            counted(accepted.len(), "command", "commands"),
            states(cluster)
        ),
    );
}

/// Describes the term of each running server, and whether it leads, for a failure message.
pub(crate) fn states(cluster: &Cluster) -> String {
    let describe = |server| {
        let state = cluster.state(server)?;
        let verb = if state.is_leader { "leads" } else { "is in" };
        Some(format!("server {server} {verb} term {}", state.term))
    };
    cluster.all().filter_map(describe).collect::<Vec<_>>().join(", ")
}

/// The highest term of these servers.
pub(crate) fn term_max(cluster: &Cluster, servers: &[usize]) -> u64 {
    let states = servers.iter().filter_map(|server| cluster.state(*server));
    states.map(|state| state.term).max().unwrap_or(0)
}
