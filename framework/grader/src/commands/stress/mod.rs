//! Runs tests with many seeds, and reports how often they fail, and in which ways.

mod advice;
mod battery;
mod folder;
mod profile;

use std::ops::Range;
use std::time::{Duration, Instant};

use crate::commands::cli::StressArgs;
use crate::error::GradeError;
use crate::exit_code;
use crate::reports::progress::Progress;
use crate::reports::rates::OwnRuns;
use crate::reports::statistics::{Rate, upper_bound};
use crate::reports::{coverage, files, junit, rates, thousands};
use crate::results::{Counts, Tally};
use crate::run::plan::{Run, default_parallel_runs};
use crate::run::pool::in_parallel;
use crate::run::runner::{FinishedRun, Purpose};
use crate::run::shard::{self, Shard};
use crate::run::verdict::Verdict;
use crate::support::interrupt::interrupted;
use crate::support::print::{self, remark};
use crate::support::text::quoted;
use battery::{Battery, open_battery};
use folder::Results;

/// The number of seeds per test, if no flag says when to stop.
const SEEDS: u64 = 1000;
/// The bound of the failure rate takes longer to compute than a short run.
const BOUND_EVERY: Duration = Duration::from_millis(200);

/// Runs the tests that the flags name, and prints a table of all results.
pub(crate) fn stress(args: &StressArgs) -> Result<u8, GradeError> {
    let code = args.code();
    let grading = code.grading()?;
    let mut tests = code.tests(&grading)?;
    let submitted = code.sources()?;
    if let Some(sources) = submitted.as_ref().filter(|_| code.words.is_empty()) {
        let can_run = |test: &String| !sources.missing_crates().any(|it| grading.needs(test, it));
        if tests.iter().any(can_run) {
            tests.retain(can_run);
        }
    }
    let (shard, source) = shard::find(args.shard, args.shards, |name| std::env::var(name).ok())?;
    let seed_count = seed_count(args);
    let battery = open_battery(args, &grading, &tests, submitted, seed_count, shard)?;
    let mut head = battery.head.clone().for_share(Some(shard));
    let results = Results::open(args, &mut head)?;

    let width = args.jobs.map_or(default_parallel_runs().under(args.clock), usize::from);
    let by = source.map_or(String::new(), |source| format!(" ({source})"));
    remark!(
        "stress  {} tests, {} clock, {width} at once, share {shard}{by}\nversion {}\nresults {}",
        tests.len(),
        args.clock,
        head.version(),
        results.log.folder.display()
    );
    let known_count = results.tally.decided_count();
    if known_count > 0 {
        remark!("resumed {} runs are already done", thousands(known_count));
    }
    let planned = seed_count.map(|count| {
        share_of(count, shard).saturating_mul(tests.len() as u64).saturating_sub(known_count)
    });
    let mut stress = Stress {
        args,
        tests: &tests,
        battery: &battery,
        shard,
        until: args.duration.and_then(|duration| Instant::now().checked_add(duration)),
        // One failure is enough for `--below`, also if an earlier command has found it.
        is_over: args.below.is_some() && has_failure(&results.tally),
        failure_count: 0,
        results,
        progress: Progress::start(planned),
    };
    let ended = stress.run_all(width, seed_count.unwrap_or(u64::MAX));
    let Stress { mut results, progress, .. } = stress;
    let (count, wall) = progress.end();
    let Results { log, tally, reaches, times, .. } = &mut results;
    let document = junit::stress_document(tally, &tests, times);
    let written =
        log.flush().and_then(|()| files::write_text(&document, &log.folder.join(junit::FILE)));

    let given = args.battery.battery.as_ref().map(|path| path.display().to_string());
    if args.situations {
        print::out(coverage::list(reaches));
    }
    print::out(coverage::summary(reaches));
    let own = OwnRuns { count, wall, times };
    print::out(rates::text(tally, &tests, &head, given.as_deref(), Some(&own)));
    print::out(advice::after_failure(args, tally, &tests, &grading, &battery.trusted));
    let mut exit_code = worst_code(tally);
    if let Some(rate) = args.below.as_ref().filter(|_| !has_failure(tally)) {
        let passed = tally.together(&tests).counted;
        print::out(advice::about_rate(rate, passed, shard));
        if passed >= share_of(rate.runs_to_exclude(), shard) {
            exit_code = exit_code::ALL_PASSED;
        } else if exit_code != exit_code::FRAMEWORK_ERROR {
            exit_code = exit_code::INCONCLUSIVE;
        }
    }
    ended?;
    written?;
    Ok(if interrupted() { exit_code::INTERRUPTED } else { exit_code })
}

/// The number of seeds for each test. `None` if only a failure or the time ends the command.
fn seed_count(args: &StressArgs) -> Option<u64> {
    let has_other_end = args.until_fail || args.max_failures.is_some() || args.duration.is_some();
    let limits =
        args.runs.map(u64::from).into_iter().chain(args.below.as_ref().map(Rate::runs_to_exclude));
    limits.min().or((!has_other_end).then_some(SEEDS))
}

