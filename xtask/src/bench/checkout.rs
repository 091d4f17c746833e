//! The benchmarks that are one command in a checkout.

use anyhow::Result;
use regex_lite::Regex;
use xshell::cmd;

use super::driver::{Bench, alternate, cpu_seconds};
use crate::figures::Table;
use crate::shell::{self, find};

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
    let (sh, folder) = (bench.sh, "target/bench/lab5");
    shell::empty_folder(sh, folder)?;
    cmd!(sh, "python3 -B xtask/python/solutions.py {folder} reference extended").run()?;
    let grade = |name: &str, arguments: &str| {
        sh.remove_path(format!("{folder}/results"))?;
        let flags = format!("--profile release --out {folder}/results");
        cpu_seconds(sh, &format!("./grade.sh {folder}/solution-{name} {arguments} {flags}"))
    };
    // An instructor builds the framework once for all submissions, so that is not measured.
    grade("reference", "2A --clock virtual --runs 1")?;
    let lab2 = grade("reference", "2A 2B 2C 2D 2X 2R")?;
    grade("extended", "5A --clock virtual --runs 1")?;
    let lab5 = grade("extended", "5A 5B 5C 5R")?;
    bench.report_against("lab 2", "one default grading of lab 5", [lab2, lab5], 1.0);
    Ok(())
}

pub(super) fn checker(bench: &mut Bench<'_>) -> Result<()> {
    let output = cmd!(bench.sh, "cargo bench -p lab-selftest --bench linearizability").read()?;
    let row = r"^(\S.*?) +([\d.]+ ms) +([\d.]+ ms) +(\d+) steps$";
    find(row, &output)?;
    let mut table = Table::new(&["history", "median", "worst", "steps, worst"]);
    for cells in Regex::new(&format!("(?m){row}"))?.captures_iter(&output) {
        table.push(cells.extract::<4>().1.map(str::to_owned));
    }
    bench.figures.table("checker", table);
    let gave_up = output.matches("gave up").count();
    bench.figures.fact("histories for which a search gives up", gave_up);
    bench.figures.fact("peak memory of the benchmark", find("of this process: (.*)", &output)?);
    Ok(())
}
