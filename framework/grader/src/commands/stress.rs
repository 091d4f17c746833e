//! Runs tests with many seeds, and reports how often they fail, and in which ways.

use std::fs;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use lab_record::ClockKind;

use crate::commands::cli::{Profile, StressArgs};
use crate::error::GradeError;
use crate::exit_code;
use crate::lab::points::Grading;
use crate::reports::progress::Progress;
use crate::reports::{coverage, rates, thousands};
use crate::results::ledger::Lock;
use crate::results::{self, Entry, Head, Log, Reaches, Tally};
use crate::run::plan::{Run, default_parallel_runs};
use crate::run::pool::in_parallel;
use crate::run::report::RunReport;
use crate::run::runner::{FinishedRun, Purpose, Runner};
use crate::run::shard;
use crate::run::supervise::Output;
use crate::run::verdict::Verdict;
use crate::support::files::ignore_in_git;
use crate::support::interrupt;
use crate::support::print::{self, remark};

/// The number of seeds per test, if no flag says when to stop.
const SEEDS: u64 = 1000;
/// From this many runs, or from this duration, an optimised build saves more time than it takes.
const LONG_RUN_COUNT: u64 = 100_000;
const LONG_DURATION: Duration = Duration::from_secs(600);

/// Runs the tests that the flags name, and prints a table of all results.
pub(crate) fn stress(args: &StressArgs) -> Result<u8, GradeError> {
    let grading = args.battery.grading(&args.selection)?;
    let tests = args.battery.select(&args.selection, &grading)?;
    let (shard, source) = shard::find(args.shard, args.shards, |name| std::env::var(name).ok())?;
    let has_other_end = args.until_fail || args.max_failures.is_some() || args.duration.is_some();
    let seed_count = args.runs.map(u64::from).or((!has_other_end).then_some(SEEDS));
    let run_count = seed_count.map(|count| count.saturating_mul(tests.len() as u64));
    let (battery, head) = open_battery(args, &grading, &tests, run_count)?;
    let mut runner = Runner::for_own_code(grading.file.limits)?;
    runner.trials_max = args.trials;
    runner.measures_coverage = true;
    runner.is_extended = args.battery.is_extended(&tests);
    let mut head = head.for_share(Some(shard));
    let mut results = Results::open(args, &mut head)?;

    let width = args.jobs.map_or(default_parallel_runs().under(args.clock), usize::from);
    let by = source.map_or(String::new(), |source| format!(" ({source})"));
    remark!(
        "stress  {} tests, {} clock, {width} at once, share {shard}{by}\nversion {}\nresults {}",
        tests.len(),
        args.clock,
        head.version(),
        results.log.folder.display()
    );
    let known = results.tally.clone();
    if known.decided_count() > 0 {
        remark!("resumed {} runs are already done", thousands(known.decided_count()));
    }

    let planned = seed_count.map(|count| {
        let seeds = count.saturating_sub(shard.index).div_ceil(shard.count);
        seeds.saturating_mul(tests.len() as u64).saturating_sub(known.decided_count())
    });
    // Run all tests with one seed before the next seed, so that they have about the same number of
    // runs if the command ends early.
    let until = args.duration.and_then(|duration| Instant::now().checked_add(duration));
    let numbers = (0..seed_count.unwrap_or(u64::MAX)).filter(|number| shard.takes(*number));
    let runs = numbers
        .flat_map(|number| {
            let seed = args.seed.wrapping_add(number);
            tests.iter().map(move |test| Run { test: test.clone(), clock: args.clock, seed })
        })
        .filter(|run| !known.is_decided(&run.test, run.seed))
        .take_while(|_| until.is_none_or(|until| Instant::now() < until));

    let failures_max = if args.until_fail { Some(1) } else { args.max_failures.map(u64::from) };
    let mut failures = 0;
    let mut first_error = None;
    let mut progress = Progress::start(planned);
    let again = |run: &Run| runner.make_alone(&battery, run, Purpose::Verdict);
    let ended = in_parallel(
        width,
        runs,
        |run| runner.make(&battery, &run, Purpose::Verdict),
        |finished| {
            progress.add("", &finished.report);
            failures += u64::from(finished.report.verdict.is_failure());
            if let Err(error) = results.take(finished, again) {
                first_error.get_or_insert(error);
            }
            first_error.is_none() && failures_max.is_none_or(|max| failures < max)
        },
    );
    let now = progress.end();
    let written = results.log.flush();

    let given = args.battery.battery.as_ref().map(|path| path.display().to_string());
    if args.situations {
        print::out(coverage::list(&results.reaches));
    }
    print::out(coverage::summary(&results.reaches));
    print::out(rates::text(&results.tally, &tests, &head, given.as_deref(), Some(now)));
    first_error.map_or(Ok(()), Err)?;
    written?;
    ended?;
    if interrupt::interrupted() {
        Ok(exit_code::INTERRUPTED)
    } else {
        Ok(worst_code(&results.tally))
    }
}

/// Builds the battery, and returns it with the head (the header) of the log. `run_count` is the
/// total of all shards, so that they choose the same profile and can be merged.
fn open_battery(
    args: &StressArgs,
    grading: &Grading,
    tests: &[String],
    run_count: Option<u64>,
) -> Result<(PathBuf, Head), GradeError> {
    let earlier = match &args.out {
        Some(folder) if args.resume => results::read(folder, drop).ok(),
        _ => None,
    };
    let is_optimised = match (args.profile, earlier.and_then(|head| head.is_optimised)) {
        (Some(profile), _) => profile == Profile::Release,
        (None, Some(was_optimised)) => was_optimised,
        (None, None) => is_long(args, run_count),
    };
    let is_built_here = args.battery.battery.is_none();
    if is_optimised && is_built_here {
        remark!("note    this run gets an optimised build; with `--profile dev` it starts at once");
    }
    let battery = args.battery.open(grading, tests, is_optimised)?;
    let mut head = Head::from_battery(&battery, args.clock, args.battery.framework_hash())?;
    head.is_optimised = is_built_here.then_some(is_optimised);
    head.trials_max = args.trials.map(u32::from);
    Ok((battery, head))
}

