//! Runs a scenario once in this process, and decides its verdict.

use std::collections::BTreeSet;
use std::sync::Arc;

use lab_cluster::{
    Choice, Choices, Dimension, Lab, Notes, Observer, Omissions, Referee, Submission, cpu_time,
};
use lab_coverage::Meter;
use lab_diagnosis::{Diagnosis, RuleId, Run};
use lab_history::Evidence;
use lab_record::coverage::Coverage;
use lab_record::{Clock, Figures, Note, OWN_THREADS_MIN, Outcome as Verdict, Overload};
use lab_rules::{Breach, Violation};
use lab_trace::{Prints, Selection, Trace};
use labrt_host::{Failure, FailureKind, LockWatch, Outcome, RunConfig, run};

use super::closing_line::closing_line;
use super::failure::{Replay, Report};
use super::notes;
use super::own_panics::is_own_panic;
use crate::logging;
use crate::test::{Battery, Test};

/// The result of a test.
#[derive(Clone, Debug, Default)]
pub struct TestRun {
    /// The verdict.
    pub verdict: Verdict,
    /// The time, RPCs and other statistics of the run, if the test passed.
    pub figures: Figures,
    /// The rule that the run proves to be broken, if there is one.
    pub rule: Option<&'static str>,
    /// Other rules that may be broken, the likeliest first.
    pub guesses: Vec<&'static str>,
    /// The violations that did not fail this test.
    pub warnings: Vec<Violation>,
    /// The combinatorial coverage points that its trials have reached, if its test measures them.
    pub coverage: Option<Coverage>,
    /// The parameters that its trials have used, each by its name and with the level of its value.
    pub levels: BTreeSet<(&'static str, usize)>,
    /// The number of faults and other drawn steps before a failure.
    pub fault_count: usize,
    /// Whether a panic of the submission ended the run.
    pub panicked: bool,
    /// The violation, if the battery found one.
    pub violation: Option<Violation>,
    /// The reason why the history is not linearizable. A picture can show it.
    pub evidence: Option<Evidence>,
    /// The owners of the shards, if a sharded service has failed.
    pub shards: Option<lab_picture::Shards>,
    /// A hash of all steps. The same seed gives the same hash. 0 under the real clock.
    pub event_hash: u64,
    /// The number of steps of all threads. 0 under the real clock.
    pub steps: u64,
    /// Notes that belong to every verdict.
    pub notes: Vec<String>,
    /// The same notes as data.
    pub typed_notes: Vec<Note>,
    /// Why the test did not pass.
    pub failure: Option<lab_record::Failure>,
    /// How overloaded the machine was; only under the real clock.
    pub lateness: Option<Overload>,
    /// The last line of a passed test, or the whole text of the failure.
    pub text: String,
    /// Whether the run went on after a minor violation.
    pub(super) has_deferred: bool,
    /// Whether the run missed the precondition of its test, perhaps after a minor violation.
    pub(super) has_missed: bool,
    /// Whether a wait under a lock ended the run.
    pub(super) has_waited_under_lock: bool,
    /// Whether the run failed because of a follower that may only be lagging until the next
    /// command.
    pub(super) may_be_lag: bool,
    /// The trial that decided the verdict.
    pub(super) trial: Trial,
    /// The numbers of the drawn steps that this trial has taken.
    pub(super) taken: Vec<usize>,
    /// The parameters that this trial has used.
    pub(super) dimensions: Vec<&'static Dimension>,
    /// The critical sections whose state a replay should record, if the budget was too small for
    /// all of them.
    pub(super) state_to_record: Option<Selection>,
}

impl TestRun {
    pub(super) fn add_note(&mut self, note: Note) {
        self.notes.push(note.to_string());
        self.typed_notes.push(note);
    }

    pub(super) fn add_new_note(&mut self, note: Note) {
        if self.typed_notes.iter().all(|known| known.gist() != note.gist()) {
            self.add_note(note);
        }
    }

    /// The result in the form that is sent to the grader or the parent process.
    pub(super) fn finding(&self, clock: Clock) -> lab_record::Finding {
        lab_record::Finding {
            outcome: self.verdict,
            failure: self.failure.clone(),
            panicked: self.panicked && !self.has_deferred,
            notes: self.typed_notes.clone(),
            figures: self.figures,
            event_hash: (clock == Clock::Virtual).then_some(self.event_hash),
            lateness: self.lateness,
            picture: None,
            variables: None,
            coverage: self.coverage.clone(),
        }
    }

    pub(super) fn breach(&self) -> Option<Breach> {
        Some(self.violation.as_ref()?.breach)
    }

