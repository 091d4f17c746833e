//! `./grade.sh go`: runs an unchanged Go solution of MIT's lab under the battery.
//!
//! 1. `build` compiles a rewritten copy to wasm, with the Go packages next to this crate.
//! 2. `wasm` runs such a program step by step, and `adapter` makes it a submission.
//! 3. `fields` finds the paper's fields in its messages.
//! 4. `run` chooses the tests, and starts this program again for each run.
//! 5. `report` sorts the failures, and gives them Go's names.
//!
//! `command` is on top of these steps. `docs/design/go.md` has the reasons.

mod adapter;
mod build;
mod cli;
mod command;
mod edition;
mod error;
mod fields;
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
