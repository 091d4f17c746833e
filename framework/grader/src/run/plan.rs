//! The plan for each submission: which runs it gets, and how many run at once.

use std::collections::BTreeMap;
use std::num::NonZeroU32;
use std::ops::Range;
use std::time::Duration;

use clap::ValueEnum;
use lab_record::ClockKind;
use serde::{Deserialize, Serialize};

use super::seeds::{SeedSource, Seeds};
use crate::lab::points::{Grading, PerClock};
use crate::lab::student_crates;
use crate::students::intake::Sources;
use crate::support::digest::digest;
use crate::support::tokens::tokens;

/// For each test of a plan, the text from which one submission's secret seeds are derived.
pub(crate) type SeedKeys = BTreeMap<String, String>;

/// One test with one seed under one clock.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct Run {
    pub(crate) test: String,
    pub(crate) clock: ClockKind,
    pub(crate) seed: u64,
}

impl Run {
    /// The command that repeats this run. If an event hash is given, the command also reports
    /// whether the events are the same.
    pub(crate) fn replay(&self, event_hash: Option<u64>) -> String {
        let clock = match self.clock {
            ClockKind::Virtual => "",
            ClockKind::Real => " --clock real",
        };
        let expect = event_hash.map(|hash| format!(" --expect {}", hash_text(hash)));
        let expect = expect.unwrap_or_default();
        format!("./grade.sh replay {} --seed {}{clock}{expect}", self.test, self.seed)
    }
}

/// An event hash as reports write it.
pub(crate) fn hash_text(hash: u64) -> String {
    format!("{hash:016x}")
}

/// The clocks for a grading.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum ClockChoice {
    /// Deterministic simulation only
    Virtual,
    /// Wall-clock time only
    Real,
    /// Both, with the weights in tests/grading.toml
    Both,
}

#[derive(Debug)]
pub(crate) struct Plan {
    pub(crate) grading: Grading,
    pub(crate) tests: Vec<String>,
    pub(crate) clocks: ClockChoice,
    /// The number of runs for each test, instead of the number in the points file. It counts for
    /// the real clock only if that is the only one.
    pub(crate) runs: Option<NonZeroU32>,
    pub(crate) seeds: Seeds,
    /// How many runs happen at once.
    pub(crate) parallel_runs: PerClock<usize>,
    /// The plan only passes `shows_seeds` and `framework_hash` on to the reports.
    pub(crate) shows_seeds: bool,
    pub(crate) framework_hash: String,
}

/// How many runs happen at once if no flag says otherwise: one for each core; under the real clock,
/// where runs sleep most of the time, six for each core.
pub(crate) fn default_parallel_runs() -> PerClock<usize> {
    let cores = std::thread::available_parallelism().map_or(1, usize::from);
    PerClock { virtual_clock: cores, real_clock: 6 * cores }
}

impl Plan {
    /// The keys for the secret seeds of each test for the submission `name`.
    pub(crate) fn seed_keys(&self, name: &str, sources: Option<&Sources>) -> SeedKeys {
        let (Seeds::Secret(_, SeedSource::Code), Some(sources)) = (&self.seeds, sources) else {
            return self.tests.iter().map(|test| (test.clone(), name.to_owned())).collect();
        };
        let crates: Vec<_> =
            student_crates::names().map(|it| (it, code_hash(sources, it))).collect();
        let key = |test: &String| {
            let tested = crates.iter().filter(|(krate, _)| self.grading.can_run(test, krate));
            (test.clone(), tested.map(|(_, hash)| hash.as_str()).collect())
        };
        self.tests.iter().map(key).collect()
    }

    /// The first runs of a submission, under the virtual clock in the order of the points file.
    /// Under the real clock, the longest tests come first.
    pub(crate) fn runs_of(&self, keys: &SeedKeys) -> Vec<Run> {
        let mut by_length: Vec<&String> = self.tests.iter().collect();
        let time = |test: &&String| self.grading.test(test).map(|test| test.real_time);
        by_length.sort_by_key(|test| std::cmp::Reverse(time(test)));
        let tests = self.tests.iter().map(|test| (ClockKind::Virtual, test));
        let tests = tests.chain(by_length.into_iter().map(|test| (ClockKind::Real, test)));
        tests
            .flat_map(|(clock, test)| self.runs(keys, test, clock, 0..self.count(test, clock)))
            .collect()
    }

    /// The further runs of a test with mixed results. With only the first ones, its pass rate
    /// would be a matter of luck. There are none if a flag sets the number of runs.
    pub(crate) fn further_runs(&self, keys: &SeedKeys, test: &str) -> Vec<Run> {
        if self.runs.is_some() {
            return Vec::new();
        }
        let end = self.grading.runs_of(test).mixed.get().into();
        self.runs(keys, test, ClockKind::Virtual, self.count(test, ClockKind::Virtual)..end)
    }

    fn runs(&self, keys: &SeedKeys, test: &str, clock: ClockKind, numbers: Range<u64>) -> Vec<Run> {
        let run = |number| Run {
            test: test.to_owned(),
            clock,
            seed: self.seeds.seed(&keys[test], test, clock, number),
        };
        numbers.map(run).collect()
    }

    /// The time that `run` adds to a grading, if it is under the real clock. Several run at once.
    pub(crate) fn real_time(&self, run: &Run) -> Duration {
        match self.grading.test(&run.test) {
            Some(test) if run.clock == ClockKind::Real => {
                test.real_time / self.parallel_runs.real_clock as u32
            }
            _ => Duration::ZERO,
        }
    }

    fn count(&self, test: &str, clock: ClockKind) -> u64 {
        let configured = self.grading.runs_of(test);
        let count = match (clock, self.clocks) {
            (ClockKind::Virtual, ClockChoice::Real) | (ClockKind::Real, ClockChoice::Virtual) => {
                return 0;
            }
            (ClockKind::Real, ClockChoice::Both) if !self.grading.needs_real_clock(test) => {
                return 0;
            }
            (ClockKind::Real, ClockChoice::Both) => configured.under(clock),
            _ => self.runs.unwrap_or(configured.under(clock)),
        };
        count.get().into()
    }
}

/// A hash of the code in one crate. Comments, layout and line endings do not change it.
fn code_hash(sources: &Sources, krate: &str) -> String {
    let code = |text: &String| {
        let text = text.trim_start_matches('\u{feff}').replace("\r\n", "\n");
        tokens(&text).map(|(_, word)| word).collect::<Vec<_>>().join(" ")
    };
    let own = sources.only(|other| other == krate);
    let files: Vec<_> = own.files.iter().map(|(name, text)| (name, code(text))).collect();
    digest(files.iter().map(|(name, code)| (name.as_str(), code.as_bytes())))
}
