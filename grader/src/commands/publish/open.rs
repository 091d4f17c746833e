//! Lists the students whose grades are not final, each with the step that makes it so.

use std::collections::BTreeMap;

use crate::reports::closing::Closing;
use crate::reports::mixed;
use crate::results::{Report, Status};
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
    Some(match report.status {
        Status::NotSubmitted => return None,
        _ if is_term => ("a deadline has no final grade".to_owned(), in_deadline(closing)),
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
