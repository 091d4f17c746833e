//! Chooses and builds the battery of a stress run.

use std::path::PathBuf;
use std::time::Duration;

use lab_record::ClockKind;

use crate::commands::cli::{Profile, StressArgs};
use crate::error::GradeError;
use crate::lab::points::Grading;
use crate::results::{self, Head};
use crate::support::print::remark;

/// From this many runs, or from this duration, an optimised build saves more time than it takes.
const LONG_RUN_COUNT: u64 = 100_000;
const LONG_DURATION: Duration = Duration::from_secs(600);

/// Builds the battery, and returns it with the head (the header) of the log. `run_count` is the
/// total of all shards, so that they choose the same profile and can be merged.
pub(super) fn open_battery(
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
