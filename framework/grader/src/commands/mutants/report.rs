//! Writes the report that a student would get for a mutant, as JSON. The scripts in `xtask/python`
//! check its claims.

use std::fs;
use std::path::Path;

use serde_json::{Value, json};

use crate::error::GradeError;
use crate::lab::points::Grading;
use crate::reports::files;
use crate::results::{Cause, Cost, Report};
use crate::run::report::RunReport;
use crate::run::seeds::Seeds;
use crate::sandbox::Sandbox;

/// Writes the report about these `runs` of the mutant `name` into `folder`.
pub(super) fn write(
    name: &str,
    runs: &[RunReport],
    grading: &Grading,
    folder: &Path,
) -> Result<(), GradeError> {
    let report = scored(name, runs, grading);
    let failed = runs.iter().filter(|run| run.verdict.is_failure());
    let data = json!({
        "points": report.score.points,
        "points_max": report.score.json_max(),
        "causes": report.causes().iter().map(cause_json).collect::<Vec<_>>(),
        "failures": failed.map(run_json).collect::<Vec<_>>(),
    });
    fs::create_dir_all(folder).map_err(GradeError::not_written(folder))?;
    files::write_json(&data, &folder.join(format!("{name}.json")))
}

pub(super) fn scored(name: &str, runs: &[RunReport], grading: &Grading) -> Report {
    let planned: Vec<_> = runs.iter().map(RunReport::run).collect();
    let mut report = Report::new(grading, &planned, name, Sandbox::PLAIN, &Seeds::Counted(0));
    runs.iter().for_each(|run| report.add(run.clone()));
    report.finish(false);
    report
}

fn cause_json(cause: &Cause<'_>) -> Value {
    let name = |cost: &Cost<'_>| cost.first.test.clone();
    let has_other_cause = |cost: &&Cost<'_>| {
        cost.run_count < cost.test.runs.iter().filter(|run| run.verdict.is_failure()).count()
    };
    json!({
        "title": cause.title(),
        "points": Cost::sum(&cause.costs),
        "tests": cause.costs.iter().map(name).collect::<Vec<_>>(),
        "shared": cause.costs.iter().filter(has_other_cause).map(name).collect::<Vec<_>>(),
        "example": cause.example.failure(),
    })
}

fn run_json(run: &RunReport) -> Value {
    json!({ "seed": run.seed, "text": run.text, "failure": run.failure(), "variables": run.variables })
}
