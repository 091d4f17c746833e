//! `./grade.sh go`: runs an unchanged Go solution of MIT's lab under the battery.
//!
//! 1. `build` compiles a rewritten copy to wasm, with the Go packages next to this crate.
//! 2. `wasm` runs that program step by step, and `adapter` presents it as a submission.
//! 3. `fields` finds the fields of the Raft paper in the solution's messages.
//! 4. `run` chooses the tests, and starts this executable as a worker process for each run.
//!    `present` and `basic_agree` have the tests that exist only for Go.
//! 5. `report` groups the failures, and replaces the Rust names in them with Go names.
//!
//! `command` drives these steps. The *host* is this program, and the *guest* is the Go code inside
//! wasm. `docs/design/go.md` explains the design.

mod adapter;
mod basic_agree;
mod build;
mod cli;
mod command;
mod edition;
mod error;
mod fields;
mod mit_names;
mod present;
mod report;
mod run;
mod wasm;

use std::process::ExitCode;

use clap::Parser;

fn main() -> ExitCode {
    if let Some(spec) = std::env::var_os(run::worker::VARIABLE) {
        return run::worker::main(spec.as_ref());
    }
    let code = match cli::Cli::try_parse() {
        Ok(cli) => command::run(&cli).unwrap_or_else(|error| {
            report::remark(&error);
            error.code
        }),
        Err(answer) => {
            let _ = answer.print(); // if this fails, nobody reads the output
            if answer.use_stderr() { error::USAGE } else { error::PASSED }
        }
    };
    run::interrupt::finish();
    ExitCode::from(code)
}
