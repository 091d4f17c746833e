//! One run of a test: the series of trials that its seed determines.
//!
//! Most runs are one trial. A trial that misses its precondition is replaced by one with another
//! seed, and a run of a randomized test is many short trials. The first trial uses the run's seed,
//! so a run with the seed of a failed trial fails at once. A minor failure does not end the run.

use lab_cluster::Trial;
use lab_record::coverage::Coverage;
use lab_report::Note;
use lab_rules::Breach;
use labrt_host::Clock;
use rand::rngs::ChaCha8Rng;
use rand::{RngExt, SeedableRng};

use crate::test_run::{RunResult, TestRun};
use crate::trial::Runner;
use lab_report::Verdict;

/// Drawn seeds are small, because people copy them.
pub(crate) const SEED_LIMIT: u64 = 1_000_000_000;

impl Runner<'_> {
    /// Runs the test in this process.
    pub fn run(&self) -> TestRun {
        self.with_lag_as_limit(self.run_trials())
    }

    fn run_trials(&self) -> TestRun {
        let mut later = ChaCha8Rng::seed_from_u64(self.config.seed);
        let mut seeds = std::iter::successors(Some(self.config.seed), |_| {
            Some(later.random_range(0..SEED_LIMIT))
        });
        let is_virtual = self.config.clock == Clock::Virtual;
        let trials = if is_virtual { self.test.trial_count() } else { 1 };
        let is_measured = is_virtual && self.test.is_random() && self.settings.measures_coverage;
        let mut coverage = is_measured.then(Coverage::default);
        let mut others = Vec::new();
        let mut minor = Vec::new();
        for _ in 0..trials {
            let run =
                self.with_harm_behind_locks(self.run_until_reached(&mut seeds, &mut coverage));
            if run.is_minor() {
                minor.push(run);
            } else if is_final(&run) {
                let mut failed = self.explained(run);
                if let RunResult::Panicked { is_first, .. } = &mut failed.result {
                    *is_first &= minor.is_empty();
                }
                return TestRun { coverage, ..failed };
            } else {
                others.push(run);
            }
        }
        // Report failures against scripted peers first. Otherwise a violation from before the
        // script begins would hide what the script finds.
        minor.sort_by_key(|run| !run.is_scripted_failure());
        if let Some((first, later)) = minor.split_first() {
            return TestRun { coverage, ..self.join_minor_failures(first.clone(), later) };
        }
        let all = others.into_iter().reduce(join).expect("there is at least one trial");
        TestRun { coverage, ..all }
    }

    /// Tries seeds until a trial reaches the test's precondition, and returns that trial, or the
    /// first trial if none does. A minor violation in a skipped trial still counts, unless the
    /// returned trial fails too.
    fn run_until_reached(
        &self,
        seeds: &mut impl Iterator<Item = u64>,
        coverage: &mut Option<Coverage>,
    ) -> TestRun {
        let tries = if self.config.clock == Clock::Virtual { 20 } else { 2 };
        let mut missed = None;
        let mut minor = None;
        for seed in seeds.take(tries) {
            let mut run = self.run_trial(Trial::new(seed), coverage.as_mut());
            if run.findings.has_missed && run.is_minor() && run.findings.deferred.is_some() {
                minor.get_or_insert(run);
                continue;
            }
            if run.breach() != Some(Breach::NOT_REACHED) {
                if missed.is_some() {
                    run.notes.push(Note::OtherSeed);
                }
                return if is_final(&run) { run } else { minor.unwrap_or(run) };
            }
            missed.get_or_insert(run);
        }
        minor.or(missed).expect("there is at least one try")
    }
}

/// Whether no further trial can change the result of the run.
fn is_final(run: &TestRun) -> bool {
    run.verdict().is_failure() || run.verdict() == Verdict::FrameworkError
}

/// Merges the results of two trials. An inconclusive trial, whose history was too hard to check,
/// does not decide the verdict.
fn join(earlier: TestRun, later: TestRun) -> TestRun {
    if earlier.verdict() != Verdict::Pass {
        return later;
    }
    let mut all = earlier;
    all.event_hash = all.event_hash.rotate_left(1) ^ later.event_hash;
    all.steps += later.steps;
    all.findings.dimensions.used.extend(later.findings.dimensions.used);
    later.notes.into_iter().for_each(|note| all.add_new_note(note));
    all
}
