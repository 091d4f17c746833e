//! Runs the tests for one mutant with many seeds.

use std::collections::BTreeSet;
use std::num::NonZeroU32;
use std::path::Path;

use super::candidate::Candidate;
use super::report::scored;
use crate::commands::cli::{MutantsArgs, Until};
use crate::lab::points::{Grading, part_of};
use crate::run::plan::Run;
use crate::run::report::RunReport;
use crate::run::runner::{Purpose, Runner};
use crate::run::verdict::Verdict;

/// The search for a run that catches one mutant. The runs are grouped in rounds. With `--gradings`,
/// a round is one simulated grading, and otherwise a single seed.
pub(super) struct Hunt<'a> {
    candidate: &'a Candidate<'a>,
    options: &'a MutantsArgs,
    grading: &'a Grading,
    round_count: u64,
    seeds_per_round: u64,
    /// The rounds that are over because the mutant was caught.
    ended: BTreeSet<u64>,
    pub(super) results: Vec<RunReport>,
}

impl<'a> Hunt<'a> {
    pub(super) fn new(
        candidate: &'a Candidate<'a>,
        options: &'a MutantsArgs,
        grading: &'a Grading,
    ) -> Self {
        let seeds = u64::from(options.seeds.get());
        let (round_count, seeds_per_round) = match (candidate.harmless, options.gradings) {
            (Some(_), _) => (1, 1),
            (None, Some(gradings)) => (u64::from(gradings.get()), seeds),
            (None, None) => (seeds, 1),
        };
        let ended = BTreeSet::new();
        let results = Vec::new();
        Hunt { candidate, options, grading, round_count, seeds_per_round, ended, results }
    }

    /// Selects from `all` the tests that match the flags and run changed code, and splits them into
    /// two batches. The first has the `likely` tests, but only if a catch makes the others
    /// unnecessary.
    pub(super) fn split<'t>(&self, all: &'t [String], likely: &[String]) -> [Vec<&'t str>; 2] {
        let names = &self.options.tests;
        let is_selected =
            |test: &str| names.is_empty() || names.iter().any(|part| test.contains(part.as_str()));
        let mut tests: Vec<&str> = all.iter().map(String::as_str).collect();
        tests.retain(|test| is_selected(test) && self.candidate.concerns(test));
        let rank = |test: &str| likely.iter().position(|it| it == test);
        tests.sort_by_key(|test| rank(test).unwrap_or(usize::MAX));
        let ends_early = self.options.until == Until::Caught;
        let (first, others) = tests.iter().partition(|test| ends_early && rank(test).is_some());
        [first, others]
    }

    pub(super) fn is_over(&self) -> bool {
        self.ended.len() as u64 == self.round_count
    }

    /// Runs `tests` in each round that has not ended. The test with the most catches so far runs first.
    pub(super) fn run(&mut self, tests: &[&str], battery: &Path, runner: &Runner) {
        let mut tests: Vec<(&str, u32)> = tests.iter().map(|test| (*test, 0)).collect();
        for number in 0..self.round_count * self.seeds_per_round {
            if self.run_seed(number, &mut tests, battery, runner).is_none() {
                return;
            }
            tests.sort_by_key(|(_, catches)| std::cmp::Reverse(*catches));
        }
    }

    /// Runs the tests with the seed of this number, and counts their catches. `None` after Ctrl-C.
    fn run_seed(
        &mut self,
        number: u64,
        tests: &mut [(&str, u32)],
        battery: &Path,
        runner: &Runner,
    ) -> Option<()> {
        let MutantsArgs { until, clock, first_seed, only_harm, .. } = *self.options;
        let purpose = if only_harm { Purpose::Harm } else { Purpose::Verdict };
        let round = number / self.seeds_per_round;
        let seed = first_seed.wrapping_add(number);
        // Whether a classic test has caught the mutant with this seed, and whether a targeted one
        // has.
        let mut by_classic = false;
        let mut by_targeted = false;
        for (test, catches) in tests {
            let by_column =
                if part_of(test).ends_with('X') { &mut by_targeted } else { &mut by_classic };
            let has_run_enough = self.seed_count(test) <= number % self.seeds_per_round;
            if self.ended.contains(&round)
                || has_run_enough
                || *by_column && until == Until::Columns
            {
                continue;
            }
            let run = Run { test: (*test).to_owned(), clock, seed };
            let report = runner.make(battery, &run, purpose)?.report;
            let is_caught = self.candidate.is_caught_by(&report);
            *catches += u32::from(is_caught);
            *by_column |= is_caught;
            self.results.push(report);
            let has_lost = |least: NonZeroU32| f64::from(least.get()) <= self.loss(round);
            if is_caught && until == Until::Caught && self.options.min_loss.is_none_or(has_lost) {
                self.ended.insert(round);
            }
        }
        Some(())
    }

    /// The smallest number of points that any round has lost so far.
    pub(super) fn smallest_loss(&self) -> Option<f64> {
        (0..self.round_count).map(|round| self.loss(round)).reduce(f64::min)
    }

    /// The points that a round loses if all its other runs pass.
    fn loss(&self, round: u64) -> f64 {
        let first = self.options.first_seed.wrapping_add(round * self.seeds_per_round);
        let failed = || self.results.iter().filter(|run| run.verdict.is_failure());
        let mut runs = Vec::new();
        for test in failed().map(|run| &run.test).collect::<BTreeSet<_>>() {
            for seed in (0..self.seed_count(test)).map(|number| first.wrapping_add(number)) {
                let run = Run { test: test.clone(), clock: self.options.clock, seed };
                let failure = failed().find(|it| it.run() == run).cloned();
                runs.push(failure.unwrap_or_else(|| RunReport::from_verdict(&run, Verdict::Pass)));
            }
        }
        let score = scored(self.candidate.name, &runs, self.grading).score;
        score.points_max - score.points
    }

    /// The number of seeds for `test` in one round. It is scaled by the runs that the points file
    /// gives the test's part, relative to the default.
    fn seed_count(&self, test: &str) -> u64 {
        let [own, usual] = [self.grading.runs_of(test), self.grading.file.runs]
            .map(|runs| u64::from(runs.under(self.options.clock).get()));
        (self.seeds_per_round * own).div_ceil(usual)
    }
}
