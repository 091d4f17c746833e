//! Lists the changes that no comparison of two reports shows, and the grades that deserve a second look.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use super::scale;
use crate::error::GradeError;
use crate::reports::{class_maximum, number};
use crate::results::Report;
use crate::results::ledger::{COLUMN, SCALE, SETTINGS, Settings, Transaction};
use crate::students::intake::shown;

pub(super) fn changed_settings(
    ledger: &Transaction,
    has_other_roster: bool,
) -> Result<Vec<String>, GradeError> {
    let mut changed = Vec::new();
    let old = Settings::read(&ledger.folder().join(SETTINGS))?;
    if let (Some(old), Some(new)) = (old, Settings::read(&ledger.path(SETTINGS))?) {
        for ((what, from), (_, to)) in old.described().into_iter().zip(new.described()) {
            if from != to {
                changed.push(format!("{what} from {from} to {to}"));
            }
        }
    }
    if has_other_roster {
        changed.push("the roster".to_owned());
    }
    let column = |path: PathBuf| {
        fs::read_to_string(path).map_or("none".to_owned(), |it| format!("`{}`", shown(&it)))
    };
    let from = column(ledger.folder().join(COLUMN));
    let to = column(ledger.path(COLUMN));
    if from != to {
        changed.push(format!("the column from {from} to {to}"));
    }
    match (scale::is_on(&ledger.folder().join(SCALE)), scale::is_on(&ledger.path(SCALE))) {
        (false, true) => changed.push("--scale from off to on".to_owned()),
        (true, false) => changed.push("--scale from on to off".to_owned()),
        _ => {}
    }
    Ok(changed)
}

pub(super) fn new_maximum(before: &[Report], reports: &[Report]) -> Option<String> {
    let from = number(class_maximum(before));
    let to = number(class_maximum(reports));
    (from != to).then(|| format!("the maximum from {from} to {to} points"))
}

/// Returns a message for each line of the last tables that is no longer true: somebody has deleted
/// its results, or an earlier release has added them up in another way.
pub(super) fn outdated_lines(folder: &Path, before: &[Report]) -> Vec<String> {
    let summary = fs::read(folder.join("summary.json")).unwrap_or_default();
    let summary: serde_json::Value = serde_json::from_slice(&summary).unwrap_or_default();
    let known: BTreeMap<&str, &Report> =
        before.iter().map(|it| (it.submission.as_str(), it)).collect();
    let sentence = |line: &serde_json::Value| {
        let name = line["submission"].as_str()?;
        let points = line["points_final"].as_f64().or(line["points"].as_f64())?;
        let points = number(points);
        if let Some(report) = known.get(name) {
            let now = number(report.final_cell()?);
            return (now != points).then(|| {
                format!(
                    "the points of {name} from {points} to {now}: the stored results give that now"
                )
            });
        }
        Some(format!(
            "the points of {name} from {points} to none: the results are gone; to leave a student out, \
             mark the student as dropped in decisions.csv"
        ))
    };
    summary["submissions"].as_array().into_iter().flatten().filter_map(sentence).collect()
}

/// A sentence for each decision that may not do what the instructor expects.
pub(super) fn doubts(before: &[Report], reports: &[Report]) -> Vec<String> {
    let before: BTreeMap<&String, &Report> = before.iter().map(|it| (&it.submission, it)).collect();
    let mut doubts = Vec::new();
    for report in reports.iter().filter(|it| !it.decision.is_empty() && !it.decision.is_dropped) {
        let name = &report.submission;
        let decision = &report.decision;
        let points_max = report.score.points_max;
        let old = before.get(name);
        if old.is_none_or(|old| old.grade() != report.grade())
            && points_max < report.final_points()
            && report.open_doubt().is_none()
        {
            doubts.push(format!(
                "{name} has {} points, and the maximum is {points_max}",
                number(report.final_points())
            ));
        }
        let computed = number(report.computed_points());
        if decision.is_fixed() && old.is_some_and(|old| number(old.computed_points()) != computed) {
            doubts.push(format!(
                "the tests now give {name} {computed} points, but a decision stays: {}",
                decision.explained()
            ));
        }
        if decision.days_late.is_some_and(|days| days > 0) && report.late_policy.is_none() {
            doubts.push(format!(
                "the days late of {name} change nothing: these results have no late policy"
            ));
        }
    }
    doubts
}

/// A sentence for each team whose members have different grades.
pub(super) fn unequal_teams(reports: &[Report]) -> Vec<String> {
    let mut teams = BTreeMap::<String, Vec<(&String, String)>>::new();
    for report in reports {
        if let (Some(upload), Some(grade)) = (report.upload(), report.grade()) {
            teams.entry(upload.path.clone()).or_default().push((&report.submission, grade));
        }
    }
    let sentence = |team: Vec<(&String, String)>| {
        let grades: Vec<_> = team.iter().map(|(name, grade)| format!("{name} {grade}")).collect();
        format!("partners with one upload have different grades: {}", grades.join(", "))
    };
    teams
        .into_values()
        .filter(|team| team.iter().any(|(_, grade)| *grade != team[0].1))
        .map(sentence)
        .collect()
}
