//! Benchmarks stress runs of the reference, without the time for their builds.

use anyhow::Result;
use xshell::Shell;

use super::driver::{Bench, Cost, Target, alternate_costs, cost};

const LAB_2: &str = "2A 2B 2C 2D";

pub(super) fn short(bench: &mut Bench<'_>) -> Result<()> {
    compare(bench, "2A 2B --runs 100", 5, Target::NO_WORSE.time)
}

pub(super) fn default(bench: &mut Bench<'_>) -> Result<()> {
    compare(bench, &format!("{LAB_2} --runs 1000"), 1, 0.3)
}

pub(super) fn release(bench: &mut Bench<'_>) -> Result<()> {
    compare(bench, &format!("{LAB_2} --runs 100 --profile release"), 3, 0.45)?;
    compare(bench, "3A 3B --runs 10 --profile release", 3, 0.7)
}

fn compare(bench: &mut Bench<'_>, arguments: &str, rounds: usize, time: f64) -> Result<()> {
    let out = bench.folder.join("stress");
    let stress = |tree: &Shell, flags: &str| -> Result<Cost> {
        tree.remove_path(&out)?;
        let _out = tree.push_env("OUT", &out);
        cost(tree, &format!("./grade.sh stress {arguments} {flags} --out \"$OUT\""))
    };
    let costs = alternate_costs(&bench.trees()?, rounds, |tree| {
        // A shard has few runs, but gets the build of the whole command.
        stress(tree, "--shard 1/1000")?;
        stress(tree, "")
    })?;
    let what = format!("`./grade.sh stress {arguments}`");
    bench.report_cost(&what, costs, Target { time, ..Target::NO_WORSE });
    Ok(())
}
