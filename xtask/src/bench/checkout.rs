//! The benchmarks that are one command in a checkout.

use anyhow::{Context, Result};
use serde::Deserialize;
use xshell::cmd;

use super::driver::{Bench, alternate, cpu_seconds};
use crate::figures::Table;
use crate::shell;

pub(super) fn cold_test(bench: &mut Bench<'_>) -> Result<()> {
    in_fresh_clones(bench, "cargo test")
}

pub(super) fn cold_ci(bench: &mut Bench<'_>) -> Result<()> {
    in_fresh_clones(bench, "bash .ci/run")
}

fn in_fresh_clones(bench: &mut Bench<'_>, command: &str) -> Result<()> {
    let clones =
        [bench.fresh_clone("cold-old", &bench.baseline)?, bench.fresh_clone("cold-new", "HEAD")?];
    let seconds = alternate(&clones, 1, |clone| cpu_seconds(clone, command))?;
    bench.report(&format!("`{command}` in a fresh clone"), seconds, 0.6);
    Ok(clones.iter().try_for_each(|clone| bench.sh.remove_path(clone.current_dir()))?)
}

pub(super) fn lab5(bench: &mut Bench<'_>) -> Result<()> {
    let sh = bench.sh;
    let folder = "target/bench/lab5";
    shell::empty_folder(sh, folder)?;
    cmd!(sh, "python3 -B xtask/python/solutions.py {folder} reference extended").run()?;
    let grade = |name: &str, arguments: &str| {
        sh.remove_path(format!("{folder}/results"))?;
        let flags = format!("--profile release --seed 1 --out {folder}/results");
        cpu_seconds(sh, &format!("./grade.sh {folder}/solution-{name} {arguments} {flags}"))
    };
    // Build the framework first, unmeasured: an instructor builds it once for all submissions.
    grade("reference", "2A --clock virtual --runs 1")?;
    let lab2 = grade("reference", "2A 2B 2C 2D 2X 2R")?;
    grade("extended", "5A --clock virtual --runs 1")?;
    let lab5 = grade("extended", "5A 5B 5C 5R")?;
    bench.report_against("lab 2", "one default grading of lab 5", [lab2, lab5], 1.0);
    Ok(())
}

/// A line of JSON from the benchmark of the linearizability checker.
#[derive(Deserialize)]
#[serde(untagged)]
enum CheckerLine {
    Row { history: String, median_ms: f64, worst_ms: f64, steps: u64, gave_up: bool },
    Memory { peak_memory: String },
}

pub(super) fn checker(bench: &mut Bench<'_>) -> Result<()> {
    let output =
        cmd!(bench.sh, "cargo bench -p lab-selftest --bench linearizability -- --json").read()?;
    let mut table = Table::new(&["history", "median", "worst", "search steps"]);
    let mut gave_up_count = 0;
    let mut memory = None;
    for line in output.lines() {
        match serde_json::from_str(line)? {
            CheckerLine::Row { history, median_ms, worst_ms, steps, gave_up } => {
                let [median, worst] = [median_ms, worst_ms].map(|it| format!("{it:.2} ms"));
                table.push([history, median, worst, steps.to_string()]);
                gave_up_count += usize::from(gave_up);
            }
            CheckerLine::Memory { peak_memory } => memory = Some(peak_memory),
        }
    }
    let memory = memory.context("the benchmark has not run to its end")?;
    bench.figures.table("checker", table);
    bench.figures.fact("histories on which the checker gave up", gave_up_count);
    bench.figures.fact("peak memory of the benchmark", memory);
    Ok(())
}
