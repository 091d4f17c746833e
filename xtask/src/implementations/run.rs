//! Builds implementations, and counts their verdicts.
//!
//! An implementation is either a solution of the lab, or an adapter for a Raft library. The grader
//! builds a solution as a submission, which reuses the grader's build of the framework. A library
//! has dependencies that no submission may have, so cargo builds it in a separate workspace.

use std::collections::BTreeMap;
use std::path::PathBuf;

use anyhow::Result;
use serde_json::Value;
use xshell::{Shell, cmd};

use super::table::{Configuration, FOLDER, Implementation, includes};
use crate::cargo::{self, JSON};
use crate::results::StressLog;
use crate::shell::{self, ExitCodes, VERDICTS, read_json};

/// How thoroughly to test.
pub(crate) struct Effort<'a> {
    pub(crate) seeds: u32,
    /// The cargo profile for libraries.
    pub(crate) profile: &'a str,
    /// Extra flags for the grader, which tests the implementations that are not libraries.
    pub(crate) grader_flags: &'a [&'a str],
    /// The folder for results. The runs of a library resume from there.
    pub(crate) folder: &'a str,
}

/// The number of runs of one configuration, and their verdicts.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Tally {
    pub(crate) name: String,
    pub(crate) runs: usize,
    pub(crate) passed: usize,
    pub(crate) inconclusive: usize,
}

impl Tally {
    pub(crate) fn failed(&self) -> usize {
        self.runs - self.passed - self.inconclusive
    }

    fn from_stress(name: String, log: &StressLog) -> Self {
        Tally {
            name,
            runs: log.run_count(),
            passed: log.count("pass"),
            inconclusive: log.count("inconclusive"),
        }
    }

    /// Counts the runs in a `grading.json`. A test without runs, as in a crate that does not
    /// compile, counts as one failed run.
    fn from_grading(name: String, grading: &Value) -> Self {
        let mut tally = Tally { name, ..Tally::default() };
        for test in items(grading, "parts").iter().flat_map(|part| items(part, "tests")) {
            let runs = items(test, "runs");
            tally.runs += runs.len().max(1);
            tally.passed += runs.iter().filter(|it| it["verdict"] == "pass").count();
            tally.inconclusive += runs.iter().filter(|it| it["verdict"] == "inconclusive").count();
        }
        tally
    }
}

fn items<'a>(object: &'a Value, key: &str) -> &'a [Value] {
    object[key].as_array().map_or(&[], Vec::as_slice)
}

/// Tests each configuration under the virtual clock.
pub(crate) fn run(sh: &Shell, all: &[Configuration], effort: &Effort<'_>) -> Result<Vec<Tally>> {
    // Grade the solutions that have the same tests as one class, so that the grader builds them in
    // parallel.
    let mut classes: BTreeMap<&[String], Vec<&str>> = BTreeMap::new();
    for solution in all.iter().filter(|it| !it.of.library) {
        classes.entry(&solution.tests).or_default().push(&solution.of.name);
    }
    let mut tallies = Vec::new();
    for (tests, names) in classes {
        tallies.extend(grade(sh, &names, tests, effort)?);
    }
    for library in all.iter().filter(|it| it.of.library) {
        tallies.push(stress(sh, library, effort, &[])?);
    }
    Ok(tallies)
}

fn grade(sh: &Shell, names: &[&str], tests: &[String], effort: &Effort<'_>) -> Result<Vec<Tally>> {
    let folder = shell::empty_folder(sh, format!("{}/{}", effort.folder, names.join("+")))?;
    cmd!(sh, "python3 -B xtask/python/solutions.py {folder}/class {names...}").run()?;
    cmd!(sh, "./grade.sh {folder}/class {tests...} --out {folder}/results")
        .args(["--clock", "virtual", "--seed", "1", "--runs", &effort.seeds.to_string()])
        .args(effort.grader_flags)
        .run_expecting(VERDICTS)?;
    let tally = |name: &&str| {
        let grading = read_json(sh, folder.join(format!("results/solution-{name}/grading.json")))?;
        Ok(Tally::from_grading((*name).to_owned(), &grading))
    };
    names.iter().map(tally).collect()
}

/// Runs `./grade.sh stress` with these `flags` on the configuration's own battery.
pub(super) fn stress(
    sh: &Shell,
    configuration: &Configuration,
    effort: &Effort<'_>,
    flags: &[&str],
) -> Result<Tally> {
    let Configuration { of, features, tests, except, .. } = configuration;
    let battery = build(sh, of, features, effort.profile)?;
    let mut tests = tests.clone();
    if !except.is_empty() {
        let list = cmd!(sh, "{battery} --list").read()?;
        let all = list.lines().filter_map(|line| line.strip_suffix(": test")).map(str::to_owned);
        let named = all.filter(|test| tests.iter().any(|name| includes(name, test)));
        tests = named.filter(|test| !except.contains(test)).collect();
    }
    let seeds = effort.seeds.to_string();
    let trials = of.trials.map(|it| format!("--trials={it}"));
    let stress = cmd!(sh, "./grade.sh stress {tests...} --runs {seeds} {trials...} {flags...}");

    // Name the log after a hash of the program and its arguments, so that only the same run resumes
    // from it.
    let inputs =
        crc32fast::hash(&[sh.read_binary_file(&battery)?, stress.to_string().into()].concat());
    let log = format!("{}/{}-{inputs:08x}", effort.folder, configuration.name());
    let stress = stress.args(["--out", &log, "--resume", "--battery"]).arg(battery);
    let output = stress.read_expecting(VERDICTS)?;
    let tally = Tally::from_stress(configuration.name(), &StressLog::read(sh, &log)?);
    if tally.passed < tally.runs {
        println!("{output}");
    }
    println!("{}: {} of {} runs passed", tally.name, tally.passed, tally.runs);
    Ok(tally)
}

/// Builds the battery for an implementation, and returns the path of the executable.
pub(super) fn build(
    sh: &Shell,
    of: &Implementation,
    features: &str,
    profile: &str,
) -> Result<PathBuf> {
    let package = of.package.as_ref().unwrap_or(&of.name);
    cargo::executable(
        cmd!(sh, "cargo test --no-run --quiet {JSON} --manifest-path {FOLDER}/Cargo.toml")
            .args(["--target-dir", "target/independent", "--profile", profile])
            .args(["-p", package, "--features", features, "--test", "battery"]),
    )
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_test_without_runs_has_not_passed() {
        let failed = |runs| {
            let grading = json!({ "parts": [{ "tests": [{ "runs": runs }] }] });
            Tally::from_grading(String::new(), &grading).failed()
        };
        assert_eq!(failed(json!([{ "verdict": "pass" }, { "verdict": "inconclusive" }])), 0);
        assert_eq!(failed(json!([{ "verdict": "aborted" }, { "verdict": "fail" }])), 2);
        assert_eq!(failed(json!([])), 1);
    }
}
