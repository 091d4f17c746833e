//! Keeps the minor failures of a run while its trials go on to look for harm.

use lab_record::{MinorKind, Note};
use lab_rules::Violation;
use labrt_host::Clock;

use super::failure::Replay;
use super::notes;
use super::trial::{OnMinor, Runner, TestRun, Trial};

impl TestRun {
    pub(super) fn is_scripted_failure(&self) -> bool {
        let minor = self.failure.as_ref().and_then(|failure| failure.minor.as_ref());
        minor.is_some_and(|minor| minor.kind == MinorKind::Scripted)
    }
}

impl Runner<'_> {
    /// The runtime cannot go on after a wait under a lock. So such a trial runs again without that check.
    pub(super) fn with_harm_behind_locks(&self, run: TestRun) -> TestRun {
        if !run.has_waited_under_lock || !run.is_minor() {
            return run;
        }
        let again = self.repeat(&run, OnMinor::IgnoreLocks);
        if again.shows_harm() { TestRun { has_deferred: true, ..again } } else { run }
    }

    /// A follower that only lags until the next command misses a limit of this lab, and does no harm.
    pub(super) fn with_lag_as_limit(&self, mut run: TestRun) -> TestRun {
        if !run.may_be_lag || !self.test.has_minor_failures() || self.config.clock != Clock::Virtual
        {
            return run;
        }
        let again = self.repeat(&run, OnMinor::TryNextCommand);
        if again.violation.as_ref().is_some_and(Violation::is_while_idle)
            && again.breach() == run.breach()
            && let Some(failure) = &mut run.failure
        {
            failure.minor = again.failure.and_then(|it| it.minor);
            run.text = format!("{failure}\n");
        }
        run
    }

    /// The result of a run without harm. It shows the `first` minor failure, and warns of the `later` ones.
    pub(super) fn of_minor_failures(&self, first: TestRun, later: &[TestRun]) -> TestRun {
        let all = || [&first].into_iter().chain(later);
        let violations = all().flat_map(|run| run.violation.iter().chain(&run.warnings));
        let others = violations.filter(|it| Some(it.breach) != first.breach());
        let warnings: Vec<Note> = others.map(|it| notes::of_warning(it, self.battery)).collect();
        let mut run = self.with_evidence(self.shrink(self.stopped_at_violation(first)));
        warnings.into_iter().for_each(|warning| run.add_new_note(warning));
        // The seed of the trial would lead to other trials after it, and these might show harm.
        if let Some(failure) = &mut run.failure
            && self.config.clock == Clock::Virtual
        {
            let replay = Replay { clock: lab_record::Clock::Virtual, seed: self.config.seed };
            failure.replay = replay.command(self.test);
            run.text = format!("{failure}\n");
        }
        run
    }

    fn stopped_at_violation(&self, run: TestRun) -> TestRun {
        if !run.has_deferred || run.is_scripted_failure() || self.config.clock != Clock::Virtual {
            return run;
        }
        Some(self.repeat(&run, OnMinor::Stop)).filter(TestRun::is_minor).unwrap_or(run)
    }

    fn repeat(&self, run: &TestRun, on_minor: OnMinor) -> TestRun {
        self.run_extra_trial(Trial { on_minor, ..run.trial.clone() })
    }
}
