//! A report for the author of a submission. It begins with the causes of the failures.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;

use super::document::{self, Block, Link};
use super::{assignment, counted, late_penalty_text, number, penalty, tally};
use crate::results::{
    CauseText, Doubt, FailedTest, PartReport, Report, Status, TestReport, failure_text,
};
use crate::run::verdict::Verdict;
use crate::support::text::printable;

pub(crate) fn markdown(report: &Report) -> String {
    document::markdown(&blocks(report))
}

pub(crate) fn page(report: &Report) -> String {
    document::html(&format!("Report for {}", report.student_name()), &blocks(report))
}

fn blocks(report: &Report) -> Vec<Block> {
    let mut blocks = vec![
        Block::Heading(1, report.student_name().to_owned()),
        Block::Paragraph(assignment(std::slice::from_ref(report))),
        Block::Paragraph(headline(report)),
    ];
    if !report.decision.comment.is_empty() {
        blocks.push(Block::Heading(2, "From your instructor".to_owned()));
        blocks
            .extend(report.decision.comment.lines().map(|line| Block::Paragraph(printable(line))));
    }
    // The message of an unmatched student is left out, because it names other students' files.
    if !report.message.is_empty() && report.status != Status::NotMatched {
        blocks.push(Block::Code(report.message.clone()));
    }
    // With any other status, no test has run or the runs do not count.
    if report.status.is_of_runs() {
        blocks.extend(missing_crates(report));
        let findings = report.findings();
        let causes = &findings.causes;
        for (number, cause) in (1..).zip(causes) {
            let heading = format!("Cause {number} of {}: {}", causes.len(), cause.title);
            blocks.push(Block::Heading(2, heading));
            blocks.extend(cause_blocks(cause));
        }
        blocks.extend(section("Warnings", &findings.warnings));
        blocks.extend(section("Runs that do not count", &findings.undecided));
        blocks.push(Block::Heading(2, "Points".to_owned()));
        blocks.extend(report.why_points_are_waived().map(Block::Paragraph));
        blocks.extend(report.why_no_real_runs().map(|why| Block::Paragraph(why.to_owned())));
        blocks.extend(report.parts.iter().flat_map(part_blocks));
    }
    let remarks = report.all_remarks();
    if !remarks.is_empty() {
        blocks.extend([Block::Heading(2, "Remarks".to_owned()), Block::Code(remarks.join("\n"))]);
    }
    blocks.push(Block::Paragraph(format!(
        "Framework {}, runs were {}. A run with the same seed and the same build has the same events, \
         and the same event hash.",
        report.framework(),
        report.sandbox
    )));
    blocks
}

fn section<'a>(heading: &str, items: impl IntoIterator<Item = &'a String>) -> Vec<Block> {
    let items: Vec<_> = items.into_iter().map(|item| (item.clone(), None)).collect();
    if items.is_empty() {
        return Vec::new();
    }
    vec![Block::Heading(2, heading.to_owned()), Block::List(items)]
}

/// The parts whose tests could not run, with each reason once.
fn missing_crates(report: &Report) -> Vec<Block> {
    let mut reasons = BTreeMap::<String, Vec<String>>::new();
    for part in &report.parts {
        let missing = || part.tests.iter().filter(|test| test.is_missing);
        let all: BTreeSet<String> = missing().filter_map(test_remark).collect();
        for reason in all {
            let count =
                missing().filter(|test| test_remark(test).as_ref() == Some(&reason)).count();
            let is_whole = count == part.tests.len();
            let which = if is_whole { String::new() } else { format!(" ({count} of its tests)") };
            reasons.entry(reason).or_default().push(format!("{}{which}", part.part));
        }
    }
    let blocks = |(reason, parts): (String, Vec<String>)| {
        [
            Block::Heading(2, format!("Tests that could not run: {}", parts.join(", "))),
            Block::Code(reason),
        ]
    };
    reasons.into_iter().flat_map(blocks).collect()
}

fn cause_blocks(cause: &CauseText) -> Vec<Block> {
    let example = &cause.example;
    let cost = penalty(cause);
    let mut blocks =
        vec![Block::Paragraph(format!("Its failures cost {cost}. This is the simplest one:"))];
    blocks.extend(link("The picture: what the servers did", &example.picture).map(Block::Link));
    blocks.push(Block::Code(example.text.clone()));
    if let Some(why) = &example.why_no_picture {
        blocks.push(Block::Paragraph(format!("There is no picture: {why}.")));
    }
    let consequences: Vec<_> = cause.consequences.iter().map(|it| (it.clone(), None)).collect();
    if !consequences.is_empty() {
        let message = "These symptoms may follow from it. Look at them when you have fixed it:";
        blocks.extend([Block::Paragraph(message.to_owned()), Block::List(consequences)]);
    }
    let line = |test: &FailedTest| {
        let FailedTest { name, clock, seed, .. } = test;
        let runs = format!("{} of {}", test.failed_count, counted(test.run_count, "run"));
        let points = counted(number(test.points), "point");
        let text = format!("{name}: {points}, {runs}, first with seed {seed} ({clock} clock)");
        (text, link("picture", &test.picture))
    };
    let introduction = if example.is_minor {
        "It fails these tests. Its penalty is capped, and is taken from the first ones:"
    } else {
        "These tests failed for this cause:"
    };
    blocks.push(Block::Paragraph(introduction.to_owned()));
    blocks.push(Block::List(cause.tests.iter().map(line).collect()));
    blocks
}

