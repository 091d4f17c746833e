//! A report for the author of a submission, as Markdown.

use std::fmt::Write;

use super::{late_penalty_text, number, tally};
use crate::log::{PictureLink, Report, Status, TestReport};
use crate::run::verdict::Verdict;

pub(crate) fn markdown(report: &Report) -> String {
    let mut text = format!("# {}\n\n{}\n", report.submission, headline(report));
    if !report.message.is_empty() {
        let _ = write!(text, "\n{}", block(&report.message));
    }
    let remarks: Vec<String> = report.all_remarks().collect();
    if !remarks.is_empty() {
        // The text can contain names of files, and anybody can choose those.
        let _ = write!(text, "\n{}", block(&remarks.join("\n")));
    }
    if let Some(why) = report.why_no_real_runs() {
        let _ = writeln!(text, "\n{why}");
    }
    for part in &report.parts {
        let _ = writeln!(text, "\n## {}  {}\n", part.part, part.title);
        let _ = writeln!(text, "| test | points | virtual clock | real clock |\n|---|---|---|---|");
        for test in &part.tests {
            let _ = writeln!(
                text,
                "| {} | {} of {}{} | {} | {} |",
                test.test,
                number(test.score.points),
                test.score.points_max,
                match test.score.points_undecided {
                    0.0 => String::new(),
                    points => format!(", {} undecided", number(points)),
                },
                tally(test.virtual_clock),
                tally(test.real_clock),
            );
        }
        for test in &part.tests {
            if let Some(said) = of_test(test) {
                let _ = write!(text, "\n### {}::{}\n\n{}", part.part, test.test, block(&said));
                let _ = match &test.picture {
                    Some(PictureLink::Page { path, .. }) => {
                        writeln!(text, "\n[What the servers did]({path})")
                    }
                    Some(PictureLink::Missing(why)) => {
                        writeln!(text, "\nThere is no picture: {why}.")
                    }
                    None => Ok(()),
                };
            }
        }
    }
    let _ = writeln!(
        text,
        "\nFramework {}, runs were {}. A run with the same seed and the same build has the same events, \
         and the same event hash.",
        report.framework(),
        report.sandbox
    );
    text
}

/// The result, the reason if there were no runs, and further remarks.
pub(crate) fn summary(report: &Report) -> String {
    let mut text = headline(report);
    if !report.message.is_empty() {
        let _ = write!(text, "\n\n{}", report.message.trim_end());
    }
    for remark in report.all_remarks().chain(report.why_no_real_runs().map(str::to_owned)) {
        let _ = write!(text, "\n* {remark}");
    }
    text
}

/// The result in one or two lines.
pub(crate) fn headline(report: &Report) -> String {
    let score = report.score;
    match report.status {
        Status::Graded => {
            let undecided = match score.points_undecided {
                0.0 => String::new(),
                points => format!(", and {} that no run has decided yet", number(points)),
            };
            let late = late_penalty_text(report).map_or(String::new(), |late| format!(" {late}."));
            format!("{} of {} points{undecided}.{late}", number(score.points), score.points_max)
        }
        Status::NotBegun => "None of its tests has run yet.".to_owned(),
        Status::DoesNotCompile => "It does not compile, so no test was run: 0 points.".to_owned(),
        Status::Refused => "It is not accepted: 0 points.".to_owned(),
        Status::NotGraded => {
            "It could not be graded. This says nothing about your code; your instructor knows."
                .to_owned()
        }
    }
}

/// The text about a test with failed runs: the first failure, and a list of the others. `None` if
/// all its runs passed.
pub(crate) fn of_test(test: &TestReport) -> Option<String> {
    if let Some(errors) = &test.build_errors {
        return Some(format!("The crate that this test needs does not compile: {errors}"));
    }
    if test.is_missing {
        return Some("The submission does not have the crate that this test needs.".to_owned());
    }
    let first = test.first_not_passed()?;
    let mut text = first.text.trim_end().to_owned();
    let not_passed = test.runs.iter().filter(|run| run.verdict != Verdict::Pass);
    let others = not_passed.filter(|run| run.run() != first.run());
    for run in others.take(10) {
        let what = run.text.lines().next().unwrap_or_default();
        let _ = write!(text, "\nalso    {} clock, seed {}: {what}", run.clock, run.seed);
    }
    Some(text)
}

/// A Markdown block that shows any text unchanged.
fn block(text: &str) -> String {
    let longest = text.split(|symbol| symbol != '`').map(str::len).max().unwrap_or(0);
    let fence = "`".repeat(3.max(longest + 1));
    format!("{fence}text\n{}\n{fence}\n", text.trim_end())
}
