//! Measures the cost of recording the servers' real state for failure reports. Each side is a fresh
//! clone with its own reference solution, because the baseline's solution may not expose its state.

use std::fs;

use anyhow::{Context, Result};
use xshell::{Shell, cmd};

use super::driver::{Bench, alternate, cpu_seconds};
use crate::cargo::{self, JSON};
use crate::setup::{TIME, Toolset};
use crate::shell::edit;

/// The highest accepted ratio: no slower than the baseline, with a margin for noise.
const PASSING_TARGET: f64 = 1.05;
const FAILING_TARGET: f64 = 2.0;
const ADDED_MEMORY_MAX: f64 = 200e6;
const ADDED_PICTURE_MAX: f64 = 2e6;

/// Tests with short and long runs, of Raft and of the service.
const ORDINARY: &str =
    "2X::figure8_steps 3A::unreliable 3A::persist_partition_unreliable_linearizable";
/// The tests with the longest logs.
const LARGE: &str = "2C::figure8_unreliable 2X::conflict_costs_little 3A::unreliable";

pub(super) fn measure(bench: &mut Bench<'_>) -> Result<()> {
    Toolset::Bench.require_only(bench.sh, &[TIME])?;
    let old = bench.fresh_clone("state-old", &bench.baseline)?;
    let new = bench.fresh_clone("state-new", "HEAD")?;
    let clones = [old, new];

    let passing =
        alternate(&clones, 5, |clone| cpu_seconds(clone, &run(clone, "2A 2B 2C 2D 3B")?))?;
    bench.report("passing runs of 2A to 2D, and 3B", passing, PASSING_TARGET);

    for clone in &clones {
        let term_check = "term_at(majority_index) != self.current_term";
        edit(clone, "raft/src/commit.rs", term_check, "term_at(majority_index) == 0")?;
        edit(clone, "kvraft/src/store.rs", "push_str(&value)", "push_str(&value.repeat(2))")?;
    }
    let ordinary = alternate(&clones, 5, |clone| cpu_seconds(clone, &fail(clone, ORDINARY)?))?;
    bench.report("three runs that fail with ordinary bugs", ordinary, FAILING_TARGET);

    for clone in &clones {
        cmd!(clone, "git checkout --quiet raft kvraft").run()?;
        // These tests crash no server, so a panic in `kill` fails them at their very end.
        edit(
            clone,
            "raft/src/raft.rs",
            "fn kill(&self) {",
            "fn kill(&self) { None::<()>.unwrap();",
        )?;
        clone.remove_path("target/failures")?;
    }
    let large = alternate(&clones, 3, |clone| cpu_seconds(clone, &fail(clone, LARGE)?))?;
    bench.report("three runs that fail with their longest logs", large, FAILING_TARGET);
    let memory = alternate(&clones, 1, peak_memory)?;
    bench.report_growth("their peak memory", memory, ADDED_MEMORY_MAX);
    let picture = alternate(&clones, 1, largest_picture)?;
    bench.report_growth("their largest picture", picture, ADDED_PICTURE_MAX);
    Ok(clones.iter().try_for_each(|clone| bench.sh.remove_path(clone.current_dir()))?)
}

/// Builds the battery, and returns the command that runs it with these arguments.
fn run(clone: &Shell, arguments: &str) -> Result<String> {
    let build = cmd!(clone, "cargo test --quiet --no-run -p lab-tests --test battery {JSON}");
    let battery = cargo::executable(build.env_remove("CARGO_INCREMENTAL"))?;
    let battery = battery.strip_prefix(clone.current_dir())?.display();
    // With the variables that cargo sets for xtask, the battery would read this checkout instead of
    // the clone, and write its pictures here.
    Ok(format!("env -u CARGO -u CARGO_MANIFEST_DIR {battery} --seed 1 {arguments}"))
}

/// Like `run`, for three tests. The command succeeds only if all three fail.
fn fail(clone: &Shell, tests: &str) -> Result<String> {
    Ok(format!("{} | grep '0 passed; 3 failed'", run(clone, &format!("--exact {tests}"))?))
}

/// The peak memory of the largest process, in bytes.
fn peak_memory(clone: &Shell) -> Result<f64> {
    let script = fail(clone, LARGE)?;
    cmd!(clone, "time --format %M --output target/kib sh -ec {script}").run()?;
    Ok(clone.read_file("target/kib")?.trim().parse::<f64>()? * 1024.0)
}

fn largest_picture(clone: &Shell) -> Result<f64> {
    let mut sizes = Vec::new();
    for picture in clone.read_dir("target/failures")? {
        sizes.push(fs::metadata(picture)?.len());
    }
    Ok(sizes.into_iter().max().context("the failures have no picture")? as f64)
}
