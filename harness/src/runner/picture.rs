//! The picture of a failure. The battery repeats the test with a recorder.

use std::path::{Path, PathBuf};
use std::time::Duration;
use std::{env, fs, io};

use lab_picture::{Event, Fit, History, Kind, Picture};
use labrt_host::{Clock, RunConfig};

use super::TestRun;
use super::one::run_recorded;
use crate::cluster::{Submission, cpu_time};
use crate::test::Test;
use crate::trace::Recorder;

/// If a trace has more events, the battery looks for a shorter one with the same failure.
const READABLE: usize = 250;

/// Runs the failed test again: with this seed, and with a recorder if there is one.
type Rerun<'a> = &'a dyn Fn(u64, Option<Recorder>) -> TestRun;

/// Writes the picture. Returns its path, or the reason why there is none.
pub(super) fn write(
    test: &Test,
    submission: Submission,
    config: &RunConfig,
    failed: &TestRun,
) -> String {
    if config.clock == Clock::Real {
        return "none: a run under the real clock cannot be repeated".to_owned();
    }
    let rerun: Rerun<'_> = &|seed, recorder| {
        run_recorded(test, submission, &RunConfig { seed, ..config.clone() }, recorder)
    };
    let Some(mut picture) = record(rerun, config.seed, failed) else {
        return "none: the same seed took other steps when the run was repeated".to_owned();
    };
    let mut of_which_seed = String::new();
    let count = |picture: &Picture| picture.events.len() + picture.left_out;
    if READABLE < count(&picture)
        && let Some((seed, run)) = find_shorter(rerun, config.seed, failed)
        && let Some(shorter) = record(rerun, seed, &run)
        && count(&shorter) < count(&picture) / 2
    {
        let note = format!(
            "this is seed {seed}, which breaks the same rule in {} events; the failed run has {}",
            count(&shorter),
            count(&picture)
        );
        of_which_seed = format!(", of seed {seed}, whose failure is shorter");
        picture = Picture { note, ..shorter };
    }
    picture.add_sources_of(&Path::new(env!("CARGO_MANIFEST_DIR")).join(".."));
    let written = folder().and_then(|folder| {
        fs::create_dir_all(&folder)?;
        let file = folder.join(format!("{}.html", test.name.replace("::", "-")));
        fs::write(&file, lab_picture::page(&picture))?;
        Ok(file.display().to_string() + &of_which_seed)
    });
    written.unwrap_or_else(|error| format!("none: the page cannot be written: {error}"))
}

/// Runs `test` with a recorder. Returns the result and the picture of the whole run.
pub fn run_with_picture(
    test: &Test,
    submission: Submission,
    config: &RunConfig,
) -> (TestRun, Picture) {
    let recorder = Recorder::new();
    let run = run_recorded(test, submission, config, Some(recorder.clone()));
    let picture = of_recorded(&recorder, &run);
    (run, picture)
}

/// The limits for the search for a shorter failure.
const CPU_MAX: Duration = Duration::from_millis(250);
const SEEDS_MAX: u64 = 40;

/// Looks for the shortest run of the next seeds that breaks the same rule as `failed`, in less than
/// half as many steps.
fn find_shorter(rerun: Rerun<'_>, seed: u64, failed: &TestRun) -> Option<(u64, TestRun)> {
    let spent = |since: Duration| cpu_time().saturating_sub(since);
    let (began, mut longest) = (cpu_time(), Duration::ZERO);
    let broken =
        |run: &TestRun| (run.verdict, run.rule, run.violation.as_ref().map(|it| it.breach));
    let mut best: Option<(u64, TestRun)> = None;
    for seed in (1..=SEEDS_MAX).map(|number| seed.wrapping_add(number)) {
        if CPU_MAX < spent(began) + longest {
            break;
        }
        let before = cpu_time();
        let run = rerun(seed, None);
        longest = longest.max(spent(before));
        let steps_max = best.as_ref().map_or(failed.steps / 2, |(_, best)| best.steps);
        if broken(&run) == broken(failed) && run.steps < steps_max {
            best = Some((seed, run));
        }
    }
    best
}

/// Repeats the failed test with a recorder. `None` if it did not take the same steps.
fn record(rerun: Rerun<'_>, seed: u64, failed: &TestRun) -> Option<Picture> {
    let recorder = Recorder::new();
    let again = rerun(seed, Some(recorder.clone()));
    let picture = of_recorded(&recorder, &again);
    (again.event_hash == failed.event_hash).then_some(picture)
}

/// The picture shows only the last operations of a history.
const OPERATIONS_MAX: usize = 60;

/// The picture of a recorded run that has failed.
pub(super) fn of_recorded(recorder: &Recorder, run: &TestRun) -> Picture {
    let mut picture = Picture { failure: run.text.clone(), ..recorder.end() };
    if let Some(evidence) = &run.evidence {
        let earlier = evidence.operations.len().saturating_sub(OPERATIONS_MAX);
        let operations = evidence.operations[earlier..].to_vec();
        let history = History { key: evidence.key.clone(), operations };
        end_with_the_operation(&mut picture, &history);
        picture.threads.clear();
        picture.history = Some(history);
    }
    picture.shorten();
    picture
}

/// The checker judges the history after the test. The picture ends where the operation that fits
/// nowhere returned, because later events do not matter.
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

/// The folder `failures` next to the binaries. It has one page for each test: its last failure.
fn folder() -> io::Result<PathBuf> {
    let binary = env::current_exe()?;
    let built = binary.ancestors().find(|path| path.ends_with("deps")).unwrap_or(&binary);
    Ok(built.parent().unwrap_or(built).with_file_name("failures"))
}
