//! Reads the grader's results from its JSON files. Its printed tables and totals are meant for
//! people.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use anyhow::{Context, Result};
use serde::Deserialize;
use serde_json::Value;
use tempfile::NamedTempFile;
use xshell::{Cmd, Shell};

use crate::shell::{ExitCodes, read_json};

/// Runs a grading that must pass, and returns a text such as `40 of 40 points`.
pub(crate) fn passed_points(sh: &Shell, grade: Cmd<'_>) -> Result<String> {
    #[derive(Deserialize)]
    struct Grading {
        points: f64,
        points_max: f64,
    }
    let file = NamedTempFile::new()?;
    grade.arg("--json").arg(file.path()).read_expecting(&[0])?;
    let Grading { points, points_max } = read_json(sh, &file)?;
    Ok(format!("{points} of {points_max} points"))
}

/// The log of `./grade.sh stress`. A run that appears in it several times counts once.
#[derive(Debug, Default)]
pub(crate) struct StressLog {
    /// The tests and seeds of each verdict.
    runs: BTreeMap<String, BTreeSet<(String, u64)>>,
    /// The failures, as `docs/formats.md` describes them.
    pub(crate) failures: Vec<Value>,
}

#[derive(Deserialize)]
#[serde(tag = "line", rename_all = "snake_case")]
enum Line {
    Head,
    Run {
        test: String,
        seed: u64,
        verdict: String,
        failure: Option<Value>,
    },
    /// Passed runs, as ranges of seeds for each test. A range is the first seed, the last seed and
    /// the step.
    Passed {
        seeds: BTreeMap<String, Vec<(u64, u64, usize)>>,
    },
}

impl StressLog {
    /// Reads the log in `folder`, which was the `--out` of the stress command.
    pub(crate) fn read(sh: &Shell, folder: impl AsRef<Path>) -> Result<Self> {
        let file = folder.as_ref().join("runs.jsonl");
        Self::parse(&sh.read_file(&file)?)
            .with_context(|| format!("{} is malformed", file.display()))
    }

    fn parse(text: &str) -> Result<Self> {
        let mut log = Self::default();
        for line in text.lines() {
            match serde_json::from_str(line)? {
                Line::Head => {}
                Line::Run { test, seed, verdict, failure } => {
                    log.runs.entry(verdict).or_default().insert((test, seed));
                    log.failures.extend(failure);
                }
                Line::Passed { seeds } => {
                    let passed = log.runs.entry("pass".to_owned()).or_default();
                    for (test, ranges) in seeds {
                        for (first, last, step) in ranges {
                            let seeds = (first..=last).step_by(step.max(1));
                            passed.extend(seeds.map(|seed| (test.clone(), seed)));
                        }
                    }
                }
            }
        }
        Ok(log)
    }

    pub(crate) fn count(&self, verdict: &str) -> usize {
        self.runs.get(verdict).map_or(0, BTreeSet::len)
    }

    pub(crate) fn run_count(&self) -> usize {
        self.runs.values().map(BTreeSet::len).sum()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_run_of_a_log_counts_once() -> Result<()> {
        let log = StressLog::parse(
            r#"{"line":"head","format":2}
            {"line":"passed","seeds":{"2A::a":[[5,29,8],[5,5,1]],"2A::b":[[5,5,1]]}}
            {"line":"run","test":"2A::a","seed":1,"verdict":"fail","failure":{"kind":"panic"}}
            {"line":"run","test":"2A::a","seed":2,"verdict":"inconclusive","failure":null}"#,
        )?;
        assert_eq!([log.run_count(), log.count("pass"), log.count("inconclusive")], [7, 5, 1]);
        assert_eq!(log.failures, [serde_json::json!({ "kind": "panic" })]);
        Ok(())
    }

    #[test]
    fn a_log_of_another_form_is_an_error() {
        assert!(StressLog::parse(r#"{"line":"run","test":"2A::a","seed":1}"#).is_err());
    }
}