    /// Whether the run failed without harm, so that its penalty is capped.
    pub fn is_minor(&self) -> bool {
        self.failure.as_ref().is_some_and(|failure| failure.minor.is_some())
    }

    /// Whether the submission's servers did harm, or missed a limit of a classic test.
    pub(super) fn shows_harm(&self) -> bool {
        let has_judged = |it: Breach| it != Breach::NOT_REACHED && !it.is_unreadable();
        self.verdict.is_failure() && !self.is_minor() && self.breach().is_none_or(has_judged)
    }

    /// Whether two runs failed in the same way.
    pub(super) fn fails_like(&self, other: &Self) -> bool {
        let way = |run: &Self| (run.verdict, run.rule, run.breach(), run.panicked, run.is_minor());
        way(self) == way(other)
    }
}

/// One execution of a scenario.
#[derive(Clone, Debug, Default)]
pub(super) struct Trial {
    pub(super) seed: u64,
    /// The steps that shrinking has removed.
    pub(super) omissions: Omissions,
    /// The parameters whose values are fixed instead of drawn.
    pub(super) choices: Choices,
    pub(super) on_minor: OnMinor,
}

/// How a trial treats minor violations.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum OnMinor {
    /// The trial continues, except after a wait under a lock, where the runtime ends it.
    #[default]
    Continue,
    /// The trial continues, and a wait under a lock is only a warning.
    IgnoreLocks,
    /// The trial ends at the first violation, so that the failure and the picture show that moment.
    Stop,
    /// The trial continues, and submits another command if a follower does not apply an entry.
    TryNextCommand,
}

impl Trial {
    pub(super) fn of(seed: u64) -> Self {
        Self { seed, ..Self::default() }
    }

    /// The same trial with the ordinary value of a parameter, if it is known to pass then.
    pub(super) fn without_needed_dimension(&self) -> Option<Self> {
        let mut passing = self.clone();
        let needed = passing.choices.values_mut().find(|choice| choice.is_needed)?;
        *needed = Choice::default();
        Some(passing)
    }
}

/// A test of a submission, ready to run.
#[derive(Clone, Copy)]
pub(super) struct Runner<'a> {
    pub(super) battery: Battery<'a>,
    pub(super) test: &'a Test,
    pub(super) submission: Submission,
    pub(super) config: &'a RunConfig,
}

