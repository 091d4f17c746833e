//! Measures what a large store costs a real cluster: the CPU time of small writes, and memory.

use anyhow::{Result, ensure};
use xshell::cmd;

use super::cluster::{Cluster, Service};
use super::driver::{Bench, Target, alternate_costs};
use crate::cargo::{self, JSON};
use crate::setup::{CURL, Toolset, WRK};

const TARGET: f64 = 2.0;
/// The number of writes to measure. A write costs more as the log grows. This many writes fill the
/// log more than once, so the cost of snapshots is included.
const WRITES: f64 = 30_000.0;

pub(super) fn measure(bench: &mut Bench<'_>) -> Result<()> {
    let sh = bench.sh;
    Toolset::Bench.require_only(sh, &[CURL, WRK])?;
    let program = cargo::executable(cmd!(sh, "cargo build --quiet -p lab-serve {JSON}"))?;
    let service = Service::Lab(program);
    let mut cluster = Cluster::start(sh, &service)?;
    let empty = cpu_seconds(&cluster)?;
    cluster.grow(0, 10)?;
    // A server chooses its log size limit when it starts. After a restart, it has the highest
    // limit.
    cluster.restart()?;
    let large = cpu_seconds(&cluster)?;
    let what = format!("{WRITES} small writes of one client, with 10 MiB stored");
    bench.report_against("an empty store", &what, [empty, large], TARGET);
    Ok(())
}

/// Fills a new cluster. The peak memory also covers a restart with that data, and small writes after it.
/// In the last case, one follower is down meanwhile, and then needs the whole snapshot.
pub(super) fn memory(bench: &mut Bench<'_>) -> Result<()> {
    let sh = bench.sh;
    Toolset::Bench.require_only(sh, &[CURL, WRK])?;
    for (mib, down_count, memory) in [(1, 0, Target::NO_WORSE.memory), (20, 0, 0.4), (20, 1, 0.4)] {
        let costs = alternate_costs(&bench.trees()?, 3, |tree| {
            let program = cargo::executable(cmd!(tree, "cargo build --quiet -p lab-serve {JSON}"))?;
            let service = Service::Lab(program);
            let mut cluster = Cluster::start(sh, &service)?;
            cluster.kill_last(down_count);
            cluster.grow(0, mib)?;
            let mut cost = cluster.cost()?;
            cluster.restart()?;
            cluster.load(1)?;
            cost.peak_bytes = cost.peak_bytes.max(cluster.cost()?.peak_bytes);
            Ok(cost)
        })?;
        let what = format!("fill three real servers with {mib} MiB ({down_count} down meanwhile)");
        bench.report_cost(&what, costs, Target { memory, ..Target::NO_WORSE });
    }
    Ok(())
}

/// The CPU time of all servers together, for [`WRITES`] writes.
fn cpu_seconds(cluster: &Cluster<'_>) -> Result<f64> {
    let mut writes = 0.0;
    let mut cpu_ms = 0.0;
    while writes < WRITES {
        let sample = cluster.load(1)?;
        ensure!(sample.errors == 0, "{} writes have failed", sample.errors);
        ensure!(sample.writes > 0.0, "the cluster has answered no write");
        writes += sample.writes;
        cpu_ms += sample.cpu_ms;
    }
    Ok(cpu_ms / 1e3 * WRITES / writes)
}
