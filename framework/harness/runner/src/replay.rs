//! Repeats a trial with a recorder, for its trail (the events that led to the failure) and its
//! picture. No verdict depends on a replay.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;

use lab_cluster::Trial;
use lab_drawing::draw;
use lab_picture::Picture;
use lab_trace::{Purpose, Recorder, Selection, StateHistory, Trace};
use labrt_host::{Clock, RunError};

use crate::test_run::TestRun;
use crate::trial::Runner;

/// A longer run gets no trail: the replays could triple its time, and exceed the limit of its
/// process.
const STEPS_MAX: u64 = 10_000_000;
/// A longer run is replayed without the servers' state: even the list of its critical sections
/// could need 100 MB.
pub(crate) const STEPS_WITH_STATE_MAX: u64 = 3_000_000;

/// The most replays that narrow the search for a critical section. Each divides a gap by dozens.
const SEARCHES_MAX: usize = 4;

/// Ends a recorder even after a panic, so that it stops capturing the output of this process.
struct EndOnDrop<'a>(&'a Recorder);

impl Drop for EndOnDrop<'_> {
    fn drop(&mut self) {
        self.0.end();
    }
}

/// A trial that has run with a recorder. Its trail and its picture come from the same trace.
pub(crate) struct Recorded {
    run: TestRun,
    trace: Trace,
    error: Option<RunError>,
}

impl Recorded {
    /// Drawing takes a third as long as recording, so only the last replay of a search is drawn.
    pub(crate) fn draw(self) -> (TestRun, Picture) {
        let picture = draw(&self.trace, self.error.as_ref(), self.run.failure());
        (self.run, picture)
    }
}

