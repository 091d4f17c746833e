//! A finished run: its result, the findings behind that, and the trial that repeats it.

use std::collections::BTreeSet;
use std::mem::discriminant;

use lab_cluster::{Findings, Trial};
use lab_picture::Picture;
use lab_record::coverage::Coverage;
use lab_record::{ClockKind, Figures, Overload};
use lab_report::{Failure, Minor, Note, Verdict};
use lab_rules::Breach;
use lab_trace::Selection;

use crate::closing_line::closing_line;

/// A test that has run with one seed and clock.
#[derive(Clone)]
pub struct TestRun {
    /// How it ended.
    pub result: RunResult,
    /// The findings of the trial that decided the result.
    pub findings: Findings,
    /// The settings of that trial.
    pub(crate) trial: Trial,
    /// The warnings and remarks of all trials.
    pub notes: Vec<Note>,
    /// A hash of all steps, before any shrinking. The same seed gives the same hash. 0 under the real
    /// clock.
    pub event_hash: u64,
    /// The hash of `trial` alone. A replay of that trial must have it too.
    pub(crate) trial_hash: u64,
    /// The number of steps of all threads. 0 under the real clock.
    pub steps: u64,
    /// How overloaded the machine was; only under the real clock.
    pub overload: Option<Overload>,
    /// The coverage points that the trials have reached, if the run measures them.
    pub coverage: Option<Coverage>,
    /// The critical sections whose state a replay should record, if the budget was too small for
    /// all of them.
    pub(crate) state_to_record: Option<Selection>,
    /// Whether the diagnosis needs that replay to find where a value went wrong.
    pub(crate) is_searching: bool,
    /// The picture that the replay for the trail has drawn, if the settings keep it.
    pub(crate) drawn: Option<Picture>,
}

/// How a run ended.
#[derive(Clone, Debug)]
pub enum RunResult {
    /// The scenario reached its end, and every check held.
    Passed,
    /// The submission broke a rule, or was stopped at a limit.
    Failed(Box<Failure>),
    /// A server of the submission panicked.
    Panicked {
        /// The report.
        failure: Box<Failure>,
        /// Whether no check had failed before the panic.
        is_first: bool,
    },
    /// The run says nothing about the submission: it is inconclusive, or the framework has a bug.
    Undecided(Box<Failure>),
}

impl TestRun {
    /// Why the run did not pass.
    pub fn failure(&self) -> Option<&Failure> {
        match &self.result {
            RunResult::Passed => None,
            RunResult::Failed(failure)
            | RunResult::Panicked { failure, .. }
            | RunResult::Undecided(failure) => Some(failure),
        }
    }

    pub(crate) fn failure_mut(&mut self) -> Option<&mut Failure> {
        match &mut self.result {
            RunResult::Passed => None,
            RunResult::Failed(failure)
            | RunResult::Panicked { failure, .. }
            | RunResult::Undecided(failure) => Some(failure),
        }
    }

    /// The verdict.
    pub fn verdict(&self) -> Verdict {
        self.failure().map_or(Verdict::Pass, |failure| failure.outcome)
    }

    /// The notes and the last line of a passed test, or the whole text of the failure.
    pub fn text(&self) -> String {
        if let Some(failure) = self.failure() {
            return format!("{failure}\n");
        }
        let notes: String = self.notes.iter().map(|note| format!("note    {note}\n")).collect();
        notes + &closing_line(&self.findings)
    }

    /// The rule that the run proves to be broken, if there is one.
    pub fn rule(&self) -> Option<&str> {
        Some(&self.failure()?.broken.as_ref()?.id)
    }

    /// Other rules that may be broken, the likeliest first.
    pub fn guesses(&self) -> Vec<&str> {
        self.failure().iter().flat_map(|it| &it.guesses).map(|guess| guess.id.as_str()).collect()
    }

    /// The kind of violation that has ended the run.
    pub fn breach(&self) -> Option<Breach> {
        Some(self.findings.violation.as_ref()?.breach)
    }

    /// The parameters that the trials have used, each by its name and with the level of its value.
    pub fn levels(&self) -> BTreeSet<(&'static str, usize)> {
        self.findings.dimensions.used.iter().map(|(it, level)| (it.name, *level)).collect()
    }

    pub(crate) fn minor(&self) -> Option<&Minor> {
        self.failure()?.minor.as_ref()
    }

    /// Whether the run failed without harm, so that its penalty is capped.
    pub fn is_minor(&self) -> bool {
        self.minor().is_some()
    }

    /// Whether the submission's servers did harm, or missed a limit of a classic test.
    pub(crate) fn shows_harm(&self) -> bool {
        let has_judged = |it: Breach| it != Breach::NOT_REACHED && !it.is_unreadable();
        self.verdict().is_failure() && !self.is_minor() && self.breach().is_none_or(has_judged)
    }

    /// Whether two runs failed in the same way.
    pub(crate) fn fails_like(&self, other: &Self) -> bool {
        discriminant(&self.result) == discriminant(&other.result)
            && self.verdict() == other.verdict()
            && self.rule() == other.rule()
            && self.breach() == other.breach()
            && self.is_minor() == other.is_minor()
    }

    pub(crate) fn add_new_note(&mut self, note: Note) {
        if self.notes.iter().all(|known| known.gist() != note.gist()) {
            self.notes.push(note);
        }
    }

    /// The result in the form that is sent to the grader or the parent process.
    pub(crate) fn summary(&self, clock: ClockKind) -> lab_record::RunSummary {
        let has_passed = matches!(self.result, RunResult::Passed);
        lab_record::RunSummary {
            outcome: self.verdict(),
            failure: self.failure().cloned(),
            panicked: matches!(self.result, RunResult::Panicked { is_first: true, .. }),
            notes: self.notes.clone(),
            figures: if has_passed { self.findings.figures } else { Figures::default() },
            event_hash: (clock == ClockKind::Virtual).then_some(self.event_hash),
            lateness: self.overload,
            picture: None,
            variables: None,
            coverage: self.coverage.clone(),
        }
    }
}
