//! Runs tests for the grader. An *order* names a test, a clock and a seed. It arrives on stdin, and
//! the run's record returns through a private pipe.

use std::process::ExitCode;

use lab_cluster::Submission;
use lab_record::{Order, Ordered, RunSummary};
use lab_report::{Failure, FailureKind, Verdict};
use lab_rules::Breach;
use lab_trace::Purpose;

use crate::test::Battery;
use crate::trial::{Runner, Settings, config};

/// If this process has orders, runs their tests, sends the records, and returns the exit code.
pub(crate) fn answer(battery: Battery<'_>, submission: Submission) -> Option<ExitCode> {
    let answered = match lab_record::accept() {
        Ok(None) => return None,
        Ok(Some(ordered)) => complete(ordered, battery, submission),
        Err(error) => Err(format!("the order cannot be read: {error}")),
    };
    Some(answered.unwrap_or_else(|error| {
        eprintln!("{error}");
        ExitCode::FAILURE
    }))
}

fn complete(
    mut ordered: Ordered,
    battery: Battery<'_>,
    submission: Submission,
) -> Result<ExitCode, String> {
    loop {
        let summary =
            ordered.apart(|order| run(order, battery, submission)).unwrap_or_else(|error| {
                let message = format!("the system has no thread for the run: {error}");
                let failure = Failure::new(&ordered.order().test, Verdict::Inconclusive, message);
                RunSummary::not_passed(failure.with_kind(FailureKind::Overloaded))
            });
        let passed = summary.outcome == Verdict::Pass;
        match ordered.complete(summary) {
            Ok(Some(next)) => ordered = next,
            Ok(None) if passed => return Ok(ExitCode::SUCCESS),
            Ok(None) => return Ok(ExitCode::FAILURE),
            Err(error) => return Err(format!("the grader cannot be reached: {error}")),
        }
    }
}

fn run(order: &Order, battery: Battery<'_>, submission: Submission) -> RunSummary {
    let unknown = |what: &str, name: &str| {
        let message = format!("the battery has no {what} `{name}`");
        let failure = Failure::new(&order.test, Verdict::FrameworkError, message);
        RunSummary::not_passed(failure.with_kind(FailureKind::LabError))
    };
    let Some(test) = battery.tests.iter().find(|test| test.name == order.test) else {
        return unknown("test", &order.test);
    };
    let fails_on = order.fails_on.as_deref().and_then(Breach::from_name);
    if let (Some(name), None) = (&order.fails_on, fails_on) {
        return unknown("warning", name);
    }
    let test = &test.with_trials_max(order.trials_max);
    let config = &config(order.clock, order.seed);
    let settings = Settings {
        is_control: order.is_control,
        measures_coverage: order.coverage,
        omits_state: order.without_state,
        ignores_amounts: order.ignores_amounts,
        is_brief: order.is_brief,
        keeps_picture: false,
        fails_on,
    };
    let runner = Runner { battery, test, submission, config, settings };
    if order.only_harm {
        let run = runner.run();
        if run.verdict().is_failure() && !run.shows_harm() {
            let message = "the run failed without harm".to_owned();
            let failure = Failure::new(test.name, Verdict::Inconclusive, message);
            return RunSummary::not_passed(failure.with_kind(FailureKind::Stopped));
        }
        return run.summary(order.clock);
    }
    let (run, picture) = if order.picture {
        let (run, picture) = runner.run_with_picture();
        (run, Some(picture.to_json()))
    } else {
        (runner.run(), None)
    };
    let mut summary = RunSummary { picture, ..run.summary(order.clock) };
    if order.variables && run.verdict().is_failure() {
        let trace = runner.trace_of(run.trial, Purpose::Variables);
        let drawn = lab_drawing::labels(&trace);
        summary.variables = trace.into_variables().map(|it| lab_record::Variables { drawn, ..it });
    }
    summary
}
