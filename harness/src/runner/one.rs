//! Runs one test in this process, and decides its verdict.

use std::sync::Arc;

use lab_record::{Clock, Figures, Lateness, OWN_THREADS_MIN, Outcome as Verdict};
use labrt_host::{Failure, FailureKind, Outcome, RunConfig, run};

use crate::cluster::{Lab, Notes, Referee, Submission, cpu_time};
use crate::linearizability::Evidence;
use crate::rules::{Breach, Violation};
use crate::runner::{Replay, Report};
use crate::test::Test;
use crate::trace::Recorder;

/// The result of a test.
#[derive(Clone, Debug, Default)]
pub struct TestRun {
    /// The verdict.
    pub verdict: Verdict,
    /// The cost, if the test passed.
    pub figures: Figures,
    /// The broken rule, if one is known.
    pub rule: Option<&'static str>,
    /// Whether a panic of the submission ended the run.
    pub panicked: bool,
    /// The violation, if the battery found one.
    pub violation: Option<Violation>,
    /// The reason why the history is not linearizable. A picture can show it.
    pub evidence: Option<Evidence>,
    /// A hash of all steps. The same seed gives the same hash. 0 under the real clock.
    pub event_hash: u64,
    /// The number of steps of all threads. 0 under the real clock.
    pub steps: u64,
    /// Notes that belong to every verdict.
    pub notes: Vec<String>,
    /// How late the machine was; only under the real clock.
    pub lateness: Option<Lateness>,
    /// The last line of a passed test, or the whole text of the failure.
    pub text: String,
}

/// Runs `test` against `submission`, as `config` says.
pub fn run_test(test: &Test, submission: Submission, config: &RunConfig) -> TestRun {
    run_recorded(test, submission, config, None)
}

/// The same; `recorder` records the run if there is one.
pub(super) fn run_recorded(
    test: &Test,
    submission: Submission,
    config: &RunConfig,
    recorder: Option<Recorder>,
) -> TestRun {
    let referee = Arc::new(Referee::with_recorder(recorder.clone()));
    let (Test { scenario, is_control, .. }, of_the_run) = (*test, referee.clone());
    let reads_messages = test.part == "2X";
    let cpu_before = cpu_time();
    let mut config = config.clone();
    (test.configure)(&mut config);
    let mut outcome = run(&config, move || {
        let lab = Lab::begin(submission, of_the_run);
        scenario(&lab);
        if let Some(violation) = lab.referee().unreadable().filter(|_| reads_messages) {
            lab.referee().fail(violation);
        }
        lab.end();
        if is_control {
            labrt_host::fail("no submission passes a control");
        }
    });
    let own_cpu = cpu_time().saturating_sub(cpu_before);
    let lateness = referee.overload.lock().lateness(&outcome.report, own_cpu);
    if let Err(failure) = &mut outcome.result
        && let Some(violation) = referee.unreadable().filter(|_| reads_messages)
    {
        // The scenario failed because it could not read some messages.
        *failure = Failure {
            kind: FailureKind::Host,
            thread: None,
            machine: None,
            message: violation.to_string(),
            backtrace: None,
            ..failure.clone()
        };
        referee.note(|notes| notes.violation = Some(violation));
    }
    if let (Some(recorder), Err(failure)) = (recorder, &outcome.result) {
        recorder.fails(failure);
    }
    judge(test, &outcome, referee.notes(), lateness)
}

/// The configuration of a run with this clock and seed.
pub(super) fn config(clock: Clock, seed: u64) -> RunConfig {
    match clock {
        Clock::Virtual => RunConfig::virtual_time(seed),
        Clock::Real => RunConfig::real_time(seed),
    }
}