fn is_long(args: &StressArgs, run_count: Option<u64>) -> bool {
    // Runs under the real clock mostly sleep, and a failure may come at once.
    if args.clock == ClockKind::Real || args.until_fail || args.max_failures.is_some() {
        return false;
    }
    run_count.is_none_or(|count| count >= LONG_RUN_COUNT)
        && args.duration.is_none_or(|duration| duration >= LONG_DURATION)
}

/// Continues the log in `folder`, whose head is `known`.
///
/// The logged runs must come from the same battery, unless they come from another release, whose
/// battery cannot be built after an update. Such runs are kept, and `head` records their version.
fn resume(folder: &Path, known: Head, head: &mut Head) -> Result<Log, GradeError> {
    head.earlier.clone_from(&known.earlier);
    if known.framework_version == head.framework_version || known.clock != head.clock {
        let mut checked = known.check(folder, head, Path::new("this command"));
        if let Err(GradeError::Mixed { instead, .. }) = &mut checked {
            *instead = "the same command with a new --out; after an edit or with other flags, the \
                        earlier runs no longer count";
        }
        checked?;
        return Log::open_for_append(folder);
    }
    let version = Head { earlier: Vec::new(), ..known }.version();
    remark!(
        "note    the runs in `{}` come from {version}; they stay and count, but may not replay",
        folder.display()
    );
    head.earlier.push(version);
    let mut log = Log::open_for_append(folder)?;
    log.head(head.clone())?;
    Ok(log)
}

pub(crate) fn worst_code(tally: &Tally) -> u8 {
    let there_are = Verdict::ALL.into_iter().filter(|verdict| tally.count(*verdict) > 0);
    exit_code::worst(there_are.map(exit_code::from_verdict)).unwrap_or(exit_code::NOTHING_SELECTED)
}

/// Creates `folder`, unless another command has it. Other errors show when the log is written.
fn claim(folder: &Path) -> bool {
    let _ = folder.parent().map(fs::create_dir_all);
    !fs::create_dir(folder).is_err_and(|error| error.kind() == ErrorKind::AlreadyExists)
}

/// Writes the results of the runs to the log, and counts them.
struct Results {
    log: Log,
    tally: Tally,
    reaches: Reaches,
    /// How many failures of each kind keep all their files.
    keep: u64,
    _locks: Vec<Lock>,
}

impl Results {
    /// Opens the folder that the user names; with `--resume`, also reads the results that are in
    /// it.
    fn open(args: &StressArgs, head: &mut Head) -> Result<Self, GradeError> {
        let place = &args.battery.place;
        let workspace = if place.is_cached { Path::new(".") } else { &place.workspace };
        let mut free = (1_u64..).map(|number| workspace.join(format!("results/stress-{number}")));
        let folder = args.out.clone().or_else(|| free.find(|folder| claim(folder)));
        let folder = folder.expect("numbers do not end");
        // A command that will be refused need not wait for that.
        let is_refused = !args.resume && Log::exists_in(&folder);
        let locks = if is_refused { Vec::new() } else { Lock::all(&[], Some(&folder))? };
        let mut tally = Tally::default();
        let log = if args.resume && Log::exists_in(&folder) {
            let known = results::read(&folder, |entry| {
                tally.add(&entry);
            })?;
            resume(&folder, known, head)?
        } else {
            Log::begin(&folder, head.clone())?
        };
        ignore_in_git(&folder)?;
        Ok(Results { log, tally, reaches: Reaches::new(), keep: args.keep, _locks: locks })
    }

    /// Logs and counts one run. To keep the output of a failure under the virtual clock, it repeats
    /// the run with `again`.
    fn take(
        &mut self,
        finished: FinishedRun,
        again: impl Fn(&Run) -> Option<FinishedRun>,
    ) -> Result<(), GradeError> {
        let run = &finished.report;
        if let Some(coverage) = &finished.coverage {
            self.reaches.entry(run.test.clone()).or_default().add(coverage, finished.cpu);
        }
        let is_kept = run.verdict != Verdict::Pass && self.tally.count_like(run) < self.keep;
        let output = match run.clock {
            ClockKind::Virtual if is_kept => again(&run.run()).map(|run| run.output),
            _ => None,
        };
        let output = output.unwrap_or(finished.output);
        let kept = is_kept.then(|| self.keep(run, &output)).transpose()?;
        let entry = Entry::from_run(finished.report, kept);
        self.tally.add(&entry);
        self.log.add(entry)
    }

    /// Writes all files of a run to a folder of its own, and returns the name of that folder.
    fn keep(&self, report: &RunReport, output: &Output) -> Result<String, GradeError> {
        let kept = format!("failures/{}-{}", report.test.replace("::", "-"), report.seed);
        let folder = self.log.folder.join(&kept);
        let mut log =
            format!("{}\noutput  {} bytes\n", report.text, output.byte_count).into_bytes();
        log.extend(output.shortened());
        let written =
            fs::create_dir_all(&folder).and_then(|()| fs::write(folder.join("log.txt"), log));
        written.map_err(GradeError::not_written(folder))?;
        Ok(kept)
    }
}
