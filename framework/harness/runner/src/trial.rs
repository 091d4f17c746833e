//! Runs a scenario once in this process, and decides its verdict.

use std::sync::Arc;

use lab_cluster::{
    Capability, Criteria, Findings, Lab, Observer, OnMinor, Referee, Submission, Trial, cpu_time,
};
use lab_coverage::Meter;
use lab_diagnosis::{Diagnosis, Run};
use lab_record::coverage::Coverage;
use lab_record::{ClockKind, OWN_THREADS_MIN, Overload};
use lab_report::Verdict;
use lab_rules::Breach;
use lab_trace::{Prints, Trace};
use labrt_host::{LockWatch, Outcome, RunConfig, RunError, RunErrorKind, run};

use crate::failure::{Replay, Report};
use crate::logging;
use crate::notes;
use crate::own_panics::is_own_panic;
use crate::test::{Battery, Test};
use crate::test_run::{RunResult, TestRun};

/// A test of a submission, ready to run.
#[derive(Clone, Copy)]
pub struct Runner<'a> {
    /// All tests. A warning names the one that would fail for it.
    pub battery: Battery<'a>,
    /// The test to run.
    pub test: &'a Test,
    /// The code under test.
    pub submission: Submission,
    /// The clock and the seed.
    pub config: &'a RunConfig,
    /// The other choices of the caller.
    pub settings: Settings,
}

/// The settings of a run, apart from its clock and its seed.
#[derive(Clone, Copy, Debug, Default)]
pub struct Settings {
    /// Whether the run is a control: it fails at its end even if the servers are correct, so a pass
    /// reveals tampering. A submission cannot detect that a run is a control.
    pub is_control: bool,
    /// Whether a randomized test under the virtual clock reports its coverage points. Measuring
    /// costs time, but does not change the run.
    pub measures_coverage: bool,
    /// Whether the replay of a failure leaves out the servers' state, because a submission's `Debug`
    /// implementation has ended an earlier process.
    pub omits_state: bool,
    /// Whether the run ignores limits on counts and sizes. A grader sets this under the real clock.
    pub ignores_amounts: bool,
    /// Whether the run ends with its verdict. Its failure is then neither shrunk nor replayed, which
    /// would take many times as long.
    pub is_brief: bool,
    /// Whether the replay for the trail also records the picture, which saves another replay. That
    /// runs more of the submission's `Debug` code, so a grader does not risk a verdict for it.
    pub keeps_picture: bool,
    /// A violation that fails the run, even if it is only a warning in this test.
    pub fails_on: Option<Breach>,
}

/// A trial that is over, and has no verdict yet.
pub(crate) struct Execution {
    trial: Trial,
    pub(crate) outcome: Outcome<()>,
    findings: Findings,
    overload: Option<Overload>,
}

