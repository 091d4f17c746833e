//! The battery binary: reads the arguments, and returns the exit code.

use std::io::{self, Write};
use std::process::ExitCode;

use lab_cluster::Submission;
use lab_record::ClockKind;
use lab_report::Verdict;

use crate::args::{Args, NotRun};
use crate::closing_line::Legend;
use crate::failure::Replay;
use crate::logging;
use crate::ordered::answer;
use crate::process::{NOT_PASSED, PASSED};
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
            let _ = io::stdout().write_all(Args::help().as_bytes()); // the reader may be `head`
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
    let replay = Replay { clock: args.clock(), seed, fails_on: None };
    if args.libtest.list {
        list(battery, &args, submission);
        return ExitCode::from(PASSED);
    }
    let has_passed = if args.in_process {
        run_here(battery, &args, submission, replay)
    } else {
        if args.is_pretty() {
            println!("\nbattery: {} clock, seed {seed}", replay.clock);
        }
        warn_of_sources(&args);
        suite::run_all(battery, &args, submission, replay)
    };
    ExitCode::from(if has_passed { PASSED } else { NOT_PASSED })
}

fn selected<'a>(
    battery: Battery<'a>,
    args: &Args,
    submission: Submission,
) -> impl Iterator<Item = &'a Test> {
    battery
        .tests
        .iter()
        .filter(move |test| args.selects(test.name) && args.wants(test.is_ignored_for(submission)))
}

/// Lists the selected tests in the format of `libtest-mimic`, whose own listing would panic on a
/// closed pipe, as with `head`.
fn list(battery: Battery<'_>, args: &Args, submission: Submission) {
    let lines = selected(battery, args, submission).map(|test| format!("{}: test\n", test.name));
    let _ = io::stdout().write_all(lines.collect::<String>().as_bytes());
}

/// Runs the selected tests in this process, one after the other. Returns whether all passed.
fn run_here(battery: Battery<'_>, args: &Args, submission: Submission, replay: Replay) -> bool {
    let config = &config(replay.clock, replay.seed);
    let settings = Settings { omits_state: args.without_state, ..Settings::default() };
    let mut has_passed = true;
    let mut legend = Legend::default();
    logging::print_lines();
    for test in selected(battery, args, submission) {
        println!("Test ({}): {} ...", test.part, test.title);
        let runner = Runner { battery, test, submission, config, settings };
        let mut run = runner.run();
        if let Some(failure) = run.failure_mut() {
            failure.quote(folders::read_source);
        }
        if !args.as_child {
            legend.print_for(&run.text());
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
        if args.as_child {
            process::send_to_parent(&run, replay.clock);
        }
        if run.verdict() != Verdict::Pass {
            // The picture of a longer run has no state, and takes several times as long as the run.
            let steps_max = if args.as_child { STEPS_WITH_STATE_MAX } else { u64::MAX };
            println!("picture {}", picture::write(&runner, &run, steps_max));
            has_passed = false;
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
