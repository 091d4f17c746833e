//! JUnit XML: a suite for each part, a case for each test.

use std::fmt::Write;

use super::{student, tallies};
use crate::log::{PartReport, Report, Status, TestReport};
use crate::run::report::wall_s;
use crate::run::verdict::{Verdict, clean};

pub(crate) fn document(report: &Report) -> String {
    let suites: String = report.parts.iter().map(|part| suite(report, part)).collect();
    let (name, seconds) = (escaped(&report.submission), report.wall_s);
    format!(
        "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n\
         <testsuites name=\"lab: {name}\" time=\"{seconds:.3}\">\n{suites}</testsuites>\n"
    )
}

fn suite(report: &Report, part: &PartReport) -> String {
    let elements: Vec<Option<&str>> = part.tests.iter().map(|test| element(report, test)).collect();
    let count = |name| elements.iter().filter(|element| **element == Some(name)).count();
    let mut text = format!(
        "  <testsuite name=\"{}\" tests=\"{}\" failures=\"{}\" errors=\"{}\" skipped=\"{}\">\n",
        escaped(&part.part),
        elements.len(),
        count("failure"),
        count("error"),
        count("skipped"),
    );
    for (test, element) in part.tests.iter().zip(elements) {
        let seconds: f64 = wall_s(&test.runs);
        let (name, class) = (escaped(&test.test), escaped(&part.part));
        let _ = write!(
            text,
            "    <testcase name=\"{name}\" classname=\"{class}\" time=\"{seconds:.3}\">"
        );
        if let Some(element) = element {
            let (message, summary) = match report.status {
                Status::Graded => (format!("{} runs passed", tallies(test)), String::new()),
                status => (format!("the submission: {}", status.name()), student::summary(report)),
            };
            let details = student::of_test(test).unwrap_or(summary);
            let (message, details) = (escaped(&message), escaped(&details));
            let _ = write!(text, "<{element} message=\"{message}\">{details}</{element}>");
        }
        text.push_str("</testcase>\n");
    }
    text + "  </testsuite>\n"
}

/// The XML element for the result of a test; `None` for a test that passed.
fn element(report: &Report, test: &TestReport) -> Option<&'static str> {
    let has = |verdict| test.runs.iter().any(|run| run.verdict == verdict);
    if report.status != Status::Graded || test.is_missing {
        // This is not `skipped`, because a reader of the file would then think that nothing is
        // wrong.
        Some("error")
    } else if has(Verdict::Fail) {
        Some("failure")
    } else if has(Verdict::Aborted) || has(Verdict::FrameworkError) {
        Some("error")
    } else {
        (has(Verdict::Inconclusive) || test.runs.is_empty()).then_some("skipped")
    }
}

fn escaped(text: &str) -> String {
    let entities = [("&", "&amp;"), ("<", "&lt;"), (">", "&gt;"), ("\"", "&quot;")];
    entities.into_iter().fold(clean(text), |text, (symbol, entity)| text.replace(symbol, entity))
}
