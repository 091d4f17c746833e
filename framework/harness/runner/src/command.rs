//! The battery binary: reads the arguments, and returns the exit code.

use std::process::ExitCode;

use lab_cluster::Submission;
use lab_record::{ClockKind, LastFailure, LastFailures};
use lab_report::Verdict;

use crate::args::{Args, Detail, NotRun};
use crate::closing_line::Legend;
use crate::failure::Replay;
use crate::logging;
use crate::ordered::answer;
use crate::process::{NOT_PASSED, PASSED};
use crate::progress::out;
use crate::replay::STEPS_WITH_STATE_MAX;
use crate::series::SEED_LIMIT;
use crate::test::{Battery, Test};
use crate::trial::{Runner, Settings, config};
use crate::{folders, picture, process, suite};

/// The exit code for invalid arguments.
const USAGE: u8 = 2;

/// The main function of a battery binary. Tests `submission` with the arguments of the process.
pub fn main(battery: Battery<'_>, submission: Submission) -> ExitCode {
    // Read the grader's order before any code of the submission runs, because that code could read
    // it too.
    if let Some(answered) = answer(battery, submission) {
        return answered;
    }
    let args = match Args::from_process() {
        Ok(args) => args,
        Err(NotRun::Help) => {
            out(Args::help());
            return ExitCode::from(PASSED);
        }
        Err(NotRun::UsageError(error)) => {
            eprintln!("error[usage]: {error}\nrun     cargo test --test battery -- --help");
            return ExitCode::from(USAGE);
        }
    };
    let tests: Vec<_> = battery.tests.iter().map(|it| it.with_trials_max(args.trials)).collect();
    let battery = Battery { tests: &tests, ..battery };
    let seed = args.seed.unwrap_or_else(|| labrt_host::random::unseeded() % SEED_LIMIT);
    let replay = Replay { clock: args.clock(), seed, fails_on: args.fail_on };
    let last = folders::last_failures();
    let selected = select(battery, &args, submission, replay, &last);
    if args.libtest.list {
        list(&selected);
        return ExitCode::from(PASSED);
    }
    if args.failed && selected.is_empty() {
        eprintln!(
            "note    none of these tests failed when it last ran; leave out `--failed` to run them"
        );
    }
    let has_passed = if args.in_process {
        run_here(battery, &args, submission, &selected, &last)
    } else {
        if args.is_pretty() && !args.failed {
            out(format!("\nbattery: {} clock, seed {seed}\n", replay.clock));
        }
        warn_of_sources(&args);
        suite::run_all(battery, &args, submission, &selected, &last)
    };
    ExitCode::from(if has_passed { PASSED } else { NOT_PASSED })
}

/// The tests that the arguments select, each with its clock and its seed.
fn select(
    battery: Battery<'_>,
    args: &Args,
    submission: Submission,
    replay: Replay,
    last: &LastFailures,
) -> Vec<(Test, Replay)> {
    let is_selected = |test: &&Test| {
        args.selects(test.name)
            && args.wants(test.is_ignored_for(submission))
            && args.rule.is_none_or(|rule| test.targets(rule))
    };
    let with_seed = |test: &Test| {
        if !args.failed {
            return Some((*test, replay));
        }
        let LastFailure { clock, seed } = last.get(test.name)?;
        Some((*test, Replay { clock, seed, ..replay }))
    };
    battery.tests.iter().filter(is_selected).filter_map(with_seed).collect()
}

/// Lists the selected tests in the format of `libtest-mimic`, whose own listing would panic on a
/// closed pipe, as with `head`.
fn list(selected: &[(Test, Replay)]) {
    out(selected.iter().map(|(test, _)| format!("{}: test\n", test.name)).collect::<String>());
}

/// Runs the selected tests in this process, one after the other. Returns whether all passed.
fn run_here(
    battery: Battery<'_>,
    args: &Args,
    submission: Submission,
    selected: &[(Test, Replay)],
    last: &LastFailures,
) -> bool {
    let detail = args.as_child.unwrap_or(Detail::Picture);
    let mut has_passed = true;
    let mut legend = Legend::default();
    logging::print_lines();
    for (test, replay) in selected {
        println!("Test ({}): {} ...", test.part, test.title);
        let settings = Settings {
            omits_state: args.without_state,
            is_brief: detail == Detail::Verdict,
            keeps_picture: args.as_child == Some(Detail::Picture) && !args.without_state,
            fails_on: replay.fails_on,
            ..Settings::default()
        };
        let config = &config(replay.clock, replay.seed);
        let runner = Runner { battery, test, submission, config, settings };
        let mut run = runner.run();
        if let Some(failure) = run.failure_mut() {
            failure.quote(folders::read_source);
        }
        if args.as_child.is_none() {
            replay.remember(test, run.verdict(), last);
            print!("{}", legend.before(&run.text()));
        }
        print!("{}", run.text());
        if run.verdict() != Verdict::Pass || args.libtest.show_output {
            // A replay is the same run only if the framework version and the event hash match.
            let hash = match replay.clock {
                ClockKind::Virtual => format!(", event hash {:016x}", run.event_hash),
                ClockKind::Real => String::new(),
            };
            println!("version framework {}{hash}", env!("CARGO_PKG_VERSION"));
        }
        // Send the result first, because the process may die while it records the picture.
        if args.as_child.is_some() {
            process::send_to_parent(&run, replay.clock);
        }
        let Some(failure) = run.failure() else { continue };
        has_passed = false;
        if detail != Detail::Trail && !failure.is_brief {
            // The picture of a longer run has no state, and takes several times as long as the run.
            let steps_max = if args.as_child.is_some() { STEPS_WITH_STATE_MAX } else { u64::MAX };
            println!(
                "picture {}",
                picture::write(&runner, &run, steps_max, &last.picture(test.name))
            );
        }
        if args.fail_fast {
            break;
        }
    }
    has_passed
}

/// Warns about code in the working tree that cargo skips, that the simulation cannot control, or
/// that the grader rejects.
fn warn_of_sources(args: &Args) {
    let workspace = folders::own_workspace();
    let skipped = lab_bans::skipped_unit_tests(&workspace);
    for warning in skipped.into_iter().chain(lab_bans::warnings(&workspace)) {
        if args.is_pretty() {
            println!("warning {warning}");
        } else {
            eprintln!("warning {warning}"); // a tool reads stdout
        }
    }
}
