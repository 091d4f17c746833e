//! The results of many submissions: a line for each, as text and as JSON.

use colored::Colorize;
use serde_json::{Value, json};

use super::terminal::points;
use super::{
    class_maximum, counts_in_average, enrolled, late_penalty_text, mixed, number, part_names,
    points_in_average,
};
use crate::lab::version;
use crate::results::{Report, Score, Status, worst_code};
use crate::support::print;

const FORMAT: u32 = 1;

/// All submissions as JSON. They were graded in the same way.
pub(crate) fn summary(reports: &[Report]) -> Value {
    let line = |report: &Report| {
        let parts =
            report.parts.iter().map(|part| scored(json!({ "part": part.part }), part.score));
        let roster = report.roster.iter().map(|cell| (&cell.column, cell.value.as_str()));
        let line = json!({
            "submission": report.submission,
            "status": report.status,
            "message": report.message,
            "remarks": report.remarks.iter().chain(&report.similarity).collect::<Vec<_>>(),
            "exit_code": report.exit_code,
            "parts": parts.collect::<Vec<_>>(),
            "roster": roster.collect::<Value>(),
            "percent_off": report.late.map(|late| late.percent_off),
            "points_final": report.final_cell(),
            "decision": report.explained_decisions(),
        });
        scored(line, report.score)
    };
    let first = reports.first();
    let unprotected = reports.iter().find(|report| !report.missing_sandbox().is_empty());
    json!({
        "format": FORMAT,
        "framework_version": first.map_or(version::VERSION, |report| &report.framework_version),
        "framework_hash": first.map(|report| &report.framework_hash),
        "exit_code": worst_code(reports),
        "interrupted": reports.iter().any(|report| report.interrupted),
        "sandbox": unprotected.or(first).map(|report| report.sandbox),
        "cgroups": first.map(|report| &report.cgroups),
        "seeds": first.map(|report| &report.seeds),
        "notes": mixed::sentences(reports),
        "submissions": reports.iter().map(line).collect::<Vec<_>>(),
    })
}

fn scored(mut object: Value, score: Score) -> Value {
    object["points"] = score.points.into();
    object["points_max"] = score.json_max();
    object["points_undecided"] = score.points_undecided.into();
    object
}

/// The table, and notes for the instructor.
pub(crate) fn text(all: &[Report]) -> String {
    let reports = &*enrolled(all);
    let parts = part_names(reports);
    let head = ["submission", "status"].into_iter().chain(parts.iter().copied());
    let head = head.chain(["total", "runs not passed"]).map(str::to_owned);
    let mut rows: Vec<Vec<String>> = vec![head.collect()];
    for report in reports {
        let findings = report.findings();
        let front = [report.submission.clone(), report.status.name().to_owned()];
        let part_points = |name| report.part(name).map(|part| points(part.score));
        let part_cells = parts.iter().map(|name| part_points(name).unwrap_or_default());
        let runs = format!("{}/{}", findings.not_passed_count, findings.run_count);
        let back = [points(report.score), runs];
        rows.push(front.into_iter().chain(part_cells).chain(back).collect());
    }
    if reports.iter().any(Report::has_final_column) {
        add_column(
            &mut rows,
            "final",
            reports.iter().map(|report| report.grade().unwrap_or_default()),
        );
    }
    if reports.iter().any(|report| !report.lateness().is_empty()) {
        add_column(&mut rows, "handed in", reports.iter().map(Report::lateness));
    }
    let mut text = print::table(&rows, 2);
    for report in reports {
        let name = &report.submission;
        if !report.message.is_empty() && report.status != Status::NotSubmitted {
            let message = report.message.replace('\n', "\n        ");
            text.push_str(&format!("note    {name}: {}: {message}\n", report.status.name()));
        }
        if let Some(late) = late_penalty_text(report) {
            text.push_str(&format!("note    {name}: {late}\n"));
        }
        // Skip the routine remark "the upload `...` counts", which nearly every upload from a
        // learning platform has.
        let remarks =
            report.all_remarks().into_iter().filter(|remark| !remark.ends_with("` counts"));
        for remark in remarks.chain(report.similarity.clone()) {
            text.push_str(&format!("note    {name}: {remark}\n"));
        }
    }
    for report in all.iter().filter(|report| report.has_decisions()) {
        text.push_str(&format!(
            "decided {}: {}\n",
            report.submission,
            report.explained_decisions()
        ));
    }
    if reports.iter().any(|report| report.interrupted) {
        text.push_str("note    interrupted; the same command continues where this one stopped\n");
    }
    let judged = || reports.iter().filter(|report| counts_in_average(report));
    let count = judged().count();
    let maximum = class_maximum(reports);
    let points = judged().map(|report| points_in_average(report, maximum));
    let average = points.fold(0.0, |sum, points| sum + points) / count.max(1) as f64;
    let submissions = if count == 1 { "submission" } else { "submissions" };
    let total = format!("{count} {submissions}, {} points on average\n", number(average));
    format!("{text}{}", total.bold())
}

fn add_column(rows: &mut [Vec<String>], heading: &str, cells: impl Iterator<Item = String>) {
    let cells = [heading.to_owned()].into_iter().chain(cells);
    rows.iter_mut().zip(cells).for_each(|(row, cell)| row.push(cell));
}
