//! How many runs a test gets.

use std::num::NonZeroU32;

use lab_record::ClockKind;
use serde::{Deserialize, Deserializer, de};

/// The most runs of one test in a grading, which keeps all of them in memory.
const RUNS_MAX: u32 = 10_000;

#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct RunCounts {
    #[serde(rename = "virtual", deserialize_with = "count")]
    virtual_clock: NonZeroU32,
    #[serde(rename = "real", deserialize_with = "count")]
    real_clock: NonZeroU32,
    /// All runs under the virtual clock of a test that passes some of its first runs and fails
    /// others.
    #[serde(default = "one", deserialize_with = "count")]
    pub(crate) mixed: NonZeroU32,
}

impl RunCounts {
    pub(crate) fn under(self, clock: ClockKind) -> NonZeroU32 {
        match clock {
            ClockKind::Virtual => self.virtual_clock,
            ClockKind::Real => self.real_clock,
        }
    }
}

/// Checks the number of runs that a flag or a points file asks for.
pub(crate) fn run_count(count: u64) -> Result<NonZeroU32, String> {
    let fitting = u32::try_from(count).ok().filter(|count| *count <= RUNS_MAX);
    fitting.and_then(NonZeroU32::new).ok_or_else(|| {
        format!("a test has 1 to {RUNS_MAX} runs in a grading; `./grade.sh stress` can do more")
    })
}

fn count<'de, D: Deserializer<'de>>(from: D) -> Result<NonZeroU32, D::Error> {
    run_count(u64::deserialize(from)?).map_err(de::Error::custom)
}

fn one() -> NonZeroU32 {
    NonZeroU32::MIN
}
