//! Chooses and builds the battery of a stress run.

use std::path::PathBuf;
use std::time::Duration;

use lab_record::ClockKind;

use crate::build::base::Base;
use crate::commands::cli::{Profile, StressArgs};
use crate::commands::one_submission::{BuiltSubmission, build_in_sandbox};
use crate::error::GradeError;
use crate::lab::points::Grading;
use crate::results::{self, Head};
use crate::run::runner::Runner;
use crate::run::workers::Workers;
use crate::students::intake::Sources;
use crate::support::digest::digest;
use crate::support::print::remark;

/// From this many runs, or from this duration, an optimised build saves more time than it takes.
const LONG_RUN_COUNT: u64 = 100_000;
const LONG_DURATION: Duration = Duration::from_secs(600);

/// The code under test, ready to run.
pub(super) struct Battery {
    pub(super) runner: Runner,
    pub(super) path: PathBuf,
    /// A battery with the same tests that may run outside the sandbox.
    pub(super) trusted: PathBuf,
    /// The head (the header) of the log.
    pub(super) head: Head,
    /// The sources that a failure quotes.
    pub(super) sources: Option<Sources>,
}

/// Builds the battery of the `submitted` sources, or else of the working tree. `run_count` is the
/// total of all shards, so that they choose the same profile and can be merged.
pub(super) fn open_battery(
    args: &StressArgs,
    grading: &Grading,
    tests: &[String],
    submitted: Option<Sources>,
    run_count: Option<u64>,
) -> Result<Battery, GradeError> {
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
    let framework_hash = args.battery.framework_hash();
    let mut battery = if let Some(sources) = submitted {
        let base = if is_optimised {
            Base::Optimised
        } else {
            Base::for_few_runs(&args.battery.place.workspace)
        };
        let BuiltSubmission { runner, battery: path, trusted_battery: trusted } =
            build_in_sandbox(&args.code(), grading, &sources, tests, base)?;
        // Each build of a submission gives another binary, so its inputs identify it.
        let inputs = [("sources", sources.digest()), ("framework", framework_hash.clone())];
        let build = digest(inputs.iter().map(|(what, value)| (*what, value.as_bytes())));
        let head =
            Head { clock: Some(args.clock), framework_hash, ..Head::new(build[..16].to_owned()) };
        Battery { runner, path, trusted, head, sources: Some(sources) }
    } else {
        let path = args.battery.open(grading, tests, is_optimised)?;
        let mut runner = Runner::for_own_code(grading.file.limits)?;
        runner.is_extended = args.battery.is_extended(tests);
        if args.clock == ClockKind::Virtual {
            match Workers::for_battery(&path) {
                Ok(workers) => runner.workers = Some(workers),
                Err(why) => remark!("note    each run gets a new process, which is slower: {why}"),
            }
        }
        let head = Head::from_battery(&path, args.clock, framework_hash)?;
        Battery { runner, trusted: path.clone(), path, head, sources: args.battery.sources(tests) }
    };
    battery.head.is_optimised = is_built_here.then_some(is_optimised);
    battery.head.trials_max = args.trials.map(u32::from);
    battery.runner.trials_max = args.trials;
    battery.runner.measures_coverage = true;
    battery.runner.is_brief = true;
    Ok(battery)
}

fn is_long(args: &StressArgs, run_count: Option<u64>) -> bool {
    // Runs under the real clock mostly sleep, and a failure may come at once.
    if args.clock == ClockKind::Real || args.until_fail || args.max_failures.is_some() {
        return false;
    }
    run_count.is_none_or(|count| count >= LONG_RUN_COUNT)
        && args.duration.is_none_or(|duration| duration >= LONG_DURATION)
}
