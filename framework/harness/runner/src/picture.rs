//! Makes the *picture* of a failure, an interactive timeline, by repeating the test with a
//! recorder.

use std::fs;
use std::path::Path;
use std::time::Duration;

use lab_cluster::{Trial, cpu_time};
use lab_picture::{Event, Fit, History, Kind, Picture};
use lab_rules::Breach;
use lab_trace::{Purpose, Recorder};
use labrt_host::Clock;

use crate::folders::read_source;
use crate::repetition;
use crate::test_run::TestRun;
use crate::trial::Runner;

/// If a trace has more events, the battery looks for a shorter one with the same failure.
const READABLE: usize = 400;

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
    let mut which_seed = String::new();
    let count = |picture: &Picture| picture.events.len() + picture.left_out;
    // The failure of a randomized test is shrunk already.
    if count(&picture) > READABLE
        && !runner.test.is_random()
        && let Some(run) = find_shorter(runner, failed)
        && let Some(shorter) = record(runner, &run)
        && count(&shorter) < count(&picture) / 2
    {
        let seed = run.trial.seed;
        let note = format!(
            "this is seed {seed}, which fails in the same way in {} events; the failed run has {}",
            count(&shorter),
            count(&picture)
        );
        which_seed = format!(", of seed {seed}, whose failure is shorter");
        picture = Picture { note, ..shorter };
    }
    picture.add_sources(read_source);
    let written = file
        .parent()
        .map_or(Ok(()), fs::create_dir_all)
        .and_then(|()| fs::write(file, lab_picture::page(&picture)));
    match written {
        Ok(()) => file.display().to_string() + &which_seed,
        Err(error) => format!("none: {} cannot be written: {error}", file.display()),
    }
}

impl Runner<'_> {
    /// Like [`Runner::run`], but also returns the picture of the trial that decided the verdict.
    pub fn run_with_picture(&self) -> (TestRun, Picture) {
        if !self.test.is_random() && self.config.clock == Clock::Real {
            // A run under the real clock cannot be repeated, so the first trial must be recorded.
            let recorder = Recorder::new(Purpose::Picture);
            let (run, drawn) = self.record_trial(Trial::new(self.config.seed), recorder);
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

/// The limits for the search for a shorter failure.
const CPU_MAX: Duration = Duration::from_millis(250);
const SEEDS_MAX: u64 = 40;
const STEPS_MAX: u64 = 300_000;

/// Tries the next few seeds, and returns the shortest run that fails like `failed` in less than
/// half as many steps.
fn find_shorter(runner: &Runner<'_>, failed: &TestRun) -> Option<TestRun> {
    let spent = |since: Duration| cpu_time().saturating_sub(since);
    let began = cpu_time();
    let mut longest = Duration::ZERO;
    let mut best: Option<TestRun> = None;
    for seed in (1..=SEEDS_MAX).map(|number| failed.trial.seed.wrapping_add(number)) {
        if spent(began) + longest > CPU_MAX {
            break;
        }
        let before = cpu_time();
        let steps_max = best.as_ref().map_or(STEPS_MAX.min(failed.steps / 2), |best| best.steps);
        // A longer trial is of no use, so it ends at that limit.
        let mut config = runner.config.clone();
        config.limits.steps = steps_max;
        let trial = Trial { on_minor: failed.trial.on_minor, ..Trial::new(seed) };
        let run = Runner { config: &config, ..*runner }.run_extra_trial(trial);
        longest = longest.max(spent(before));
        if run.fails_like(failed) && run.steps < steps_max {
            best = Some(run);
        }
    }
    best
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
    picture.explain(run.failure().cloned());
    picture.shorten();
    picture
}

/// Ends the picture at the return of the operation that cannot be linearized. The checker runs only
/// after the test, and the later events do not matter.
fn end_with_the_operation(picture: &mut Picture, history: &History) {
    let Some(wrong) = history.operations.iter().find(|it| it.fits == Fit::Nowhere) else { return };
    let Some(returned_at) = wrong.to else { return };
    let is_it = |event: &Event| {
        event.client == Some(wrong.client) && event.lane == picture.servers && event.cause.is_some()
    };
    let until = picture.events.iter().rposition(|event| event.at <= returned_at && is_it(event));
    let Some(place) = until else { return };
    picture.events.truncate(place + 1);
    picture.events.push(Event {
        at: returned_at,
        lane: picture.servers,
        words: format!("client {}: {} fits into no order", wrong.client, wrong.words),
        kind: Kind::Failure,
        client: Some(wrong.client),
        cause: Some(place),
        ..Event::default()
    });
}
