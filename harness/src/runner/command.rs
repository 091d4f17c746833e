//! The battery binary: reads the arguments, and returns the exit code.

use std::process::ExitCode;

use lab_bans::find_forbidden;
use lab_record::{Clock, Outcome};

use super::args::{Args, NotRun};
use super::failure::Replay;
use super::ordered::answer;
use super::process::{NOT_PASSED, PASSED};
use super::series::SEED_LIMIT;
use super::trial::{Runner, config};
use super::{folders, picture, suite};
use crate::cluster::Submission;
use crate::test::Battery;

/// The exit code for a mistake in the arguments.
const USAGE: u8 = 2;

/// The main function of a battery binary. Tests `submission` with the arguments of the process.
pub fn main(battery: Battery<'_>, submission: Submission) -> ExitCode {
    // This must come first, so that no other code can read the order.
    if let Some(answered) = answer(battery, submission) {
        return answered;
    }
    let args = match Args::of_process() {
        Ok(args) => args,
        Err(NotRun::Help) => {
            print!("{}", Args::help());
            return ExitCode::from(PASSED);
        }
        Err(NotRun::Mistake(error)) => {
            eprintln!("error[usage]: {error}\nrun     cargo test --test battery -- --help");
            return ExitCode::from(USAGE);
        }
    };
    let seed = args.seed.unwrap_or_else(|| labrt_host::random::unseeded() % SEED_LIMIT);
    let replay = Replay { clock: args.clock(), seed };
    let has_passed = if args.in_process && !args.libtest.list {
        run_here(battery, &args, submission, replay)
    } else {
        if args.is_pretty() && !args.libtest.list {
            println!("\nbattery: {} clock, seed {seed}", replay.clock);
            warn_of_forbidden();
        }
        suite::run_all(battery, &args, submission, replay)
    };
    ExitCode::from(if has_passed { PASSED } else { NOT_PASSED })
}

/// Runs the selected tests in this process, one after the other. Returns whether all passed.
fn run_here(battery: Battery<'_>, args: &Args, submission: Submission, replay: Replay) -> bool {
    let config = &config(replay.clock, replay.seed);
    let mut has_passed = true;
    for test in battery.tests.iter().filter(|test| args.selects(test.name)) {
        println!("Test ({}): {} ...", test.part, test.title);
        let runner = Runner { battery, test, submission, config };
        let run = runner.run();
        print!("{}", run.text);
        if run.verdict != Outcome::Pass || args.libtest.show_output {
            // With another framework or another hash, a replay is not the same run.
            let hash = match replay.clock {
                Clock::Virtual => format!(", event hash {:016x}", run.event_hash),
                Clock::Real => String::new(),
            };
            println!("version framework {}{hash}", env!("CARGO_PKG_VERSION"));
        }
        if run.verdict != Outcome::Pass {
            println!("picture {}", picture::write(&runner, &run));
            has_passed = false;
        }
    }
    has_passed
}

/// Warns of things in the sources of the working tree that a grading refuses.
fn warn_of_forbidden() {
    for krate in ["raft", "kvraft", "shardctrler", "shardkv"] {
        let sources = folders::own_workspace().join(krate).join("src");
        for line in find_forbidden(&sources).unwrap_or_default() {
            println!("warning {line}; ./grade.sh refuses the submission");
        }
    }
}
