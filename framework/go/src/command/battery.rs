//! Runs the selected tests in parallel, and prints their failures by cause.

use std::cmp::Reverse;
use std::num::NonZeroUsize;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::Duration;

use lab_record::RunSummary;
use lab_report::counted;
use lab_tests::Test;
use parking_lot::Mutex;
use rayon::prelude::*;

use super::solution::Solution;
use crate::error::{Error, PASSED};
use crate::report::{self, Cause, FailedRun, Progress, Severity, Tally, labelled, say};
use crate::run::{Skip, WorkerResult, cost, interrupt, is_randomized, package_of};

/// The upper bound of a random first seed. Seeds are short, because people copy them.
const SEED_LIMIT: u64 = 1_000_000;
/// The number of causes that get a detailed report. For the others, the user can run a replay.
const DETAILED_MAX: usize = 3;
const REFRESH: Duration = Duration::from_millis(100);

pub(super) fn run(solution: &Solution<'_>) -> Result<u8, Error> {
    let jobs = solution.cli.jobs.map_or(0, NonZeroUsize::get);
    let pool = rayon::ThreadPoolBuilder::new().num_threads(jobs).build();
    let pool =
        pool.map_err(|error| Error::machine(format!("no thread can be started: {error}")))?;
    interrupt::catch()
        .map_err(|error| Error::machine(format!("Ctrl-C cannot be caught: {error}")))?;
    let mut tally = run_all(solution, &pool)?;
    tally.is_interrupted = interrupt::was_received();
    solution.skipped.iter().for_each(|(test, skip)| tally.skip(test, skip.clone()));
    tally.demanded.clone_from(&solution.demanded);
    // Take the profiles now, or the extra runs for the pictures would count as the slowest.
    let profiles = solution.profiles();
    let causes = tally.causes();
    let is_detailed =
        |it: &&Cause<'_>| it.severity == causes[0].severity && it.severity != Severity::LabOnly;
    let detailed: Vec<_> = causes.iter().filter(is_detailed).take(DETAILED_MAX).collect();
    let texts: Result<Vec<String>, Error> = report::during("the pictures", || {
        pool.install(|| {
            detailed.par_iter().map(|cause| in_detail(solution, cause.example)).collect()
        })
    });
    texts?.iter().for_each(say);
    report::print_table(&tally, solution.edition);
    for (note, test) in &tally.notes {
        say(format!("note    {}", solution.wording(test).text(note)));
    }
    profiles.iter().for_each(say);
    report::print_causes(&tally, &causes, solution.edition, |run| {
        solution.present(run.test, run.seed, &run.failure)
    });
    report::print_warnings(&tally, solution.cli, |test, text| solution.wording(test).text(text));
    report::print_result(&tally, &causes, solution.edition);
    let code = tally.exit_code();
    Ok(if code == PASSED { solution.service_error.unwrap_or(code) } else { code })
}

fn run_all(solution: &Solution<'_>, pool: &rayon::ThreadPool) -> Result<Tally, Error> {
    let Solution { cli, tests, .. } = solution;
    if tests.is_empty() {
        return Ok(Tally::default());
    }
    let first = cli.seed.unwrap_or_else(|| labrt_host::random::unseeded() % SEED_LIMIT);
    let runs = u64::from(cli.runs.get());
    let seeds =
        if runs == 1 { format!("seed {first}") } else { format!("{runs} seeds from {first}") };
    say(format!("run     {}, {seeds}", counted(tests.len(), "test", "tests")));
    let tally = Mutex::new(Tally::default());
    let progress = Progress::new(tests, runs);
    let run_tests = |tests: &[&'static Test]| {
        let all = (0..runs)
            .flat_map(|run| tests.iter().map(move |test| (*test, first.wrapping_add(run))))
            .take_while(|_| !interrupt::was_received());
        supervise(pool, &progress, || {
            all.par_bridge()
                .try_for_each(|(test, seed)| run_one(solution, test, seed, &tally, &progress))
        })
    };
    let (elections, mut later): (Vec<&Test>, Vec<_>) =
        tests.iter().partition(|test| test.part == "2A");
    // With the longest runs first, no core is idle at the end.
    later.sort_by_key(|test| Reverse(cost(test)));
    run_tests(&elections)?;
    if elections.len() > 1 && tally.lock().has_only_failures() && !interrupt::was_received() {
        for test in later.extract_if(.., |test| package_of(test).has_raft()) {
            tally.lock().skip(test, Skip::inapplicable("no election test passes yet"));
        }
    }
    run_tests(&later)?;
    Ok(tally.into_inner())
}

/// Runs `work` in `pool`. Meanwhile, this thread shows the progress and checks for a signal.
fn supervise(
    pool: &rayon::ThreadPool,
    progress: &Progress,
    work: impl FnOnce() -> Result<(), Error> + Send,
) -> Result<(), Error> {
    let (sender, receiver) = mpsc::channel();
    pool.in_place_scope(|scope| {
        scope.spawn(move |_| drop(sender.send(work())));
        loop {
            match receiver.recv_timeout(REFRESH) {
                Ok(result) => return result,
                // `work` has panicked, and the scope propagates that panic.
                Err(RecvTimeoutError::Disconnected) => return Ok(()),
                Err(RecvTimeoutError::Timeout) => {
                    progress.refresh();
                    interrupt::kill_workers_if_received();
                }
            }
        }
    })
}

fn run_one(
    solution: &Solution<'_>,
    test: &'static Test,
    seed: u64,
    tally: &Mutex<Tally>,
    progress: &Progress,
) -> Result<(), Error> {
    let subject = solution.subject(test);
    let result = progress.during(test, || {
        // A randomized test records its picture at once. A second run for the picture would repeat
        // all trials, and the shrinking too.
        if is_randomized(test) {
            subject.run_with_picture(test, seed)
        } else {
            subject.run(test, seed)
        }
    })?;
    if let Some(FailedRun { failure, .. }) = tally.lock().add(test, seed, result) {
        let title = solution.wording(test).text(&report::title(failure));
        let severity = Severity::new(test, failure).label();
        let summary = match solution.edition.mit_name(test) {
            Some(name) => format!("{severity} in {name}: {title}"),
            None => format!("{severity}: {title}"),
        };
        progress
            .interject(labelled("failed", [solution.cli.replay_command(test.name, seed), summary]));
    }
    Ok(())
}

/// Returns the detailed report of a failed run, and writes its picture. If the run has recorded no
/// picture, this repeats the run to get one.
fn in_detail(solution: &Solution<'_>, run: &FailedRun) -> Result<String, Error> {
    let FailedRun { test, seed, event_hash, .. } = *run;
    let mut text = format!("\n{}", solution.present(test, seed, &run.failure));
    let Some(hash) = event_hash else { return Ok(text) };
    let mut picture = run.picture.clone();
    if picture.is_none()
        && !interrupt::was_received()
        && let WorkerResult::Finished(again) =
            solution.subject(test).run_with_picture(test, seed)?
        && again.event_hash == event_hash
    {
        picture = again.picture;
    }
    let summary = RunSummary { picture, event_hash, ..RunSummary::not_passed(run.failure.clone()) };
    if let Some((_, file)) = solution.write_picture(test, seed, &summary)? {
        text += &format!("\npicture {}", file.display());
    }
    Ok(format!("{text}\nversion event hash {hash:016x}"))
}
