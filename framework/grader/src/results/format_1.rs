//! Reads the logs of release 0.1.0, which have format 1.
//!
//! The log of a stress run had lines `not_passed`. The log of a submission had no report in its
//! head, and neither weights nor curves were stored. So its points come from `grading.json`, as
//! that release computed them.

use std::path::Path;

use lab_record::ClockKind;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::report::Report;
use crate::run::plan::Run;
use crate::run::report::RunReport;
use crate::run::verdict::Verdict;

/// A run of a stress run that did not pass.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct NotPassed {
    test: String,
    seed: u64,
    kind: Kind,
    rule: Option<String>,
    event_hash: Option<String>,
    signature: String,
    pub(super) kept: Option<String>,
}

#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Kind {
    Fail,
    Aborted,
    /// An unconfirmed run had failed, and passed when it was repeated alone.
    #[serde(alias = "unconfirmed")]
    Inconclusive,
    FrameworkError,
}

impl NotPassed {
    /// The run, with its signature in place of its text.
    pub(super) fn report(&self, clock: ClockKind) -> RunReport {
        let run = Run { test: self.test.clone(), clock, seed: self.seed };
        let hash = self.event_hash.as_deref().and_then(|hash| u64::from_str_radix(hash, 16).ok());
        let mut report = RunReport::from_verdict(
            &run,
            match self.kind {
                Kind::Fail => Verdict::Fail,
                Kind::Aborted => Verdict::Aborted,
                Kind::Inconclusive => Verdict::Inconclusive,
                Kind::FrameworkError => Verdict::FrameworkError,
            },
        );
        report.text = format!("{} {}", self.test, self.signature.replace('\n', "\n  "));
        report.replay = run.replay(hash);
        report.rule.clone_from(&self.rule);
        report.event_hash.clone_from(&self.event_hash);
        report
    }
}

/// Whether `line` is the first one in the log of a submission.
pub(super) fn begins_submission(line: &str) -> bool {
    // A head is long, and the search takes a fraction of the time of parsing it.
    if !line.contains("depends_on") {
        return false;
    }
    let head: Value = serde_json::from_str(line).unwrap_or_default();
    head["format"] == 1 && head["depends_on"].is_string()
}

/// The scored report next to the log of a submission.
pub(super) fn report(log: &Path) -> Result<Report, String> {
    let mut report = read_json(&log.with_file_name("grading.json"))?;
    let summary = read_json(&log.with_file_name("../summary.json")).unwrap_or_default();
    let Some(fields) = report.as_object_mut() else {
        return Err("`grading.json` next to it is not a report".to_owned());
    };
    fields.entry("seeds").or_insert(summary["seeds"].as_str().unwrap_or("counted").into());
    // Nothing is scored again, so any weights and any curve will do.
    fields.entry("weights").or_insert(json!({ "virtual": 100, "real": 0 }));
    let parts = fields.get_mut("parts").and_then(Value::as_array_mut);
    for part in parts.into_iter().flatten().filter_map(Value::as_object_mut) {
        part.entry("curve").or_insert("quadratic".into());
    }
    let mut report: Report = serde_json::from_value(report)
        .map_err(|error| format!("`grading.json` next to it is not a report: {error}"))?;
    // Format 1 records this only in the text of the message.
    report.is_incomplete = report.interrupted || report.message.starts_with("incomplete");
    if report.cgroups != "none" {
        report.cgroups = "used".to_owned();
    }
    for part in &mut report.parts {
        for test in &mut part.tests {
            for run in &mut test.runs {
                run.test = format!("{}::{}", part.part, test.test);
            }
        }
    }
    Ok(report)
}

fn read_json(path: &Path) -> Result<Value, String> {
    let wrong = |why: String| format!("it has format 1, and needs `{}`: {why}", path.display());
    let bytes = std::fs::read(path).map_err(|error| wrong(error.to_string()))?;
    serde_json::from_slice(&bytes).map_err(|error| wrong(error.to_string()))
}
