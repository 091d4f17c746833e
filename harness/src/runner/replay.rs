//! Repeats a trial with a recorder, for its trail and its picture. No verdict depends on that.

use std::sync::Arc;

use lab_picture::Picture;
use lab_trace::{Purpose, Recorder, Trace, draw};

use super::trial::{Runner, TestRun, Trial};

impl Runner<'_> {
    /// Repeats a failed trial with a recorder, which gives its failure a trail and better guesses.
    pub(super) fn with_evidence(&self, failed: TestRun) -> TestRun {
        /// A longer run could reach the limit of its process if it took three times as long.
        const STEPS_MAX: u64 = 10_000_000;
        let is_repeatable =
            self.config.clock == labrt_host::Clock::Virtual && failed.steps <= STEPS_MAX;
        if !failed.verdict.is_failure() || !is_repeatable || self.test.is_control {
            return failed;
        }
        let recorder = Recorder::new(Purpose::Trail);
        let repeat = || self.record_trial(failed.trial.clone(), &recorder).0;
        // The search reads whatever a submission has sent. A bug in it must not cost the verdict.
        let again = std::panic::catch_unwind(std::panic::AssertUnwindSafe(repeat));
        recorder.end();
        let Ok(again) = again else { return failed };
        if again.event_hash != failed.event_hash || !again.fails_like(&failed) {
            return failed;
        }
        // A recorder needs memory, so it could change the bytes that a test has measured.
        if again.violation != failed.violation {
            return failed;
        }
        TestRun { failure: again.failure, text: again.text, guesses: again.guesses, ..failed }
    }

    /// Runs one trial with a recorder. Its trail and its picture come from the same trace.
    pub(super) fn record_trial(&self, trial: Trial, recorder: &Recorder) -> (TestRun, Picture) {
        let (outcome, notes, overload) = self.play(&trial, Some(Arc::new(recorder.clone())));
        let mut trace = recorder.end();
        if let Some(passing) = trial.without_needed_dimension() {
            let passed = self.trace_of(&passing, Purpose::Trail);
            trace.timeouts_if_passed = passed.is_whole().then_some(passed.threads.timeouts);
        }
        let run = TestRun { trial, ..self.judge(&outcome, notes, overload, Some(&trace)) };
        (run, draw(&trace, outcome.result.as_ref().err()))
    }

    /// Runs one trial only for its trace.
    pub(super) fn trace_of(&self, trial: &Trial, purpose: Purpose) -> Trace {
        let recorder = Recorder::new(purpose);
        self.play(trial, Some(Arc::new(recorder.clone())));
        recorder.end()
    }
}
