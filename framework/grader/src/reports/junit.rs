//! JUnit XML: a suite for each part, a case for each test.

use std::time::Duration;

use quick_junit::{NonSuccessKind, TestCase, TestCaseStatus, TestSuite};

use super::{student, tallies};
use crate::lab::points::part_of;
use crate::results::{Counts, Report, Status, Tally, TestReport, Times};
use crate::run::report::wall_s;
use crate::run::verdict::{Verdict, clean};

pub(crate) const FILE: &str = "junit.xml";

pub(crate) fn document(report: &Report) -> String {
    let mut document = quick_junit::Report::new(format!("lab: {}", report.submission));
    document.set_time(time(report.wall_s));
    for part in &report.parts {
        let mut suite = TestSuite::new(&part.part);
        for test in &part.tests {
            let mut case = TestCase::new(&test.test, status(report, test));
            case.set_classname(&part.part).set_time(time(wall_s(&test.runs)));
            suite.add_test_case(case);
        }
        document.add_test_suite(suite);
    }
    document.to_string().expect("a string takes all text")
}

/// The document for a stress run. `times` has only the runs of the present command.
pub(crate) fn stress_document(tally: &Tally, tests: &[String], times: &Times) -> String {
    let mut document = quick_junit::Report::new("lab: stress");
    for tests in tests.chunk_by(|one, next| part_of(one) == part_of(next)) {
        let part = part_of(&tests[0]);
        let mut suite = TestSuite::new(xml_text(part));
        for test in tests {
            let name = test.split_once("::").map_or(test.as_str(), |(_, bare)| bare);
            let mut case = TestCase::new(xml_text(name), stress_status(tally, test));
            case.set_classname(xml_text(part)).set_time(time(times.total_s(test)));
            suite.add_test_case(case);
        }
        document.add_test_suite(suite);
    }
    document.to_string().expect("a string takes all text")
}

fn stress_status(tally: &Tally, test: &str) -> TestCaseStatus {
    let Counts { counted, failed, undecided } = tally.together(&[test]);
    let mut status = match tally.example(test) {
        Some(run) => {
            let is_fail = run.verdict == Verdict::Fail;
            let kind = if is_fail { NonSuccessKind::Failure } else { NonSuccessKind::Error };
            let mut status = TestCaseStatus::non_success(kind);
            status.set_description(xml_text(&run.text));
            status
        }
        None if counted == 0 => TestCaseStatus::skipped(),
        None => return TestCaseStatus::success(),
    };
    status.set_message(format!("{failed} of {counted} runs failed, {undecided} undecided"));
    status
}

fn status(report: &Report, test: &TestReport) -> TestCaseStatus {
    let has = |verdict| test.runs.iter().any(|run| run.verdict == verdict);
    let mut status = if report.status != Status::Graded || test.is_missing {
        // This is not `skipped`, because a reader of the file would then think that nothing is
        // wrong.
        TestCaseStatus::non_success(NonSuccessKind::Error)
    } else if has(Verdict::Fail) {
        TestCaseStatus::non_success(NonSuccessKind::Failure)
    } else if has(Verdict::Aborted) || has(Verdict::FrameworkError) {
        TestCaseStatus::non_success(NonSuccessKind::Error)
    } else if has(Verdict::Inconclusive) || test.runs.is_empty() {
        TestCaseStatus::skipped()
    } else {
        return TestCaseStatus::success();
    };
    let (message, summary) = match report.status {
        Status::Graded => (format!("{} runs passed", tallies(test)), String::new()),
        status => (format!("the submission: {}", status.name()), student::summary(report)),
    };
    let details = student::test_remark(test).unwrap_or(summary);
    status.set_message(message).set_description(xml_text(&details));
    status
}

/// Cleans `text`, and replaces U+FFFE and U+FFFF, which XML forbids but quick-junit lets through.
fn xml_text(text: &str) -> String {
    clean(text).replace(['\u{fffe}', '\u{ffff}'], "\u{fffd}")
}

fn time(seconds: f64) -> Duration {
    Duration::try_from_secs_f64(seconds).unwrap_or_default()
}
