//! The steps of `ci` and `release` that test Rafts other than the reference.
//!
//! `selftest/implementations.toml` lists them. Each is either a *solution* of the lab, or an
//! adapter for a Raft *library*.

use anyhow::{Result, ensure};
use xshell::{Shell, cmd};

use super::run::{Effort, Tally, build, run, stress};
use super::table::{self, KnownBug, configurations};
use crate::figures::Figures;
use crate::results::{StressLog, passed_points};
use crate::shell::{self, ExitCodes, tail};

const RESULTS: &str = "target/other-rafts";
/// The Raft that CI tests in a step of its own. Its design is very different from the reference's.
const FIRST_RAFT: &str = "pipeline";

fn without_old_results<'a>(sh: &Shell, seeds: u32, profile: &'a str) -> Result<Effort<'a>> {
    shell::empty_folder(sh, RESULTS)?;
    Ok(Effort { seeds, profile, grader_flags: &[], folder: RESULTS })
}

/// Checks that no run failed, and returns the number of passed runs. Inconclusive runs are allowed,
/// because the machine may be busy.
fn ensure_no_failure(tallies: &[Tally]) -> Result<usize> {
    for tally in tallies {
        let name = &tally.name;
        let failed = tally.failed();
        ensure!(failed == 0, "{name} failed {failed} runs; see {RESULTS}");
        ensure!(tally.passed > 0, "{name} passed no run; see {RESULTS}");
    }
    Ok(tallies.iter().map(|it| it.passed).sum())
}

pub(crate) fn first_raft(sh: &Shell) -> Result<()> {
    let mut chosen = configurations(sh)?;
    chosen.retain(|it| it.of.name == FIRST_RAFT);
    ensure!(!chosen.is_empty(), "there is no Raft `{FIRST_RAFT}`");
    let grader_flags = &["--profile", "dev"];
    let effort = Effort { grader_flags, ..without_old_results(sh, 1, "dev")? };
    ensure_no_failure(&run(sh, &chosen, &effort)?).map(drop)
}

pub(crate) fn remaining_rafts(sh: &Shell) -> Result<()> {
    let mut chosen = configurations(sh)?;
    chosen.retain(|it| it.is_in_ci && it.of.name != FIRST_RAFT);
    // Use the `dev` profile: optimising a library would take more time than it saves.
    ensure_no_failure(&run(sh, &chosen, &without_old_results(sh, 1, "dev")?)?).map(drop)
}

pub(crate) fn many_seeds(sh: &Shell, figures: &mut Figures) -> Result<()> {
    // Only a slow Raft has a limit on the trials of a randomized test.
    let (slow, fast): (Vec<_>, Vec<_>) =
        configurations(sh)?.into_iter().partition(|it| it.of.trials.is_some());
    for (group, seeds) in [(fast, 10), (slow, 3)] {
        let tallies = run(sh, &group, &without_old_results(sh, seeds, "release")?)?;
        let passed = ensure_no_failure(&tallies)?;
        ensure!(
            tallies.iter().all(|it| it.inconclusive == 0),
            "a run has no verdict; see {RESULTS}"
        );
        let mut names: Vec<_> = group.iter().map(|it| format!("`{}`", it.of.name)).collect();
        names.dedup();
        let what = format!("{}, with {seeds} seeds", names.join(", "));
        figures.fact(what, format!("no failure in {passed} runs"));
    }
    Ok(())
}

/// Stress-tests the Rafts under the real clock. A default grading runs only some tests under this
/// clock, so the solutions are not graded here. Like a library, each gets its own battery
/// from cargo.
pub(crate) fn real_clock(sh: &Shell) -> Result<()> {
    let effort = without_old_results(sh, 1, "release")?;
    let flags = ["--clock", "real", "--jobs", "20"];
    let mut tallies = Vec::new();
    for mut configuration in configurations(sh)?.into_iter().filter(|it| it.is_in_ci) {
        tallies.push(stress(sh, &configuration, &effort, &flags)?);
        // The number of requests depends on the order of the threads, so one run shows little.
        configuration.restrict(&[&"2B::count".to_owned()]);
        if !configuration.tests.is_empty() {
            tallies.push(stress(sh, &configuration, &Effort { seeds: 100, ..effort }, &flags)?);
        }
    }
    ensure_no_failure(&tallies).map(drop)
}

/// Grades the libraries that implement lab 5 (the feature `extensions`). Each grading must pass.
pub(crate) fn grade_lab5(sh: &Shell, figures: &mut Figures) -> Result<()> {
    for library in configurations(sh)?.iter().filter(|it| it.features.contains("extensions")) {
        let battery = build(sh, &library.of, &library.features, "release")?;
        let grade = cmd!(sh, "./grade.sh --battery {battery}").args(&library.tests);
        figures.fact(format!("`{}` in lab 5", library.name()), passed_points(sh, grade)?);
    }
    Ok(())
}

pub(crate) fn known_bugs(sh: &Shell, figures: &mut Figures) -> Result<()> {
    for library in table::read(sh)?.iter().filter(|it| !it.fails.is_empty()) {
        for KnownBug { features, test, seeds, failures, shows } in &library.fails {
            let battery = build(sh, library, features, "release")?;
            let seeds = seeds.to_string();
            let results = shell::empty_folder(sh, RESULTS)?;
            // One bug can have several symptoms, so the search goes on after the first failure.
            let output =
                cmd!(sh, "./grade.sh stress {test} --battery {battery} --out {results}/log")
                    .args(["--runs", &seeds, "--max-failures", &failures.to_string()])
                    .read_expecting(&[1])?;
            let log = StressLog::read(sh, results.join("log"))?;
            let is_found = log.failures.iter().any(|failure| shows.is_in(failure));
            ensure!(is_found, "no run failed with {shows:?}\n{}", tail(&output));
        }
        let what = format!("known bugs of `{}` that the battery finds", library.name);
        figures.fact(what, format!("all {}", library.fails.len()));
    }
    Ok(())
}
