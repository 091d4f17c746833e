//! The battery binary: reads the arguments, and returns the exit code.

use std::path::Path;
use std::process::ExitCode;
use std::sync::{Arc, Mutex};

use lab_record::{Clock, Outcome, find_forbidden};
use libtest_mimic::{Failed, Trial};

use super::one::{config, run_test};
use super::ordered::answer;
use super::picture;
use super::process::{NOT_PASSED, PASSED, run_in_process};
use crate::battery::{TESTS, Test};
use crate::cluster::Submission;
use crate::run::Replay;
use crate::run::args::Args;

/// The main function of a battery binary. Tests `submission` with the arguments of the process.
pub fn main(submission: Submission) -> ExitCode {
    // This must come first, so that no other code can read the order.
    if let Some(answered) = answer(submission) {
        return answered;
    }
    let args = Args::of_process();
    // A drawn seed is small, because people copy it.
    let seed = args.seed.unwrap_or_else(|| labrt_host::random::unseeded() % 1_000_000_000);
    let replay = Replay { clock: args.clock, seed };
    if args.in_process && !args.rust.list {
        return run_here(&args, submission, replay);
    }
    run_in_processes(&args, replay)
}

/// Runs the selected tests in this process, in the order of the table.
fn run_here(args: &Args, submission: Submission, replay: Replay) -> ExitCode {
    let config = config(replay.clock, replay.seed);
    let mut exit_code = PASSED;
    for test in TESTS.iter().filter(|test| args.selects(test.name)) {
        println!("Test ({}): {} ...", test.part, test.title);
        let run = run_test(test, submission, &config);
        print!("{}", run.text);
        if run.verdict != Outcome::Pass || args.rust.show_output {
            // With another framework or another hash, a replay is not the same run.
            let hash = match replay.clock {
                Clock::Virtual => format!(", event hash {:016x}", run.event_hash),
                Clock::Real => String::new(),
            };
            println!("version framework {}{hash}", env!("CARGO_PKG_VERSION"));
        }
        if run.verdict != Outcome::Pass {
            let place = picture::write(test, submission, &config, &run);
            println!("picture {place}");
            exit_code = NOT_PASSED;
        }
    }
    ExitCode::from(u8::try_from(exit_code).expect("exit codes are small"))
}

/// The output of the passed tests, in the order in which they ended.
type Passed = Arc<Mutex<Vec<(&'static str, String)>>>;

/// Runs the selected tests, each in its own process.
fn run_in_processes(args: &Args, replay: Replay) -> ExitCode {
    if args.is_for_people() {
        println!("\nbattery: {} clock, seed {}", replay.clock, replay.seed);
        warn_of_forbidden();
    }
    let passed = Passed::default();
    let trials = TESTS.iter().map(|test| trial(test, replay, args.rust.nocapture, passed.clone()));
    let conclusion = libtest_mimic::run(&args.for_mimic(), trials.collect());
    if args.is_for_people() {
        print_passed(&passed.lock().expect("no trial panics"), args.rust.show_output);
    }
    conclusion.exit_code()
}

/// Warns of things in the sources of the working tree that a grading refuses.
fn warn_of_forbidden() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    for krate in ["raft", "kvraft"] {
        for line in find_forbidden(&root.join(krate).join("src")).unwrap_or_default() {
            println!("warning {line}; ./grade.sh refuses the submission");
        }
    }
}

fn trial(test: &'static Test, replay: Replay, is_shown: bool, passed: Passed) -> Trial {
    Trial::test(test.name, move || {
        let ended = run_in_process(test, replay, is_shown)
            .map_err(|error| Failed::from(format!("the test's process cannot be run: {error}")))?;
        if let Some(failure) = ended.failure(test, replay, is_shown) {
            return Err(failure.into());
        }
        if !is_shown {
            passed.lock().expect("no trial panics").push((test.name, ended.printed));
        }
        Ok(())
    })
}

/// Prints the last lines of the passed tests in the order of the table. With `everything`, prints
/// their whole output.
fn print_passed(passed: &[(&'static str, String)], everything: bool) {
    let width = TESTS.iter().map(|test| test.name.len()).max().unwrap_or_default();
    for test in TESTS {
        let Some((name, printed)) = passed.iter().find(|(name, _)| *name == test.name) else {
            continue;
        };
        if everything {
            println!("---- {name} ----\n{printed}");
        } else if let Some(line) = printed.lines().last().filter(|line| !line.is_empty()) {
            println!("{name:width$}{line}");
        }
    }
}
