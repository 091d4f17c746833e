//! The battery binary: reads the arguments, and returns the exit code.

use std::path::Path;
use std::process::ExitCode;

use lab_record::{Clock, Outcome, find_forbidden};

use super::args::{Args, Format, HELP};
use super::one::{config, run_test};
use super::ordered::answer;
use super::process::{NOT_PASSED, PASSED, run_in_process};
use super::{Replay, picture, suite};
use crate::cluster::Submission;
use crate::test::Test;

/// The exit code for a mistake in the arguments.
const USAGE: u8 = 2;

/// The main function of a battery binary. Tests `submission` with the arguments of the process.
pub fn main(all: &[Test], submission: Submission) -> ExitCode {
    // This must come first, so that no other code can read the order.
    if let Some(answered) = answer(all, submission) {
        return answered;
    }
    let args = match Args::of_process() {
        Ok(args) => args,
        Err(error) => {
            eprintln!("error[usage]: {error}\nrun     cargo test --test battery -- --help");
            return ExitCode::from(USAGE);
        }
    };
    let tests: Vec<&Test> = all.iter().filter(|test| args.selects(test.name)).collect();
    // A drawn seed is small, because people copy it.
    let seed = args.seed.unwrap_or_else(|| labrt_host::random::unseeded() % 1_000_000_000);
    let replay = Replay { clock: args.clock, seed };
    let has_passed = if args.help {
        print!("{HELP}");
        true
    } else if args.list {
        tests.iter().for_each(|test| println!("{}: test", test.name));
        true
    } else if args.in_process {
        run_here(&tests, &args, submission, replay)
    } else {
        if args.format == Format::Pretty {
            println!("\nbattery: {} clock, seed {seed}", args.clock);
            warn_of_forbidden();
        }
        suite::run_all(all.len(), &tests, &args, &|test| {
            run_in_process(test, replay, args.no_capture)
        })
    };
    ExitCode::from(if has_passed { PASSED } else { NOT_PASSED })
}

/// Runs the tests in this process, one after the other. Returns whether all passed.
fn run_here(tests: &[&Test], args: &Args, submission: Submission, replay: Replay) -> bool {
    let config = config(replay.clock, replay.seed);
    let mut has_passed = true;
    for test in tests {
        println!("Test ({}): {} ...", test.part, test.title);
        let run = run_test(test, submission, &config);
        print!("{}", run.text);
        if run.verdict != Outcome::Pass || args.show_output {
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
            has_passed = false;
        }
    }
    has_passed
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
