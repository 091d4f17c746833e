//! Lists the students whose grades are not final, each with the step that makes it so.

use std::collections::BTreeMap;

use crate::reports::closing::Closing;
use crate::reports::mixed;
use crate::results::{Doubt, Report, Status};
use crate::support::print::some_of;

pub(super) fn list(reports: &[Report], is_term: bool, closing: &mut Closing) {
    let mut students = BTreeMap::<(String, String), Vec<&String>>::new();
    for report in reports.iter().filter(|it| !it.decision.is_dropped && it.grade().is_none()) {
        if let Some(step) = step(report, is_term, closing) {
            students.entry(step).or_default().push(&report.submission);
        }
    }
    for ((why, run), names) in students {
        closing.todo(format!("no grade for {}: {why}", some_of(&names)), run);
    }
    for sentence in mixed::sentences(reports) {
        let run = if is_term { in_deadline(closing) } else { closing.commands.grade_class() };
        closing.todo(sentence, run);
    }
}

/// Why a student has no grade, and what to run. `None` if the student has only sent nothing.
fn step(report: &Report, is_term: bool, closing: &Closing) -> Option<(String, String)> {
    let commands = &closing.commands;
    let by_hand = commands.decide_after("fill `points`");
    let message = report.message.lines().next().unwrap_or_default().to_owned();
    if let Some(doubt) = report.open_doubt() {
        let run = match doubt {
            Doubt::InDeadline => in_deadline(closing),
            Doubt::FarAboveMaximum(_) => commands
                .decide_after("correct it, or enter it on the learning platform and delete it,"),
            Doubt::DaysDecidedBefore { .. } => {
                commands.decide_after("correct `days_late`, or confirm it with a new `reason`,")
            }
            Doubt::NewDaysLate | Doubt::OtherAttempt(_) => commands.grade_class(),
            Doubt::LaterUpload(_) => {
                format!("{}, when that is solved\n{by_hand}", commands.grade_class())
            }
            Doubt::DaysUnknown | Doubt::PunctualUpload | Doubt::DaysOfOtherUpload(_) => {
                let mut run = commands.decide_after("fill `days_late` (0 costs nothing)");
                run += &format!(
                    "\n{} --roster FILE, with the right days late",
                    commands.grade_class()
                );
                if report.handed_in().is_some() && report.late.is_none() {
                    run += &format!(
                        "\n{} --grading FILE, with a `deadline` under `[late]`",
                        commands.grade_class()
                    );
                }
                run
            }
        };
        return Some((doubt.to_string(), run));
    }
    Some(match report.status {
        Status::NotSubmitted => return None,
        _ if is_term => (Doubt::InDeadline.to_string(), in_deadline(closing)),
        Status::NotMatched => (message, format!("{} --roster FILE", commands.grade_class())),
        Status::NotGraded => {
            let again = commands.grade_class();
            (message, format!("{again}, when that is solved\n{by_hand}"))
        }
        _ if report.is_incomplete => ("some runs are missing".to_owned(), commands.grade_class()),
        _ => {
            let why = "some points are undecided".to_owned();
            (why, format!("{}, when the machine is idle\n{by_hand}", commands.grade_class()))
        }
    })
}

fn in_deadline(closing: &Closing) -> String {
    format!(
        "the steps that `decide` lists for that deadline's folder, then {}",
        closing.commands.merge()
    )
}
