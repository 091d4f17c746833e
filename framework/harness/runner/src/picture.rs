//! Makes the *picture* of a failure, an interactive timeline, by repeating the test with a
//! recorder.

use std::fs;
use std::path::Path;

use lab_cluster::Trial;
use lab_picture::{Event, Fit, History, Kind, Picture};
use lab_rules::Breach;
use lab_trace::{Purpose, Recorder};
use labrt_host::Clock;

use crate::folders::read_source;
use crate::repetition;
use crate::test_run::TestRun;
use crate::trial::Runner;

/// Writes the picture to `file`, unless the run has more than `steps_max` steps. Returns its path, or the
/// reason why there is none.
pub(crate) fn write(runner: &Runner<'_>, failed: &TestRun, steps_max: u64, file: &Path) -> String {
    if runner.config.clock == Clock::Real {
        return "none: a run under the real clock cannot be repeated".to_owned();
    }
    if steps_max < failed.steps {
        let steps = failed.steps;
        return format!(
            "none: the run has {steps} steps; to draw it, replay it with `--in-process`"
        );
    }
    let Some(mut picture) = record(runner, failed) else {
        return repetition::no_picture();
    };
    picture.add_sources(read_source);
    let written = file
        .parent()
        .map_or(Ok(()), fs::create_dir_all)
        .and_then(|()| fs::write(file, lab_picture::page(&picture)));
    match written {
        Ok(()) => file.display().to_string(),
        Err(error) => format!("none: {} cannot be written: {error}", file.display()),
    }
}

impl Runner<'_> {
    /// Like [`Runner::run`], but also returns the picture of the trial that decided the verdict.
    pub fn run_with_picture(&self) -> (TestRun, Picture) {
        if !self.test.is_random() && self.config.clock == Clock::Real {
            // A run under the real clock cannot be repeated, so the first trial must be recorded.
            let recorder = Recorder::new(Purpose::Picture);
            let (run, drawn) = self.record_trial(Trial::new(self.config.seed), recorder).draw();
            if run.breach() != Some(Breach::NOT_REACHED) {
                let picture = with_failure(drawn, &run);
                return (run, picture);
            }
        } else if !self.test.is_random() {
            // The first trial nearly always decides the verdict. One replay then gives both its trail
            // and its picture.
            let run = self.run_extra_trial(Trial::new(self.config.seed));
            if run.breach() != Some(Breach::NOT_REACHED)
                && !run.is_minor()
                && !run.findings.may_be_lag
            {
                let (again, picture) = record_again(self, &run);
                return (if again.repeats(&run) { run.explained_by(again) } else { run }, picture);
            }
        }
        let run = self.run();
        let (_, picture) = record_again(self, &run);
        (run, picture)
    }
}

/// Records the trial that decided `run`. The picture gets the run's replay command, which may have
/// another seed than that trial.
fn record_again(runner: &Runner<'_>, run: &TestRun) -> (TestRun, Picture) {
    let (mut again, drawn) = runner.replay(run, Purpose::Picture);
    if let (Some(repeated), Some(first)) = (again.failure_mut(), run.failure()) {
        repeated.replay.clone_from(&first.replay);
        repeated.minor.clone_from(&first.minor);
    }
    let picture = with_failure(drawn, &again);
    (again, picture)
}

/// Repeats the failed trial with a recorder. `None` if it did not take the same steps.
fn record(runner: &Runner<'_>, failed: &TestRun) -> Option<Picture> {
    if let Some(drawn) = &failed.drawn {
        return Some(with_failure(drawn.clone(), failed));
    }
    let (again, picture) = record_again(runner, failed);
    (again.trial_hash == failed.trial_hash).then_some(picture)
}

/// The picture shows only the last operations of a history.
const OPERATIONS_MAX: usize = 60;

/// The picture of a recorded run that has failed.
fn with_failure(drawn: Picture, run: &TestRun) -> Picture {
    let mut picture = Picture { shards: run.findings.shards(), ..drawn };
    if let Some(evidence) = &run.findings.evidence {
        let earlier = evidence.operations.len().saturating_sub(OPERATIONS_MAX);
        let operations = evidence.operations[earlier..].to_vec();
        let history = History { key: evidence.key.clone(), operations };
        end_with_the_operation(&mut picture, &history);
        picture.threads.clear();
        picture.history = Some(history);
    }
    picture.set_failure(run.failure().cloned());
    picture.shorten();
    picture
}

/// Ends the picture at the return of the operation that cannot be linearized. The checker runs only
/// after the test, and a later event matters only if the trail names it.
fn end_with_the_operation(picture: &mut Picture, history: &History) {
    let Some(wrong) = history.operations.iter().find(|it| it.fits == Fit::Nowhere) else { return };
    let Some(returned_at) = wrong.to else { return };
    let is_it = |event: &Event| {
        event.client == Some(wrong.client) && event.lane == picture.servers && event.cause.is_some()
    };
    let until = picture.events.iter().rposition(|event| event.at <= returned_at && is_it(event));
    let Some(place) = until else { return };
    let is_named = |event: &Event| event.is_named() && event.kind != Kind::Failure;
    let last = picture.events.iter().rposition(is_named).unwrap_or(place).max(place);
    picture.events.truncate(last + 1);
    picture.events.push(Event {
        at: returned_at.max(picture.events[last].at),
        lane: picture.servers,
        words: format!("client {}: {} fits into no order", wrong.client, wrong.words),
        kind: Kind::Failure,
        client: Some(wrong.client),
        cause: Some(place),
        section_count: picture.events[last].section_count,
        ..Event::default()
    });
}
