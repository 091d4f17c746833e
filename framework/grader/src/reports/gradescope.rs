//! Gradescope's `results.json`, with one test case for each test of the battery. The autograder
//! specification of Gradescope describes its fields.

use serde_json::{Value, json};

use super::student::{summary, test_remark};
use super::{number, tallies};
use crate::results::{PartReport, Report, Status, TestReport};
use crate::run::report::PictureLink;

/// The content of the file. Gradescope shows a hidden test only after the instructor has published
/// the grades, and withholds the total until then.
pub(crate) fn results(report: &Report) -> Value {
    let cases = report.parts.iter().enumerate().flat_map(|(part_number, part)| {
        part.tests.iter().enumerate().map(move |(test_number, test)| {
            case(report, part, test, &format!("{}.{}", part_number + 1, test_number + 1))
        })
    });
    json!({
        "score": rounded(report.final_points()),
        "execution_time": report.wall_s.round(),
        "output": visible_summary(report),
        "output_format": "text",
        "visibility": "visible",
        "stdout_visibility": "hidden",
        "tests": cases.collect::<Vec<_>>(),
    })
}

fn visible_summary(report: &Report) -> String {
    if !report.tests().any(|test| test.is_hidden) {
        return summary(report);
    }
    format!("Without the hidden tests: {}", summary(&report.without_hidden_tests()))
}

fn case(report: &Report, part: &PartReport, test: &TestReport, number: &str) -> Value {
    let is_judged = !matches!(report.status, Status::NotBegun | Status::NotGraded);
    let is_decided = is_judged && test.score.points_undecided == 0.0;
    let passed = report.status == Status::Graded && test.has_passed();
    let mut case = json!({
        "score": rounded(test.score.points),
        "max_score": test.score.json_max(),
        "name": format!("{}::{}  ({} runs passed)", part.part, test.test, tallies(test)),
        "number": number,
        "output": output(report, test),
        "output_format": "text",
        "tags": [part.part],
        "visibility": if test.is_hidden { "after_published" } else { "visible" },
    });
    if trace(test).is_some() {
        case["output_format"] = "ansi".into();
    }
    // An undecided test gets no status, and is left to the instructor.
    if is_decided {
        case["status"] = if passed { "passed" } else { "failed" }.into();
    }
    case
}

fn trace(test: &TestReport) -> Option<&str> {
    match &test.first_not_passed()?.picture {
        Some(PictureLink::Page { trace, .. }) => Some(trace),
        _ => None,
    }
}

/// The text about a test. It hides secret seeds, because a student who knew them could tune the
/// next upload to them.
fn output(report: &Report, test: &TestReport) -> String {
    let mut text = test_remark(test).unwrap_or_default();
    if let Some(trace) = trace(test) {
        text = format!("{text}\n\n{trace}");
    }
    if report.seeds == "secret" && !report.shows_seeds {
        for run in &test.runs {
            let search = format!("./grade.sh stress {} --until-fail", run.test);
            text = text.replace(&run.replay, &search).replace(&run.seed.to_string(), "(secret)");
        }
    }
    text
}

pub(super) fn rounded(points: f64) -> f64 {
    number(points).parse().unwrap_or(points)
}
