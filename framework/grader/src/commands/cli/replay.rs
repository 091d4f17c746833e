//! The flags of `./grade.sh replay`.

use std::path::PathBuf;

use clap::Args;
use lab_record::ClockKind;

use super::BatteryArgs;
use super::code::{Code, IsolationArgs};
use crate::results::SOURCES;

/// Repeats one run, prints its trace, and says whether the result is the same.
///
/// If the run fails, the trace has a column for each server, and ends with the failure. Each term
/// has its own colour.
///
/// Exit codes: 0 the run passed; 1 it did not pass, even if that was expected; 2 it is
/// inconclusive; 6 it did not reproduce the earlier run.
#[derive(Debug, Args)]
pub(crate) struct ReplayArgs {
    /// The test, with or without its part. Before or after it, a submission or its folder of results,
    /// whose code then runs in the sandbox. With results, the default is their shortest failure
    #[arg(value_name = "TEST|SUBMISSION", required = true, num_args = 1..=2)]
    words: Vec<String>,

    /// The seed of the run
    #[arg(long, value_name = "N")]
    pub(crate) seed: Option<u64>,

    /// The clock of the run. Under the real clock, the result can differ
    #[arg(long, value_name = "CLOCK", default_value = "virtual")]
    pub(crate) clock: ClockKind,

    /// Fail for the warning with this name, and explain it
    #[arg(long, value_name = "NAME", conflicts_with = "results")]
    pub(crate) fail_on: Option<String>,

    /// The expected event hash: 16 hexadecimal digits
    #[arg(long, value_name = "HASH", value_parser = event_hash)]
    pub(crate) expect: Option<u64>,

    /// Take the expected result from the log in DIR: of a stress run, a merge, or one submission.
    /// If DIR has the sources of a submission, these run
    #[arg(long, value_name = "DIR", conflicts_with = "expect")]
    pub(crate) results: Option<PathBuf>,

    /// Write the trace with every message to FILE, as plain text; only under the virtual clock
    #[arg(long, value_name = "FILE")]
    pub(crate) trace: Option<PathBuf>,

    /// Print the whole trace, even if it does not fit on the screen
    #[arg(long)]
    pub(crate) all: bool,

    /// Also show messages that changed nothing
    #[arg(long)]
    pub(crate) every_message: bool,

    /// Show only events of this server
    #[arg(long, value_name = "N")]
    pub(crate) server: Option<usize>,

    /// Show only events of servers in this term
    #[arg(long, value_name = "N")]
    pub(crate) term: Option<u64>,

    /// Show only events about this index of the log
    #[arg(long, value_name = "N")]
    pub(crate) index: Option<u64>,

    /// Also write the trace to FILE: as a page if its name ends with .html, otherwise as JSON
    #[arg(long, value_name = "FILE")]
    pub(crate) picture: Option<PathBuf>,

    #[command(flatten)]
    isolation: IsolationArgs,

    #[command(flatten)]
    pub(crate) battery: BatteryArgs,
}

impl ReplayArgs {
    pub(crate) fn code(&self) -> Code<'_> {
        let mut code = Code::new(&self.words, &self.battery, &self.isolation);
        if code.submission.is_none() && self.battery.battery.is_none() {
            code.submission = self.results.as_deref().filter(|it| it.join(SOURCES).is_dir());
        }
        code
    }
}

fn event_hash(text: &str) -> Result<u64, String> {
    let is_hash = text.len() == 16 && text.bytes().all(|byte| byte.is_ascii_hexdigit());
    match u64::from_str_radix(text, 16) {
        Ok(hash) if is_hash => Ok(hash),
        _ => Err("an event hash is 16 hexadecimal digits, as reports print it".to_owned()),
    }
}