impl Runner<'_> {
    /// Shrinks a failed trial, and gives its failure a trail. A brief run only marks the failure.
    pub(crate) fn explained(&self, mut failed: TestRun) -> TestRun {
        if !self.settings.is_brief {
            let event_hash = failed.event_hash;
            return TestRun { event_hash, ..self.with_evidence(self.shrink(failed)) };
        }
        if self.can_explain(&failed)
            && let Some(failure) = failed.failure_mut()
        {
            failure.is_brief = true;
        }
        failed
    }

    fn can_explain(&self, failed: &TestRun) -> bool {
        let is_repeatable = self.config.clock == Clock::Virtual && failed.steps <= STEPS_MAX;
        failed.verdict().is_failure() && is_repeatable && !self.settings.is_control
    }

    /// Repeats a failed trial with a recorder, which gives its failure a trail and better guesses.
    fn with_evidence(&self, failed: TestRun) -> TestRun {
        if !self.can_explain(&failed) {
            return failed;
        }
        let purpose = if self.settings.keeps_picture { Purpose::Picture } else { Purpose::Trail };
        // The diagnosis reads whatever a submission has sent. If a bug makes it panic, keep the
        // verdict.
        let again = catch_unwind(AssertUnwindSafe(|| self.replay(&failed, purpose)));
        match again {
            Ok((again, drawn)) if again.repeats(&failed) => TestRun {
                drawn: self.settings.keeps_picture.then_some(drawn),
                ..failed.explained_by(again)
            },
            _ => failed,
        }
    }

    /// Repeats the trial that decided the verdict of `run`. It also records the servers' state.
    pub(crate) fn replay(&self, run: &TestRun, purpose: Purpose) -> (TestRun, Picture) {
        let without_state = |gap: Option<&str>| {
            let (mut again, picture) =
                self.record_trial(run.trial.clone(), Recorder::new(purpose)).draw();
            if let (Some(failure), Some(gap)) = (again.failure_mut(), gap) {
                failure.state_gaps.push(format!("not shown: {gap}"));
            }
            (again, picture)
        };
        if !run.verdict().counts() || self.config.clock != Clock::Virtual {
            return without_state(None);
        }
        if self.settings.omits_state {
            return without_state(Some(
                "a first try got stuck or reached a limit; is your `Debug` slow or endless?",
            ));
        }
        if run.steps > STEPS_WITH_STATE_MAX {
            return without_state(Some("the run has too many steps"));
        }
        match self.replay_with_state(run, purpose) {
            Some(recorded) => recorded.draw(),
            None => without_state(Some(
                "to format it changes the run; does its `Debug` have an effect?",
            )),
        }
    }

    /// Repeats the trial, and records the servers' state. Returns `None` if that changes the
    /// trial's steps.
    fn replay_with_state(&self, run: &TestRun, purpose: Purpose) -> Option<Recorded> {
        // An earlier replay for the trail may already have selected the state to record.
        if let Some(plan) = &run.state_to_record
            && let Some((recorded, _)) = self.record_state(run, purpose, Some(plan))
        {
            return Some(recorded);
        }
        let mut plan = None;
        let (mut recorded, mut next_plan) = self.record_state(run, purpose, None)?;
        for _ in 0..SEARCHES_MAX {
            let Some(narrower) = next_plan else { break };
            drop(recorded); // The trace of a long run needs over 100 MB.
            let Some(again) = self.record_state(run, purpose, Some(&narrower)) else {
                return Some(self.record_state(run, purpose, plan.as_ref())?.0);
            };
            (recorded, next_plan) = again;
            plan = Some(narrower);
        }
        Some(recorded)
    }

    /// Repeats the trial once, and records the state that `plan` selects, or else that from the
    /// beginning. Also returns a better plan, if there is one.
    fn record_state(
        &self,
        run: &TestRun,
        purpose: Purpose,
        plan: Option<&Selection>,
    ) -> Option<(Recorded, Option<Selection>)> {
        let recorder = Recorder::new(purpose).with_state(plan.cloned().unwrap_or_default());
        let mut recorded = self.record_trial(run.trial.clone(), recorder);
        let again = &mut recorded.run;
        if again.trial_hash != run.trial_hash {
            return None;
        }
        let better = match plan {
            Some(plan) => {
                again.state_to_record.replace(plan.clone()).filter(|_| again.is_searching)
            }
            None => again.state_to_record.clone(),
        };
        Some((recorded, better))
    }

    /// Runs one trial with a recorder.
    pub(crate) fn record_trial(&self, trial: Trial, recorder: Recorder) -> Recorded {
        let _end = EndOnDrop(&recorder);
        let passing = trial.without_needed_dimension();
        let execution = self.execute(trial, Some(Arc::new(recorder.clone())));
        let mut trace = recorder.end();
        if let Some(passing) = passing {
            let passed = self.trace_of(passing, Purpose::Trail);
            trace.timeouts_if_passed = passed.is_whole().then_some(passed.threads.timeouts);
        }
        let error = execution.outcome.result.as_ref().err().cloned();
        let mut run = self.judge(execution, Some(&trace));
        if error.is_none() {
            // The picture of a pass opens at its end.
            run.state_to_record = trace.states.as_ref().and_then(StateHistory::plan_for_end);
        }
        Recorded { run, trace, error }
    }

    /// Runs one trial only for its trace.
    pub(crate) fn trace_of(&self, trial: Trial, purpose: Purpose) -> Trace {
        let recorder = Recorder::new(purpose);
        self.execute(trial, Some(Arc::new(recorder.clone())));
        recorder.end()
    }
}

impl TestRun {
    /// Whether this is the same run as `first`. It also compares the violations, because a recorder
    /// allocates memory, which could change a size that the test measures.
    pub(crate) fn repeats(&self, first: &Self) -> bool {
        self.trial_hash == first.trial_hash
            && self.fails_like(first)
            && self.findings.violation == first.findings.violation
    }

    /// The same run with the report of its `replay`.
    pub(crate) fn explained_by(mut self, replay: Self) -> Self {
        if let (Some(failure), Some(explained)) = (self.failure_mut(), replay.failure()) {
            failure.clone_from(explained);
        }
        Self { state_to_record: replay.state_to_record, ..self }
    }
}