impl Runner<'_> {
    /// Runs an additional trial, for example to shrink a failure. Its output is discarded, because
    /// it would bury that of the real failure.
    pub(crate) fn run_extra_trial(&self, trial: Trial) -> TestRun {
        let _caught = Prints::catch();
        self.run_trial(trial, None)
    }

    /// Runs one trial, and adds its coverage points to `coverage` if there is one.
    pub(crate) fn run_trial(&self, trial: Trial, coverage: Option<&mut Coverage>) -> TestRun {
        let Some(coverage) = coverage else { return self.judge(self.execute(trial, None), None) };
        let meter = Arc::new(Meter::default());
        let execution = self.execute(trial, Some(meter.clone()));
        coverage.add(&meter.coverage());
        self.judge(execution, None)
    }

    pub(crate) fn execute(&self, trial: Trial, observer: Option<Arc<dyn Observer>>) -> Execution {
        logging::install();
        let test = *self.test;
        let submission = self.submission.limited_to(self.test.crates);
        let fails_on = self.settings.fails_on;
        let criteria = Criteria {
            fails_for: Box::new(move |breach| test.fails_for(breach) || fails_on == Some(breach)),
            has_minor_failures: test.has_minor_failures(),
            ignores_amounts: self.settings.ignores_amounts,
            ignores_missing_saves: submission.lacks(Capability::Persistence),
        };
        let referee = Arc::new(Referee::new(&trial, criteria, observer));
        let mut config = RunConfig { seed: trial.seed, ..self.config.clone() };
        (test.configure)(&mut config);
        if trial.on_minor == OnMinor::IgnoreLocks {
            config.lock_watch = LockWatch::Warn;
        }

        let needs_figure2 = test.needs_figure2 && submission.claims_figure2();
        let is_control = self.settings.is_control;
        let cpu_before = cpu_time();
        let shared_referee = referee.clone();
        let mut outcome = run(&config, move || {
            let lab = Lab::begin(submission, shared_referee);
            (test.scenario)(&lab);
            if needs_figure2 && let Some(violation) = lab.referee().unreadable() {
                lab.referee().fail(violation);
            }
            lab.end();
            lab.referee().fail_if_deferred();
            if is_control {
                labrt_host::fail("no submission passes a control");
            }
        });
        outcome.warnings.retain(|warning| !warning.is_harmless);
        let own_cpu = cpu_time().saturating_sub(cpu_before);
        let overload = referee.overload(&outcome.report, own_cpu);
        if let Err(failure) = &mut outcome.result
            && needs_figure2
            && let Some(violation) = referee.unreadable()
        {
            // The scenario may have failed only because it could not read some messages.
            *failure = RunError {
                kind: RunErrorKind::Host,
                thread: None,
                machine: None,
                message: violation.to_string(),
                backtrace: None,
                ..failure.clone()
            };
            referee.with_findings(|findings| findings.violation = Some(violation));
        }
        Execution { trial, outcome, findings: referee.finish(), overload }
    }

    pub(crate) fn judge(&self, execution: Execution, trace: Option<&Trace>) -> TestRun {
        let Execution { trial, outcome, findings, overload } = execution;
        let warnings = findings.warnings.iter().map(|it| notes::from_violation(it, self.battery));
        let runtime_warnings = outcome.warnings.iter().map(notes::from_runtime);
        let mut run = TestRun {
            result: RunResult::Passed,
            notes: warnings.chain(findings.remarks.clone()).chain(runtime_warnings).collect(),
            event_hash: outcome.report.event_hash,
            trial_hash: outcome.report.event_hash,
            steps: outcome.report.steps,
            overload,
            coverage: None,
            findings,
            trial,
            state_to_record: None,
            is_searching: false,
            drawn: None,
        };
        let Err(error) = &outcome.result else { return run };
        let clock = match outcome.report.clock {
            labrt_host::Clock::Virtual => ClockKind::Virtual,
            labrt_host::Clock::Real => ClockKind::Real,
        };
        let report = Report {
            test: self.test,
            is_control: self.settings.is_control,
            verdict: verdict(error, &run.findings, overload, outcome.report.live_max as u64),
            replay: Replay { clock, seed: outcome.report.seed, fails_on: self.settings.fails_on },
            step_count: outcome.report.steps,
            diagnosis: Diagnosis::new(&Run {
                failure: error,
                runtime_warnings: &outcome.warnings,
                findings: &run.findings,
                test: self.test.purpose(),
                trace,
            }),
            failure: error,
            runtime_warnings: &outcome.warnings,
            findings: &run.findings,
            overload,
            trace,
        };
        let failure = Box::new(report.failure());
        run.state_to_record = report.diagnosis.state_to_record;
        run.is_searching = report.diagnosis.is_searching;
        run.result = if !failure.outcome.counts() {
            RunResult::Undecided(failure)
        } else if error.kind == RunErrorKind::Panic && error.machine.is_some() {
            // A trial ignores the locks only after one has failed for a wait under a lock.
            let is_first =
                run.findings.deferred.is_none() && run.trial.on_minor != OnMinor::IgnoreLocks;
            RunResult::Panicked { failure, is_first }
        } else {
            RunResult::Failed(failure)
        };
        run
    }
}

/// The configuration of a run with this clock and seed.
pub(crate) fn config(clock: ClockKind, seed: u64) -> RunConfig {
    match clock {
        ClockKind::Virtual => RunConfig::virtual_time(seed),
        ClockKind::Real => RunConfig::real_time(seed),
    }
}

/// The verdict of a failed trial. It is inconclusive if other processes took enough of a missed
/// time limit, if a check did not finish, or if the machine ran out of threads. A safety violation
/// always counts.
fn verdict(
    failure: &RunError,
    findings: &Findings,
    overload: Option<Overload>,
    threads: u64,
) -> Verdict {
    if is_own_panic(failure) {
        return Verdict::FrameworkError;
    }
    let found = if failure.kind == RunErrorKind::Host { findings.violation.as_ref() } else { None };
    let excused = overload.is_some_and(|overload| overload.excuses());
    match (found.map(|violation| violation.breach), failure.kind) {
        (Some(Breach::NOT_DECIDED), _) | (_, RunErrorKind::WallLimit) => Verdict::Inconclusive,
        // A run under the real clock is not reproducible, so it may miss the precondition by
        // chance.
        (Some(Breach::NOT_REACHED), _) if overload.is_some() => Verdict::Inconclusive,
        (Some(broken), _) if !broken.is_safety() && excused => Verdict::Inconclusive,
        (_, RunErrorKind::TooManyThreads) if threads < OWN_THREADS_MIN => Verdict::Inconclusive,
        (
            _,
            RunErrorKind::StackOverflow
            | RunErrorKind::Stuck
            | RunErrorKind::StepLimit
            | RunErrorKind::VirtualTimeLimit
            | RunErrorKind::TooManyThreads
            | RunErrorKind::ForeignThread,
        ) => Verdict::Aborted,
        _ => Verdict::Fail,
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    fn verdict_with(threads: u64) -> Verdict {
        let failure = RunError {
            kind: RunErrorKind::TooManyThreads,
            thread: None,
            machine: None,
            at: Duration::ZERO,
            message: "the system refused another thread".to_owned(),
            threads: Vec::new(),
            backtrace: None,
        };
        verdict(&failure, &Findings::default(), None, threads)
    }

    #[test]
    fn a_machine_that_others_have_filled_is_no_fault_of_the_submission() {
        assert_eq!(verdict_with(70), Verdict::Inconclusive, "it had only a few threads");
    }

    #[test]
    fn a_submission_that_fills_the_machine_itself_is_aborted() {
        assert_eq!(verdict_with(OWN_THREADS_MIN), Verdict::Aborted, "it had thousands");
        assert_eq!(verdict_with(10_000), Verdict::Aborted, "the limit of a run");
    }
}
