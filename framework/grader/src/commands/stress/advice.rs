//! The last lines of a stress run, which say whether to stop, and what to run next.

use std::path::Path;

use lab_record::ClockKind;

use crate::build;
use crate::commands::cli::StressArgs;
use crate::lab::points::Grading;
use crate::reports::statistics::Rate;
use crate::reports::{counted, thousands};
use crate::results::{Counts, Tally};
use crate::run::shard::Shard;
use crate::support::text::quoted;

/// A few runs say little about a rate, so the advice always excludes at least one failure in this many.
const RUNS_PER_FAILURE_MIN: u64 = 20;
const TARGETED_MAX: usize = 4;

/// Says whether the seeds that have `passed` every test, without any failure, exclude `rate`.
pub(super) fn about_rate(rate: &Rate, passed: u64, shard: Shard) -> String {
    let needed = rate.runs_to_exclude();
    let seeds = format!("{} of {} seeds passed every test", thousands(passed), thousands(needed));
    if passed >= needed {
        format!(
            "below   {rate} is excluded with 95 % confidence: {} seeds passed every test\n",
            thousands(passed)
        )
    } else if shard.count > 1 {
        format!("below   in this share, {seeds}; `merge` shows the bound of all shares\n")
    } else {
        format!("below   {rate} is not excluded yet: {seeds}\n")
    }
}

/// After a failure, names the command that confirms a fix, and the targeted tests of its rule.
pub(super) fn after_failure(
    args: &StressArgs,
    tally: &Tally,
    tests: &[String],
    grading: &Grading,
    trusted_battery: &Path,
) -> String {
    let counts = tests.iter().map(|test| (test, tally.together(&[test])));
    // Among equals, `max_by_key` returns the last, and the first test is the simplest.
    let Some((test, Counts { counted: runs, failed: failed @ 1.., .. })) =
        counts.rev().max_by_key(|(_, counts)| counts.failed)
    else {
        return String::new();
    };
    let command = |tests: &str| format!("./grade.sh stress {tests}{}", same_code(args));
    let runs_per_failure = runs.div_ceil(failed).max(RUNS_PER_FAILURE_MIN);
    let rate = match &args.below {
        Some(asked) if asked.share() < 1.0 / runs_per_failure as f64 => asked.to_string(),
        _ => format!("1/{runs_per_failure}"),
    };
    let mut text = format!(
        "next    {test} failed {} of {}; after a fix, confirm it with\n        {} --below {}\n",
        thousands(failed),
        counted(runs, "run"),
        command(test),
        rate.replace(' ', "")
    );
    let Some(failure) = tally.example(test).map(|run| run.failure()) else { return text };
    let Some(rule) = failure.rule().or(failure.first_guess()) else { return text };
    // The advice is optional, so a battery that cannot list them is no error.
    let mut targeted = build::tests_of_rule(trusted_battery, rule).unwrap_or_default();
    targeted.retain(|other| !tests.contains(other) && grading.test(other).is_some());
    targeted.truncate(TARGETED_MAX);
    if !targeted.is_empty() {
        text += &format!(
            "also    these tests target rule {rule}, and may show the bug sooner\n        {} --until-fail --runs 100\n",
            command(&targeted.join(" "))
        );
    }
    text + &failure.rule_line()
}

/// The arguments with which another command tests the same code in the same way.
fn same_code(args: &StressArgs) -> String {
    let word = |path: &Path| quoted(&path.to_string_lossy());
    let mut text = String::new();
    text.extend(args.code().submission.map(|path| format!(" {}", word(path))));
    let battery = &args.battery;
    for (flag, path) in
        [("battery", &battery.battery), ("grading", &battery.grading), ("hidden", &battery.hidden)]
    {
        text.extend(path.as_ref().map(|path| format!(" --{flag} {}", word(path))));
    }
    text.extend(args.trials.map(|trials| format!(" --trials {trials}")));
    if battery.extended {
        text.push_str(" --extended");
    }
    if args.clock == ClockKind::Real {
        text.push_str(" --clock real");
    }
    text
}