/// How many of the first `seed_count` seeds belong to `shard`.
fn share_of(seed_count: u64, shard: Shard) -> u64 {
    seed_count.saturating_sub(shard.index).div_ceil(shard.count)
}

fn has_failure(tally: &Tally) -> bool {
    Verdict::ALL.into_iter().any(|verdict| verdict.is_failure() && tally.count(verdict) > 0)
}

/// A stress run in progress.
struct Stress<'a> {
    args: &'a StressArgs,
    tests: &'a [String],
    battery: &'a Battery,
    shard: Shard,
    until: Option<Instant>,
    /// Whether it has found enough failures.
    is_over: bool,
    failure_count: u64,
    results: Results,
    progress: Progress,
}

impl Stress<'_> {
    /// Runs the first `seed_count` seeds. With `--below`, further ones replace those that stay
    /// undecided.
    fn run_all(&mut self, width: usize, seed_count: u64) -> Result<(), GradeError> {
        let mut numbers = 0..seed_count;
        while !numbers.is_empty() {
            let before = self.results.tally.together(self.tests).counted;
            self.run_seeds(width, numbers.clone())?;
            let decided = self.results.tally.together(self.tests).counted;
            let Some(rate) = self.args.below.as_ref() else { break };
            // If none of the further seeds was decided, still more would hardly help.
            if self.is_over || decided == 0 || numbers.start > 0 && decided == before {
                break;
            }
            let missing = share_of(rate.runs_to_exclude(), self.shard).saturating_sub(decided);
            let end = numbers.end.saturating_add(missing.saturating_mul(self.shard.count));
            numbers = numbers.end..end.min(self.args.runs.map_or(u64::MAX, u64::from));
            self.progress.add_planned(missing.saturating_mul(self.tests.len() as u64));
        }
        Ok(())
    }

    /// Runs all tests with one seed before the next seed, so that they have about the same number of
    /// runs if the command ends early. Then repeats the undecided runs, with few at once.
    fn run_seeds(&mut self, width: usize, numbers: Range<u64>) -> Result<(), GradeError> {
        let Self { args, tests, shard, .. } = *self;
        let known = self.results.tally.clone();
        let runs = numbers
            .filter(|number| shard.takes(*number))
            .flat_map(|number| {
                let seed = args.seed.wrapping_add(number);
                tests.iter().map(move |test| Run { test: test.clone(), clock: args.clock, seed })
            })
            .filter(|run| !known.is_decided(&run.test, run.seed));
        let undecided = self.run(width, runs, 1)?;
        let few = width.min(default_parallel_runs().real_clock);
        self.run(few, undecided.into_iter(), 2).map(drop)
    }

    /// Does these runs until the command must end, and returns the undecided ones.
    fn run(
        &mut self,
        width: usize,
        runs: impl Iterator<Item = Run> + Send,
        attempt: u32,
    ) -> Result<Vec<Run>, GradeError> {
        let Self { battery: Battery { runner, path, .. }, until, is_over, .. } = *self;
        let runs = runs.take_while(|_| !is_over && until.is_none_or(|it| Instant::now() < it));
        let running = self.progress.running();
        let make =
            |run: Run| running.during(&run.test, || runner.make(path, &run, Purpose::Verdict));
        let mut undecided = Vec::new();
        let mut taken = Ok(());
        let mut next_bound = Instant::now();
        in_parallel(width, runs, make, |mut finished| {
            finished.report.attempts = attempt;
            if !finished.report.verdict.counts() {
                undecided.push(finished.report.run());
            }
            if next_bound <= Instant::now() {
                let Counts { counted, failed, .. } = self.results.tally.together(self.tests);
                self.progress.bound = Some(upper_bound(failed, counted));
                next_bound = Instant::now() + BOUND_EVERY;
            }
            if taken.is_ok() {
                taken = self.take(finished);
            }
            taken.is_ok() && !self.is_over
        })?;
        taken.map(|()| undecided)
    }

    fn take(&mut self, mut finished: FinishedRun) -> Result<(), GradeError> {
        let Self { args, battery: Battery { runner, path, sources, .. }, .. } = *self;
        self.progress.add("", &finished.report);
        if finished.report.verdict.is_failure() {
            self.failure_count += 1;
            let stops_at_first = args.until_fail || args.below.is_some();
            self.is_over |= stops_at_first
                || args.max_failures.is_some_and(|max| self.failure_count >= max.get());
        }
        if finished.report.verdict != Verdict::Pass
            && let Some(submission) = args.code().submission
        {
            finished.report.add_replay_flag(&quoted(&submission.to_string_lossy()));
        }
        self.results.take(finished, |run| {
            let mut again = runner.make_alone(path, run, Purpose::Verdict)?;
            again.report.quote(|file| sources.as_ref()?.files.get(file).cloned());
            Some(again)
        })
    }
}

pub(crate) fn worst_code(tally: &Tally) -> u8 {
    let there_are = Verdict::ALL.into_iter().filter(|verdict| tally.count(*verdict) > 0);
    exit_code::worst(there_are.map(exit_code::from_verdict)).unwrap_or(exit_code::NOTHING_SELECTED)
}