impl Runner<'_> {
    /// Runs an additional trial, for example to shrink a failure. Its output is discarded, because
    /// it would bury that of the real failure.
    pub(super) fn run_extra_trial(&self, trial: Trial) -> TestRun {
        let _caught = Prints::catch();
        self.run_trial(trial)
    }

    pub(super) fn run_trial(&self, trial: Trial) -> TestRun {
        let (outcome, notes, overload) = self.execute(&trial, None);
        TestRun { trial, ..self.judge(&outcome, notes, overload, None) }
    }

    /// Runs one trial, and adds its coverage points to `coverage` if there is one.
    pub(super) fn measure_trial(&self, trial: Trial, coverage: Option<&mut Coverage>) -> TestRun {
        let Some(coverage) = coverage else { return self.run_trial(trial) };
        let meter = Arc::new(Meter::default());
        let (outcome, notes, overload) = self.execute(&trial, Some(meter.clone()));
        coverage.add(&meter.coverage());
        TestRun { trial, ..self.judge(&outcome, notes, overload, None) }
    }

    pub(super) fn execute(
        &self,
        trial: &Trial,
        observer: Option<Arc<dyn Observer>>,
    ) -> (Outcome<()>, Notes, Option<Overload>) {
        logging::install();
        let test = *self.test;
        let submission = self.submission.limited_to(self.test.crates);
        let referee = Arc::new(Referee::new(move |breach| test.fails_for(breach), observer));
        referee.note(|notes| {
            notes.steps.omissions = trial.omissions.clone();
            notes.dimensions.choices = trial.choices.clone();
            notes.limits_each_round = test.has_minor_failures();
            notes.tries_next_command = trial.on_minor == OnMinor::TryNextCommand;
            notes.ignores_amounts = test.ignores_amounts;
            notes.defers_minor = test.has_minor_failures() && trial.on_minor != OnMinor::Stop;
        });
        let mut config = RunConfig { seed: trial.seed, ..self.config.clone() };
        (test.configure)(&mut config);
        if trial.on_minor == OnMinor::IgnoreLocks {
            config.lock_watch = LockWatch::Warn;
        }

        let needs_figure2 = test.needs_figure2 && submission.claims_figure2();
        let cpu_before = cpu_time();
        let of_the_run = referee.clone();
        let mut outcome = run(&config, move || {
            let lab = Lab::begin(submission, of_the_run);
            (test.scenario)(&lab);
            if needs_figure2 && let Some(violation) = lab.referee().unreadable() {
                lab.referee().fail(violation);
            }
            lab.end();
            lab.referee().fail_if_deferred();
            if test.is_control {
                labrt_host::fail("no submission passes a control");
            }
        });
        outcome.findings.retain(|finding| !finding.is_harmless);
        let own_cpu = cpu_time().saturating_sub(cpu_before);
        let overload = referee.overload(&outcome.report, own_cpu);
        if let Err(failure) = &mut outcome.result
            && needs_figure2
            && let Some(violation) = referee.unreadable()
        {
            // The scenario may have failed only because it could not read some messages.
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
        (outcome, referee.notes(), overload)
    }

    pub(super) fn judge(
        &self,
        outcome: &Outcome<()>,
        seen: Notes,
        overload: Option<Overload>,
        trace: Option<&Trace>,
    ) -> TestRun {
        let warned = seen.warnings.iter().map(|warning| notes::of_warning(warning, self.battery));
        let findings = outcome.findings.iter().map(notes::of_finding);
        let typed_notes: Vec<_> = warned.chain(seen.remarks.clone()).chain(findings).collect();
        let run = TestRun {
            verdict: Verdict::Pass,
            figures: seen.figures,
            event_hash: outcome.report.event_hash,
            steps: outcome.report.steps,
            notes: typed_notes.iter().map(ToString::to_string).collect(),
            typed_notes,
            text: closing_line(&seen),
            warnings: seen.warnings.clone(),
            levels: seen.dimensions.used.iter().map(|(it, level)| (it.name, *level)).collect(),
            lateness: overload,
            has_missed: seen.has_missed,
            may_be_lag: seen.may_be_lag,
            has_deferred: seen.deferred.is_some(),
            ..TestRun::default()
        };
        let Err(failure) = &outcome.result else { return run };
        let clock = match outcome.report.clock {
            labrt_host::Clock::Virtual => Clock::Virtual,
            labrt_host::Clock::Real => Clock::Real,
        };
        let report = Report {
            test: self.test,
            verdict: verdict(failure, &seen, overload, outcome.report.live_max as u64),
            replay: Replay { clock, seed: outcome.report.seed },
            diagnosis: Diagnosis::of(&Run {
                failure,
                findings: &outcome.findings,
                notes: &seen,
                test: self.test.aim(),
                trace,
            }),
            failure,
            findings: &outcome.findings,
            notes: &seen,
            overload,
        };
        let described = report.failure();
        let state_to_record = report.diagnosis.state_to_record.clone();
        TestRun {
            verdict: report.verdict,
            figures: Figures::default(),
            rule: report.diagnosis.proven.map(RuleId::as_str),
            panicked: failure.kind == FailureKind::Panic
                && failure.machine.is_some()
                && report.verdict != Verdict::FrameworkError,
            has_waited_under_lock: failure.kind == FailureKind::WaitUnderLock,
            text: format!("{described}\n"),
            failure: Some(described),
            guesses: report.diagnosis.guesses.iter().map(|guess| guess.rule.as_str()).collect(),
            fault_count: seen.steps.taken_numbers().len(),
            taken: seen.steps.taken_numbers(),
            dimensions: seen.dimensions.used.iter().map(|(it, _)| *it).collect(),
            shards: seen.shards(),
            violation: seen.violation,
            evidence: seen.evidence,
            state_to_record,
            ..run
        }
    }
}

/// The configuration of a run with this clock and seed.
pub(super) fn config(clock: Clock, seed: u64) -> RunConfig {
    match clock {
        Clock::Virtual => RunConfig::virtual_time(seed),
        Clock::Real => RunConfig::real_time(seed),
    }
}

/// The verdict of a failed trial. It is inconclusive if other processes took enough of a missed
/// time limit, if a check did not finish, or if the machine ran out of threads. A safety violation
/// always counts.
fn verdict(failure: &Failure, seen: &Notes, overload: Option<Overload>, threads: u64) -> Verdict {
    if is_own_panic(failure) {
        return Verdict::FrameworkError;
    }
    let found = if failure.kind == FailureKind::Host { seen.violation.as_ref() } else { None };
    let excused = overload.is_some_and(|overload| overload.excuses());
    match (found.map(|violation| violation.breach), failure.kind) {
        (Some(Breach::NOT_DECIDED), _) | (_, FailureKind::WallLimit) => Verdict::Inconclusive,
        // A run under the real clock is not reproducible, so it may miss the precondition by
        // chance.
        (Some(Breach::NOT_REACHED), _) if overload.is_some() => Verdict::Inconclusive,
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