fn judge(test: &Test, outcome: &Outcome<()>, seen: Notes, lateness: Option<Lateness>) -> TestRun {
    let findings = outcome.findings.iter().map(ToString::to_string);
    let notes: Vec<String> = seen.warnings.iter().cloned().chain(findings).collect();
    let noted: String = notes.iter().map(|note| format!("note    {note}\n")).collect();
    let run = TestRun {
        verdict: Verdict::Pass,
        figures: seen.figures,
        event_hash: outcome.report.event_hash,
        steps: outcome.report.steps,
        text: format!("{noted}{}\n", closing_line(test, &seen.figures)),
        notes,
        lateness,
        ..TestRun::default()
    };
    let Err(failure) = &outcome.result else { return run };
    let clock = match outcome.report.clock {
        labrt_host::Clock::Virtual => Clock::Virtual,
        labrt_host::Clock::Real => Clock::Real,
    };
    let report = Report {
        test,
        verdict: verdict(failure, &seen, lateness, outcome.report.live_max as u64),
        replay: Replay { clock, seed: outcome.report.seed },
        failure,
        findings: &outcome.findings,
        notes: &seen,
        lateness,
    };
    TestRun {
        verdict: report.verdict,
        figures: Figures::default(),
        rule: report.rules().0.map(|rule| rule.id),
        panicked: failure.kind == FailureKind::Panic && failure.machine.is_some(),
        text: report.text(),
        violation: seen.violation,
        evidence: seen.evidence,
        ..run
    }
}

/// The beginning of the last line of a test that passed.
pub(super) const CLOSING_LINE: &str = "  ... Passed --";

/// The same numbers as in the classic battery: seconds, servers, RPCs, bytes and commands, or in
/// part 3 seconds, servers, RPCs and operations.
fn closing_line(test: &Test, figures: &Figures) -> String {
    let Figures { time, peer_count, rpc_count, byte_count, command_count } = figures;
    let head = format!("{CLOSING_LINE}  {:4.1}  {peer_count}", time.as_secs_f64());
    match test.part.starts_with('3') {
        true => format!("{head} {rpc_count:5} {command_count:4}"),
        false => format!("{head} {rpc_count:4} {byte_count:7} {command_count:4}"),
    }
}

/// A run is inconclusive if other processes took enough of the missed limit, if a check was not
/// finished, or if the machine was full. A breach of safety always counts.
fn verdict(failure: &Failure, seen: &Notes, lateness: Option<Lateness>, threads: u64) -> Verdict {
    let found = seen.violation.as_ref().filter(|_| failure.kind == FailureKind::Host);
    let excused = lateness.is_some_and(|lateness| lateness.excuses());
    match (found.map(|violation| violation.breach), failure.kind) {
        (Some(Breach::NOT_DECIDED), _) | (_, FailureKind::WallLimit) => Verdict::Inconclusive,
        (Some(broken), _) if !broken.is_safety() && excused => Verdict::Inconclusive,
        (_, FailureKind::TooManyThreads) if threads < OWN_THREADS_MIN => Verdict::Inconclusive,
        (
            _,
            FailureKind::StackOverflow
            | FailureKind::Stuck
            | FailureKind::StepLimit
            | FailureKind::VirtualTimeLimit
            | FailureKind::TooManyThreads
            | FailureKind::ForeignThread,
        ) => Verdict::Aborted,
        _ => Verdict::Fail,
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    fn of_threads(threads: u64) -> Verdict {
        let failure = Failure {
            kind: FailureKind::TooManyThreads,
            thread: None,
            machine: None,
            at: Duration::ZERO,
            message: "the system refused another thread".to_owned(),
            threads: Vec::new(),
            backtrace: None,
        };
        verdict(&failure, &Notes::default(), None, threads)
    }

    #[test]
    fn a_machine_that_others_have_filled_is_no_fault_of_the_submission() {
        assert_eq!(of_threads(70), Verdict::Inconclusive, "it had only a few threads");
    }

    #[test]
    fn a_submission_that_fills_the_machine_itself_is_aborted() {
        assert_eq!(of_threads(OWN_THREADS_MIN), Verdict::Aborted, "it had thousands");
        assert_eq!(of_threads(10_000), Verdict::Aborted, "the limit of a run");
    }
}
