//! Chooses and builds the battery of a stress run.

use std::path::PathBuf;

use lab_record::ClockKind;

use super::profile::Workload;
use crate::build::base::{Base, has_stress_battery};
use crate::build::compile::CargoProfile;
use crate::commands::cli::StressArgs;
use crate::commands::one_submission::{BuiltSubmission, build_in_sandbox};
use crate::error::GradeError;
use crate::lab::points::Grading;
use crate::results::{self, Head};
use crate::run::runner::Runner;
use crate::run::shard::Shard;
use crate::run::workers::Workers;
use crate::students::intake::Sources;
use crate::support::digest::digest;
use crate::support::print::remark;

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

/// Builds the battery of the `submitted` sources, or else of the working tree. `seed_count` is the
/// total of all shards.
pub(super) fn open_battery(
    args: &StressArgs,
    grading: &Grading,
    tests: &[String],
    submitted: Option<Sources>,
    seed_count: Option<u64>,
    shard: Shard,
) -> Result<Battery, GradeError> {
    let workload = Workload {
        tests,
        seed_count,
        duration: args.duration,
        awaits_failure: args.until_fail || args.max_failures.is_some(),
    };
    // The grader builds these in a copy of the framework, as in a grading.
    let is_built_in_copy =
        submitted.is_some() || grading.hidden.is_some() || args.battery.is_extended(tests);
    let is_built_here = args.battery.battery.is_none();
    let profile = args.profile.or_else(|| earlier_profile(args)).unwrap_or_else(|| {
        let profile = best_profile(args, &workload, is_built_in_copy, shard);
        if profile != CargoProfile::Dev && is_built_here {
            remark!(
                "note    this run gets an optimised build, which should save more time than it takes; \
                 with `--profile dev` it starts at once"
            );
        }
        profile
    });
    let is_optimised = profile != CargoProfile::Dev;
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
        let path = args.battery.open(grading, tests, profile)?;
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
    battery.head.keeps_assertions =
        profile == CargoProfile::Stress && is_built_here && !is_built_in_copy;
    battery.head.trials_max = args.trials.map(u32::from);
    battery.runner.trials_max = args.trials;
    battery.runner.measures_coverage = true;
    battery.runner.is_brief = true;
    Ok(battery)
}

/// The profile of the runs that `--resume` continues.
fn earlier_profile(args: &StressArgs) -> Option<CargoProfile> {
    let head = results::read(args.out.as_ref().filter(|_| args.resume)?, drop).ok()?;
    Some(match (head.is_optimised?, head.keeps_assertions) {
        (false, _) => CargoProfile::Dev,
        (true, true) => CargoProfile::Stress,
        (true, false) => CargoProfile::Release,
    })
}

fn best_profile(
    args: &StressArgs,
    workload: &Workload<'_>,
    is_built_in_copy: bool,
    shard: Shard,
) -> CargoProfile {
    let workspace = &args.battery.place.workspace;
    // Runs under the real clock mostly sleep.
    if args.clock == ClockKind::Real {
        return CargoProfile::Dev;
    }
    // A build that only one shard finds must not make it choose another profile.
    workload.profile(!is_built_in_copy && shard.count == 1 && has_stress_battery(workspace))
}
