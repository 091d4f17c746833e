//! Handles minor failures: those without harm, whose penalty is capped. A run keeps them while its
//! trials continue to look for harm.

use lab_cluster::{OnMinor, Trial};
use lab_report::{FailureKind, MinorKind, Note};
use lab_rules::Violation;
use labrt_host::Clock;

use crate::failure::Replay;
use crate::notes;
use crate::test_run::TestRun;
use crate::trial::Runner;

impl TestRun {
    pub(crate) fn is_scripted_failure(&self) -> bool {
        self.minor().is_some_and(|minor| minor.kind == MinorKind::Scripted)
    }
}

impl Runner<'_> {
    /// Checks whether a wait under a lock has masked harm. The runtime ends a trial at such a wait,
    /// so the trial runs again without that check.
    pub(crate) fn with_harm_behind_locks(&self, run: TestRun) -> TestRun {
        let kind = run.failure().and_then(|failure| failure.kind.as_ref());
        if kind != Some(&FailureKind::WaitUnderLock) || !run.is_minor() {
            return run;
        }
        let again = self.repeat(&run, OnMinor::IgnoreLocks);
        if again.shows_harm() { again } else { run }
    }

    /// Makes a failure minor if a follower only lags until the next command. Such a follower misses
    /// a limit of this lab, but does no harm.
    pub(crate) fn with_lag_as_limit(&self, mut run: TestRun) -> TestRun {
        if !run.findings.may_be_lag
            || !self.test.has_minor_failures()
            || self.config.clock != Clock::Virtual
        {
            return run;
        }
        let again = self.repeat(&run, OnMinor::TryNextCommand);
        if again.findings.violation.as_ref().is_some_and(Violation::is_while_idle)
            && again.breach() == run.breach()
            && let Some(failure) = run.failure_mut()
        {
            failure.minor = again.minor().cloned();
        }
        run
    }

    /// The result of a run without harm. It shows the `first` minor failure, and warns of the `later` ones.
    pub(crate) fn join_minor_failures(&self, first: TestRun, later: &[TestRun]) -> TestRun {
        let all = || [&first].into_iter().chain(later);
        let violations =
            all().flat_map(|run| run.findings.violation.iter().chain(&run.findings.warnings));
        let others = violations.filter(|it| Some(it.breach) != first.breach());
        let warnings: Vec<Note> =
            others.map(|it| notes::from_violation(it, self.battery)).collect();
        let mut run = self.explained(self.stopped_at_violation(first));
        warnings.into_iter().for_each(|warning| run.add_new_note(warning));
        // Replay with the run's seed. The trial's seed would lead to different later trials, which
        // might show harm.
        if let Some(failure) = run.failure_mut()
            && self.config.clock == Clock::Virtual
        {
            let clock = lab_record::ClockKind::Virtual;
            let replay = Replay { clock, seed: self.config.seed, fails_on: self.settings.fails_on };
            failure.replay = replay.command(self.test);
        }
        run
    }

    /// Repeats a trial that continued after a minor violation, and stops it at that violation.
    fn stopped_at_violation(&self, run: TestRun) -> TestRun {
        if run.findings.deferred.is_none()
            || run.is_scripted_failure()
            || self.config.clock != Clock::Virtual
        {
            return run;
        }
        Some(self.repeat(&run, OnMinor::Stop)).filter(TestRun::is_minor).unwrap_or(run)
    }

    fn repeat(&self, run: &TestRun, on_minor: OnMinor) -> TestRun {
        self.run_extra_trial(Trial { on_minor, ..run.trial.clone() })
    }
}
