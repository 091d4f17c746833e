//! The flags of `./grade.sh stress`.

use std::num::{NonZeroU32, NonZeroU64, NonZeroUsize};
use std::path::PathBuf;
use std::time::Duration;

use clap::{Args, ValueEnum};
use lab_record::ClockKind;

use super::BatteryArgs;
use super::code::{Code, IsolationArgs};
use crate::build::compile::CargoProfile;
use crate::reports::statistics::Rate;
use crate::run::shard::Shard;

/// Repeats tests over seeds, in parallel, and prints how often they fail.
///
/// Only failures are kept, with seed and text. docs/stress.md shows how to spread the work over
/// many machines, and how `merge` combines the results.
#[derive(Debug, Args)]
pub(crate) struct StressArgs {
    /// The tests to repeat: parts (`2A`), tests (`2A::initial_election`) or tests without their
    /// part. Without any, all tests of the points file. One argument may be a submission or its folder of
    /// results, whose code then runs in the sandbox
    #[arg(value_name = "PART|TEST|SUBMISSION")]
    words: Vec<String>,

    /// The clock to run under
    #[arg(long, value_name = "CLOCK", default_value = "virtual")]
    pub(crate) clock: ClockKind,

    /// Seeds per test [default: 1000; no limit with --below, --duration, --until-fail or --max-failures]
    #[arg(long, value_name = "N")]
    pub(crate) runs: Option<NonZeroU64>,

    /// At most this many trials in each run of a randomized test: for slow libraries
    #[arg(long, value_name = "N")]
    pub(crate) trials: Option<NonZeroU32>,

    /// The first seed. The others follow it
    #[arg(long, value_name = "N", default_value_t = 1)]
    pub(crate) seed: u64,

    /// How many runs happen at once [default: one per core; under the real clock, six]
    #[arg(long, value_name = "N")]
    pub(crate) jobs: Option<NonZeroUsize>,

    /// Stop when enough seeds have passed to exclude this failure rate with 95 % confidence, or at the
    /// first failure: `1/300`, `0.5%`
    #[arg(long, value_name = "RATE", conflicts_with = "max_failures")]
    pub(crate) below: Option<Rate>,

    /// Stop at the first failure
    #[arg(long, conflicts_with = "max_failures")]
    pub(crate) until_fail: bool,

    /// Stop after this many failures
    #[arg(long, value_name = "N")]
    pub(crate) max_failures: Option<NonZeroU64>,

    /// Stop after this time: `90s`, `10m`, `2h`
    #[arg(long, value_name = "TIME", value_parser = duration)]
    pub(crate) duration: Option<Duration>,

    /// Run one share of the runs: `3/8` is the third of eight. All eight together have the same
    /// runs as without this flag [default: read from the variables of job arrays and CI]
    #[arg(long, value_name = "I/N", conflicts_with = "shards")]
    pub(crate) shard: Option<Shard>,

    /// The number of shares, if a variable only gives the index
    #[arg(long, value_name = "N")]
    pub(crate) shards: Option<NonZeroU64>,

    /// The folder for results and failures [default: the next free results/stress-N]
    #[arg(long, value_name = "DIR")]
    pub(crate) out: Option<PathBuf>,

    /// Continue with the results in the folder, and only run what is missing
    #[arg(long, requires = "out")]
    pub(crate) resume: bool,

    /// How to build the battery [default: `stress` if it saves more time than its build takes,
    /// otherwise `dev`]
    #[arg(long, value_enum, value_name = "PROFILE", conflicts_with = "battery")]
    pub(crate) profile: Option<CargoProfile>,

    /// How many failing runs of one kind are explained, with their trail and output
    #[arg(long, value_name = "N", default_value_t = 1)]
    pub(crate) keep: u64,

    /// List each coverage point that the randomized tests have reached, the rarest first, with its cost
    #[arg(long)]
    pub(crate) situations: bool,

    #[command(flatten)]
    isolation: IsolationArgs,

    #[command(flatten)]
    pub(crate) battery: BatteryArgs,
}

impl StressArgs {
    pub(crate) fn code(&self) -> Code<'_> {
        Code::new(&self.words, &self.battery, &self.isolation)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum Profile {
    /// The build of `cargo test`, which starts at once
    Dev,
    /// An optimised build, which takes minutes and then runs faster
    Release,
}

fn duration(text: &str) -> Result<Duration, String> {
    let number_bytes = text.bytes().take_while(u8::is_ascii_digit).count();
    let (number, unit) = text.split_at(number_bytes);
    let seconds = match unit {
        "" | "s" => 1,
        "m" | "min" => 60,
        "h" => 3600,
        _ => 0,
    };
    match number.parse::<u64>().ok().and_then(|number| number.checked_mul(seconds)) {
        Some(seconds) if seconds > 0 => Ok(Duration::from_secs(seconds)),
        _ => Err("a time is a number with `s`, `m` or `h`, for example `10m`".to_owned()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_have_units() {
        let seconds = |text| duration(text).map(|time| time.as_secs());
        assert_eq!(seconds("90"), Ok(90));
        assert_eq!(seconds("90s"), Ok(90));
        assert_eq!(seconds("10m"), Ok(600));
        assert_eq!(seconds("2h"), Ok(7200));
        for refused in ["", "h", "0s", "1d", "1.5h", "-1", "18446744073709551615h"] {
            assert!(duration(refused).is_err(), "`{refused}` is no time");
        }
    }
}
