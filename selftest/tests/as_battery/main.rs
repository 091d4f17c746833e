//! Tests of the battery binary, which they run as a process.
//!
//! If the variable [`SUBMISSION`] names a submission, this binary is a battery itself. Its tests
//! start it again in this way.

#[allow(dead_code, unused_imports, reason = "some of the broken Rafts are enough here")]
#[path = "../it/broken/mod.rs"]
mod broken;
mod busy_loop;
mod command_line;
mod fakes;
#[path = "../it/idle.rs"]
mod idle;
mod late_machine;
#[cfg(unix)] // a battery can return its record only on Unix
mod orders;
mod process;
mod stuck_debug;
mod without_net;

use std::process::ExitCode;

/// The environment variable that names the submission to test.
const SUBMISSION: &str = "LAB_TESTS_OF_BATTERY";

fn main() -> ExitCode {
    match std::env::var(SUBMISSION) {
        Ok(name) => fakes::battery_of(&name)
            .or_else(|| busy_loop::battery_of(&name))
            .or_else(|| late_machine::battery_of(&name))
            .or_else(|| stuck_debug::battery_of(&name))
            .or_else(|| without_net::battery_of(&name))
            .unwrap_or_else(|| panic!("{SUBMISSION} names no submission `{name}`")),
        Err(_) => {
            let mut trials = command_line::trials();
            trials.extend(busy_loop::trials());
            trials.extend(late_machine::trials());
            #[cfg(unix)]
            trials.extend(orders::trials());
            trials.extend(stuck_debug::trials());
            trials.extend(without_net::trials());
            libtest_mimic::run(&libtest_mimic::Arguments::from_args(), trials).exit_code()
        }
    }
}