fn link(text: &'static str, picture: &Option<String>) -> Option<Link> {
    picture.clone().map(|path| Link { text, path })
}

/// The points of a part, and a row for each test that did not pass.
fn part_blocks(part: &PartReport) -> Vec<Block> {
    let points = number(part.score.points);
    let points_max = number(part.score.points_max);
    let heading = format!("{} {}: {points} of {points_max}", part.part, part.title);
    let mut blocks = vec![Block::Heading(3, heading)];
    let mut rows =
        vec![["test", "points", "virtual clock", "real clock"].map(str::to_owned).into()];
    for test in part.tests.iter().filter(|test| !test.has_passed() && !test.is_missing) {
        let mut points =
            format!("{} of {}", number(test.score.points), number(test.score.points_max));
        if test.score.points_undecided > 0.0 {
            let _ = write!(points, ", {} undecided", number(test.score.points_undecided));
        }
        let virtual_runs = tally(test.virtual_clock);
        let real_runs = tally(test.real_clock);
        rows.push(vec![test.test.clone(), points, virtual_runs, real_runs]);
    }
    if rows.len() > 1 {
        blocks.push(Block::Table(rows));
    }
    let passed = part.tests.iter().filter(|test| test.has_passed()).count();
    let tests = counted(part.tests.len(), "test");
    blocks.push(Block::Paragraph(format!("{passed} of {tests} passed every run.")));
    blocks
}

/// The result, the reason if there were no runs, and further remarks.
pub(crate) fn summary(report: &Report) -> String {
    let mut text = headline(report);
    if !report.message.is_empty() && report.status != Status::NotMatched {
        let _ = write!(text, "\n\n{}", report.message.trim_end());
    }
    for line in report.decision.comment.lines() {
        let _ = write!(text, "\n* from your instructor: {}", printable(line));
    }
    let findings = report.findings();
    for cause in &findings.causes {
        let _ = write!(text, "\n* {}; it costs {}", cause.title, penalty(cause));
    }
    for warning in &findings.warnings {
        let _ = write!(text, "\n* warning: {warning}");
    }
    let remarks = report.all_remarks().into_iter().chain(report.why_points_are_waived());
    for remark in remarks.chain(report.why_no_real_runs().map(str::to_owned)) {
        let _ = write!(text, "\n* {remark}");
    }
    text
}

/// The result in one or two lines.
pub(crate) fn headline(report: &Report) -> String {
    format!("{} {}", outcome(report), report.gradebook_remark).trim_end().to_owned()
}

fn outcome(report: &Report) -> String {
    if let Some(doubt) = report.open_doubt() {
        let omitted = if doubt.is_about_lateness() {
            "any late penalty"
        } else if matches!(doubt, Doubt::LaterUpload(_)) {
            "your latest upload, which could not be graded"
        } else {
            "your instructor's decision"
        };
        return format!(
            "Your grade is not final yet. Before {omitted}: {}",
            outcome_of_runs(report)
        );
    }
    if !report.has_decisions() {
        return outcome_of_runs(report);
    }
    let grade = match report.shown_points() {
        Some(points) => {
            format!(
                "Final grade: {} of {} points. ",
                number(points),
                number(report.score.points_max)
            )
        }
        None => String::new(),
    };
    let decisions = report.decisions_in(ToString::to_string);
    format!(
        "{grade}Your instructor has decided: {decisions}. The tests: {}",
        outcome_of_runs(report)
    )
}

fn outcome_of_runs(report: &Report) -> String {
    let score = report.score;
    match report.status {
        Status::Graded => {
            let undecided = match score.points_undecided {
                0.0 => String::new(),
                points => format!(", and {} that no run has decided yet", number(points)),
            };
            let late = late_penalty_text(report).map_or(String::new(), |late| format!(" {late}."));
            format!(
                "{} of {} points{undecided}.{late}",
                number(score.points),
                number(score.points_max)
            )
        }
        Status::NotBegun => "None of its tests has run yet.".to_owned(),
        Status::DoesNotCompile => "It does not compile, so no test was run: 0 points.".to_owned(),
        Status::Refused => "It is not accepted: 0 points.".to_owned(),
        Status::NotSubmitted => "There is no submission: 0 points.".to_owned(),
        Status::NotMatched => "It is not known yet which submission is yours.".to_owned(),
        Status::NotGraded => {
            "It could not be graded. This says nothing about your code; your instructor knows."
                .to_owned()
        }
    }
}

/// The text about a test with failed runs: the first failure, and a list of the others. `None` if
/// all its runs passed.
pub(crate) fn test_remark(test: &TestReport) -> Option<String> {
    if let Some(errors) = &test.build_errors {
        return Some(format!("The crate that this test needs does not compile: {errors}"));
    }
    if test.is_missing {
        return Some("The submission does not have the crate that this test needs.".to_owned());
    }
    let first = test.first_not_passed()?;
    let mut text = failure_text(first, test.is_hidden).trim_end().to_owned();
    let not_passed = test.runs.iter().filter(|run| run.verdict != Verdict::Pass);
    let others = not_passed.filter(|run| run.run() != first.run());
    for run in others.take(10) {
        let what = run.failure().headline();
        let _ = write!(text, "\nalso    {} clock, seed {}: {what}", run.clock, run.seed);
    }
    Some(text)
}
