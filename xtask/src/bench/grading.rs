//! Measures a default grading: its cost for correct code, and how much its points depend on luck.

use anyhow::{Context, Result};
use xshell::{Shell, cmd};

use super::driver::{Bench, alternate, cpu_seconds};
use crate::shell::{self, ExitCodes, edit};

/// More seeds may cost a correct solution this multiple of the baseline's CPU time.
const COST_MAX: f64 = 1.2;
/// How far apart the points of the same code may be.
const SPREAD_MAX: f64 = 1.5;
const SECRETS: usize = 10;

/// Grades the reference, on each side with its own points file, and so with its own number of seeds.
pub(super) fn cost(bench: &mut Bench<'_>) -> Result<()> {
    let trees = bench.trees()?;
    let folder = shell::empty_folder(bench.sh, bench.folder.join("grading"))?;
    let upload = folder.join("ann.tar");
    let results = folder.join("results");
    let sources =
        ["kvsrv", "raft", "kvraft", "shardctrler", "shardkv"].map(|it| format!("{it}/src"));
    cmd!(trees[0], "tar cf {upload} {sources...}").run()?;
    let grade = |tree: &Shell, arguments: &str| {
        tree.remove_path(&results)?;
        let paths = format!("'{}' {arguments} --out '{}'", upload.display(), results.display());
        cpu_seconds(tree, &format!("./grade.sh {paths} --profile dev"))
    };
    // Build the grader and the framework first: an instructor does that once for all submissions.
    alternate(&trees, 1, |tree| grade(tree, "1A 2A 4A --clock virtual --runs 1"))?;
    for (parts, rounds) in [("1A 1B 1X 1R", 3), ("2A", 3), ("2B", 3), ("4A", 3), ("", 1)] {
        let seconds = alternate(&trees, rounds, |tree| grade(tree, parts))?;
        let parts = if parts.is_empty() { "labs 1 to 4" } else { parts };
        bench.report(&format!("a default grading of the reference, {parts}"), seconds, COST_MAX);
    }
    Ok(())
}

/// Grades a Raft whose elections often tie into new folders, each of which makes its own secret.
pub(super) fn luck(bench: &mut Bench<'_>) -> Result<()> {
    let sh = bench.sh;
    let folder = shell::empty_folder(sh, bench.folder.join("luck"))?;
    let ann = sh.create_dir(folder.join("ann"))?;
    cmd!(sh, "cp -r raft {ann}").run()?;
    edit(&shell::at(sh, &ann), "raft/src/timing.rs", "400..=800", "315..=316")?;
    let mut points = Vec::new();
    for number in 0..SECRETS {
        let results = folder.join(format!("results-{number}"));
        cmd!(sh, "./grade.sh {ann} 2A --out {results}").read_expecting(&[0, 1])?;
        let summary: serde_json::Value =
            serde_json::from_str(&sh.read_file(results.join("summary.json"))?)?;
        points.push(summary["submissions"][0]["points"].as_f64().context("no points")?);
    }
    points.sort_by(f64::total_cmp);
    let lowest = points[0];
    let highest = points[SECRETS - 1];
    let what = format!("2A with election timeouts of 315 to 316 ms, under {SECRETS} secrets");
    bench.figures.fact(&what, format!("{lowest:.2} to {highest:.2} points"));
    if highest - lowest > SPREAD_MAX {
        bench.missed.push(what);
    }
    Ok(())
}
