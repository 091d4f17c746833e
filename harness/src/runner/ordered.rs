//! Runs tests for a grader. Orders come on stdin, and the records return through a private pipe.

use std::process::ExitCode;

use lab_record::{Clock, Finding, Order, Ordered, Outcome};

use super::one::{config, run_recorded};
use super::picture;
use crate::cluster::Submission;
use crate::test::Test;
use crate::trace::Recorder;

/// If there is an order for this process, runs its test, and returns the record.
pub(super) fn answer(all: &[Test], submission: Submission) -> Option<ExitCode> {
    let answered = match lab_record::accept() {
        Ok(None) => return None,
        Ok(Some(ordered)) => complete(ordered, all, submission),
        Err(error) => Err(format!("the order cannot be read: {error}")),
    };
    Some(answered.unwrap_or_else(|error| {
        eprintln!("{error}");
        ExitCode::FAILURE
    }))
}

fn complete(ordered: Ordered, all: &[Test], submission: Submission) -> Result<ExitCode, String> {
    let finding = ordered.apart(|order| run(order, all, submission)).unwrap_or_else(|error| {
        let message = format!("the system has no thread for the run: {error}");
        Finding::not_passed(Outcome::Inconclusive, None, message)
    });
    let passed = finding.outcome == Outcome::Pass;
    ordered.complete(finding).map_err(|error| format!("the record cannot be sent: {error}"))?;
    Ok(if passed { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

fn run(order: &Order, all: &[Test], submission: Submission) -> Finding {
    let Some(test) = all.iter().find(|test| test.name == order.test) else {
        let message = format!("the battery has no test `{}`", order.test);
        return Finding::not_passed(Outcome::FrameworkError, None, message);
    };
    let test = Test { is_control: order.is_control, ..*test };
    let recorder = order.picture.then(Recorder::new);
    let config = config(order.clock, order.seed);
    let run = run_recorded(&test, submission, &config, recorder.clone());
    let picture = recorder.map(|recorder| picture::of_recorded(&recorder, &run).to_json());
    let (passed, failed) = (run.verdict == Outcome::Pass, run.verdict == Outcome::Fail);
    Finding {
        outcome: run.verdict,
        rule: run.rule.filter(|_| failed).map(str::to_owned),
        panicked: run.panicked,
        message: if passed { String::new() } else { run.text },
        notes: run.notes,
        figures: run.figures,
        event_hash: (order.clock == Clock::Virtual).then_some(run.event_hash),
        lateness: run.lateness,
        picture,
    }
}
