//! Shows results. Each view is a function of the reports or of the tally that come from the log.
//!
//! To add a view, write a new file here. If it makes a file for each submission, call it in
//! `files`, and describe the file in `docs/results.md`.

pub(crate) mod autolab;
pub(crate) mod caveats;
pub(crate) mod changes;
pub(crate) mod class;
mod class_causes;
mod class_page;
mod classroom50;
pub(crate) mod closing;
pub(crate) mod coverage;
pub(crate) mod csv;
mod document;
pub(crate) mod feedback;
pub(crate) mod files;
pub(crate) mod gradebook;
mod gradescope;
pub(crate) mod junit;
pub(crate) mod lateness;
pub(crate) mod mixed;
pub(crate) mod progress;
pub(crate) mod rates;
pub(crate) mod statistics;
mod student;
pub(crate) mod target;
pub(crate) mod terminal;

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::fmt::Display;

use crate::results::{CauseText, Passes, Report, TestReport};
pub(crate) use crate::support::text::number;

/// For example `1 test`, or `2.5 points`.
pub(crate) fn counted(count: impl Display, thing: &str) -> String {
    let count = count.to_string();
    format!("{count} {thing}{}", if count == "1" { "" } else { "s" })
}

/// For example `12 points in 3 tests`.
fn penalty(cause: &CauseText) -> String {
    let points = counted(number(cause.points), "point");
    format!("{points} in {}", counted(cause.tests.len(), "test"))
}

/// The names of all parts, in order. A submission may have been graded without some of them.
pub(crate) fn part_names<'a>(reports: impl IntoIterator<Item = &'a Report>) -> BTreeSet<&'a str> {
    reports.into_iter().flat_map(|report| &report.parts).map(|part| part.part.as_str()).collect()
}

/// The course and the parts that these reports are about: `Distributed Systems: 2A 2B`.
fn assignment(reports: &[Report]) -> String {
    let parts = part_names(reports).into_iter().collect::<Vec<_>>().join(" ");
    match reports.iter().find_map(|report| report.course.as_ref()) {
        Some(course) => format!("{course}: {parts}"),
        None => format!("Raft lab: {parts}"),
    }
}

/// The reports without those of dropped students.
pub(crate) fn enrolled(reports: &[Report]) -> Cow<'_, [Report]> {
    if reports.iter().any(|report| report.decision.is_dropped) {
        reports.iter().filter(|report| !report.decision.is_dropped).cloned().collect()
    } else {
        Cow::Borrowed(reports)
    }
}

fn counts_in_average(report: &Report) -> bool {
    (report.status.has_points() || report.grade().is_some()) && !report.decision.is_excused()
}

pub(crate) fn class_maximum(reports: &[Report]) -> f64 {
    reports.iter().map(|report| report.score.points_max).fold(0.0, f64::max)
}

/// The final points that count in the class average. An excused deadline lowers a student's
/// maximum, so that student's points are scaled up to the maximum of the class.
fn points_in_average(report: &Report, class_maximum: f64) -> f64 {
    if !report.has_excused_deadline() || report.score.points_max == 0.0 {
        return report.final_points();
    }
    report.final_points() * class_maximum / report.score.points_max
}

fn similarity(report: &Report) -> String {
    report.similarity.clone().unwrap_or_default()
}

fn roster_columns(reports: &[Report]) -> Vec<&str> {
    let mut columns = Vec::new();
    for cell in reports.iter().flat_map(|report| &report.roster) {
        if !columns.contains(&cell.column.as_str()) {
            columns.push(&cell.column);
        }
    }
    columns
}

/// How late a submission is, what that costs, and how many points remain. `None` if it costs
/// nothing, or if there are no points yet.
fn late_penalty_text(report: &Report) -> Option<String> {
    if report.is_incomplete || !report.status.has_points() || report.open_doubt().is_some() {
        return None;
    }
    if report.decision.is_fixed() || !report.deadline_decisions.is_empty() {
        return None;
    }
    let points = number(report.computed_points());
    if report.points_of_term.is_some_and(|left| left + 1e-9 < report.score.points) {
        return Some(format!("Late submissions leave {points} points"));
    }
    let late = report.late.filter(|late| late.percent_off > 0)?;
    Some(format!("{late}, which leaves {points} points"))
}

/// `9/10`: the runs that passed, and all decided runs.
pub(crate) fn tally(Passes { passed, counted, left_out }: Passes) -> String {
    match (counted, left_out) {
        (0, 0) => "-".to_owned(),
        (_, 0) => format!("{passed}/{counted}"),
        (0, _) => format!("{left_out} undecided"),
        _ => format!("{passed}/{counted}, {left_out} undecided"),
    }
}

/// The tally of both clocks together, or `no`. Callers put it in front of "runs passed".
pub(crate) fn tallies(test: &TestReport) -> String {
    if test.runs.is_empty() {
        "no".to_owned()
    } else {
        tally(Passes::sum([test.virtual_clock, test.real_clock].into_iter()))
    }
}

/// `10,000`.
pub(crate) fn thousands(number: u64) -> String {
    indicatif::HumanCount(number).to_string()
}
