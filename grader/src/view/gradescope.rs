//! Gradescope's `results.json`, with one test case for each test of the battery. The autograder
//! specification of Gradescope describes its fields.

use serde_json::{Value, json};

use super::student::{of_test, summary};
use super::{number, tallies};
use crate::log::{PartReport, PictureLink, Report, Status, TestReport};

/// The content of the file. The texts of failures name seeds. If a secret made the seeds, the
/// students see these texts only after the scores are published.
pub(crate) fn results(report: &Report) -> Value {
    let cases = report.parts.iter().enumerate().flat_map(|(part_number, part)| {
        part.tests.iter().enumerate().map(move |(test_number, test)| {
            case(report, part, test, &format!("{}.{}", part_number + 1, test_number + 1))
        })
    });
    json!({
        "score": rounded(report.after_late_penalty(report.score.points)),
        "execution_time": report.wall_s.round(),
        "output": summary(report),
        "output_format": "text",
        "visibility": "visible",
        "stdout_visibility": "hidden",
        "tests": cases.collect::<Vec<_>>(),
    })
}

fn case(report: &Report, part: &PartReport, test: &TestReport, number: &str) -> Value {
    let is_judged = !matches!(report.status, Status::NotBegun | Status::NotGraded);
    let is_decided = is_judged && test.score.points_undecided == 0.0;
    let passed = report.status == Status::Graded && test.has_passed();
    let is_open = passed || report.seeds != "secret";
    let mut case = json!({
        "score": rounded(test.score.points),
        "max_score": test.score.points_max,
        "name": format!("{}::{}  ({} runs passed)", part.part, test.test, tallies(test)),
        "number": number,
        "output": of_test(test).unwrap_or_default(),
        "output_format": "text",
        "tags": [part.part],
        "visibility": if is_open { "visible" } else { "after_published" },
    });
    if let Some(PictureLink::Page { story, .. }) = &test.picture {
        case["output"] = format!("{}\n\n{story}", of_test(test).unwrap_or_default()).into();
        case["output_format"] = "ansi".into();
    }
    // Without a status, the instructor decides.
    if is_decided {
        case["status"] = if passed { "passed" } else { "failed" }.into();
    }
    case
}

pub(super) fn rounded(points: f64) -> f64 {
    number(points).parse().unwrap_or(points)
}
