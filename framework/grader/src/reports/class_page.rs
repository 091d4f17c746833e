//! Writes `class.html`, a self-contained page with all submissions and tests. It needs no network.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use super::{
    assignment, class_causes, class_maximum, counts_in_average, late_penalty_text, mixed,
    points_in_average, roster_columns, similarity,
};
use crate::results::{Passes, Report};

const PAGE: &str = include_str!("class_page.html");
const STYLE: &str = include_str!("class_page.css");
const SCRIPT: &str = concat!(include_str!("class_causes.js"), include_str!("class_page.js"));

/// The whole page.
pub(crate) fn page(reports: &[Report]) -> String {
    lab_picture::fill(PAGE, STYLE, SCRIPT, &class(reports).to_string())
}

type Mark = fn(&Report) -> String;

struct Columns<'a> {
    /// The title and the tests of each part. A submission may have been graded without some of
    /// them.
    parts: BTreeMap<&'a str, (&'a str, Vec<&'a str>)>,
    roster: Vec<&'a str>,
    /// Further columns of text, each with its heading.
    marks: Vec<(&'a str, Mark)>,
    points_max: f64,
}

fn class(reports: &[Report]) -> Value {
    let mut parts = BTreeMap::<_, (_, Vec<&str>)>::new();
    for part in reports.iter().flat_map(|report| &report.parts) {
        let new = || (part.title.as_str(), Vec::new());
        let (_, tests) = parts.entry(part.part.as_str()).or_insert_with(new);
        for test in &part.tests {
            if !tests.contains(&test.test.as_str()) {
                tests.push(&test.test);
            }
        }
    }
    let mut marks: Vec<(&str, Mark)> = vec![
        ("decision", Report::explained_decisions),
        ("handed in", Report::lateness),
        ("sandbox", Report::missing_sandbox),
        ("similarity", similarity),
    ];
    marks.retain(|(_, mark)| reports.iter().any(|report| !mark(report).is_empty()));
    let columns = Columns {
        parts,
        roster: roster_columns(reports),
        marks,
        points_max: class_maximum(reports),
    };
    let headings = columns.roster.iter().chain(columns.marks.iter().map(|(heading, _)| heading));
    let parts = columns.parts.iter();
    let parts =
        parts.map(|(part, (title, tests))| json!({ "part": part, "title": title, "tests": tests }));
    json!({
        "assignment": assignment(reports),
        "parts": parts.collect::<Vec<_>>(),
        "roster": headings.collect::<Vec<_>>(),
        "points_max": columns.points_max,
        "submissions": reports.iter().map(|report| submission(report, &columns)).collect::<Vec<_>>(),
        "notes": mixed::sentences(reports),
        "causes": class_causes::causes(reports),
    })
}

fn submission(report: &Report, columns: &Columns<'_>) -> Value {
    let test_cell = |part: &str, name: &str| {
        let test = report.part(part)?.tests.iter().find(|test| test.test == name)?;
        Some(Passes::sum([test.virtual_clock, test.real_clock].into_iter()))
    };
    let parts = columns.parts.iter();
    let tests = parts.flat_map(|(part, (_, tests))| tests.iter().map(move |test| (part, test)));
    let passes = tests.map(|(part, test)| test_cell(part, test).unwrap_or_default());
    let roster = columns.roster.iter().map(|column| report.enrolled(column).to_owned());
    let roster = roster.chain(columns.marks.iter().map(|(_, mark)| mark(report)));
    json!({
        "name": report.submission,
        "status": report.status.name(),
        "message": report.open_doubt().map_or(report.message.clone(), |it| format!("no grade yet: {it}")),
        "roster": roster.collect::<Vec<_>>(),
        "points": report.shown_points(),
        "points_max": report.score.points_max,
        "points_in_average": points_in_average(report, columns.points_max),
        "decision": report.explained_decisions(),
        "counts": counts_in_average(report),
        "lateness": late_penalty_text(report),
        "points_undecided": report.score.points_undecided,
        "tests": passes.collect::<Vec<_>>(),
    })
}
