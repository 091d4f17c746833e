//! Runs tests with many seeds, and reports how often they fail, and in which ways.

mod battery;
mod folder;

use std::time::Instant;

use crate::commands::cli::StressArgs;
use crate::error::GradeError;
use crate::exit_code;
use crate::reports::progress::Progress;
use crate::reports::{coverage, rates, thousands};
use crate::results::Tally;
use crate::run::plan::{Run, default_parallel_runs};
use crate::run::pool::in_parallel;
use crate::run::runner::{Purpose, Runner};
use crate::run::shard;
use crate::run::verdict::Verdict;
use crate::support::interrupt;
use crate::support::print::{self, remark};
use battery::open_battery;
use folder::Results;

/// The number of seeds per test, if no flag says when to stop.
const SEEDS: u64 = 1000;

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

pub(crate) fn worst_code(tally: &Tally) -> u8 {
    let there_are = Verdict::ALL.into_iter().filter(|verdict| tally.count(*verdict) > 0);
    exit_code::worst(there_are.map(exit_code::from_verdict)).unwrap_or(exit_code::NOTHING_SELECTED)
}
