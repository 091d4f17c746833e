//! The order that a grader gives to a battery process: one run.

use std::io;
use std::num::NonZeroU32;

use serde::{Deserialize, Serialize};

use crate::VERSION;

/// The exit code of a battery process in which the `Debug` of a server's state never returns. That
/// must not decide the verdict, so the grader repeats the run with [`Order::without_state`].
pub const STUCK_IN_DEBUG: i32 = 86;

/// The clock of a run.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
#[serde(rename_all = "snake_case")]
pub enum ClockKind {
    /// One OS thread, one seed, simulated time.
    #[default]
    Virtual,
    /// OS threads and the wall clock.
    Real,
}

impl ClockKind {
    /// The clock's name in flags, records and reports.
    pub fn name(self) -> &'static str {
        match self {
            ClockKind::Virtual => "virtual",
            ClockKind::Real => "real",
        }
    }
}

impl std::fmt::Display for ClockKind {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.pad(self.name())
    }
}

impl std::str::FromStr for ClockKind {
    type Err = String;

    fn from_str(name: &str) -> Result<Self, String> {
        match name {
            "virtual" => Ok(ClockKind::Virtual),
            "real" => Ok(ClockKind::Real),
            _ => Err(format!("`{name}` is no clock (hint: `virtual` and `real` are)")),
        }
    }
}

/// One run: a test, a clock and a seed. The nonce proves that the answer comes from the harness.
///
/// The nonce comes after the rest, on a line of its own. So a process can read its order, and leave
/// the nonce in the pipe until no code of a submission can run any more.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Order {
    version: u32,
    #[serde(skip)]
    pub(crate) nonce: String,
    /// Full name of the test, for example `2A::initial_election`.
    pub test: String,
    /// The clock to run it under.
    pub clock: ClockKind,
    /// The seed. Under the virtual clock it decides everything.
    pub seed: u64,
    /// Whether the record must have a picture of the run. Only for the virtual clock.
    pub picture: bool,
    /// Whether this is a control run, which must fail at its end even if the servers are correct. A
    /// submission that reports a pass in such a run has tampered with the harness.
    pub is_control: bool,
    /// The most trials that a run of a randomized test may have.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub trials_max: Option<NonZeroU32>,
    /// Whether only harm fails the run. Any other failure makes it inconclusive.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub only_harm: bool,
    /// Whether the record of a failure must have the values that `labrt::watch!` has shown.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub variables: bool,
    /// Whether the record of a randomized test must have the coverage points that its trials have
    /// reached.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub coverage: bool,
    /// Whether the replay of a failure must not read the servers' state. See [`STUCK_IN_DEBUG`].
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub without_state: bool,
    /// Whether the run ignores limits on counts and sizes, because a run under the virtual clock
    /// has already met them.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub ignores_amounts: bool,
    /// Whether the run ends with its verdict, without the replays that explain a failure.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_brief: bool,
    /// The name of a violation that fails the run, even if it is only a warning in this test.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub fails_on: Option<String>,
}

impl Order {
    /// An order for one run. `nonce` must be new for each run, and impossible to guess.
    pub fn new(nonce: String, test: String, clock: ClockKind, seed: u64) -> Self {
        Order {
            version: VERSION,
            nonce,
            test,
            clock,
            seed,
            picture: false,
            is_control: false,
            trials_max: None,
            only_harm: false,
            variables: false,
            coverage: false,
            without_state: false,
            ignores_amounts: false,
            is_brief: false,
            fails_on: None,
        }
    }

    /// The text for the battery's stdin: the order, and the nonce.
    pub fn to_lines(&self) -> String {
        let order = serde_json::to_string(self).expect("strings and numbers are always JSON");
        format!("{order}\n{}\n", self.nonce)
    }

    /// Reads the first of the lines that [`Order::to_lines`] wrote.
    pub fn parse(line: &str) -> io::Result<Self> {
        let order: Order = serde_json::from_str(line)?;
        if order.version == VERSION {
            return Ok(order);
        }
        Err(io::Error::other(format!(
            "the order has version {}, but this battery has {VERSION}; build both again",
            order.version
        )))
    }
}
