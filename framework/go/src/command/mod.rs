//! The two forms of the command: many runs with a summary, and the replay of one.

mod battery;
mod replay;
mod solution;

use crate::cli::Cli;
use crate::error::Error;

/// Returns the exit code.
pub(crate) fn run(cli: &Cli) -> Result<u8, Error> {
    let solution = solution::Solution::open(cli)?;
    match cli.seed {
        Some(seed) if cli.replay => replay::run(&solution, seed),
        _ => battery::run(&solution),
    }
}
