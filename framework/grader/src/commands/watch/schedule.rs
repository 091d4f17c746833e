//! Decides what `watch` runs next, and counts the results of one build.

use lab_record::ClockKind;

use crate::lab::points::part_of;
use crate::results::{Counts, Entry, Tally};
use crate::run::plan::Run;
use crate::run::report::RunReport;
use crate::run::verdict::Verdict;

/// A batch has at most this many seeds for each worker, so that the parts take turns.
const SEEDS_PER_WORKER_MAX: u64 = 8;

/// The selected tests of one part, and their results.
pub(super) struct Part {
    pub(super) name: String,
    pub(super) tests: Vec<String>,
    /// The number of seeds in a grading. While another part fails, this one gets no more.
    graded_seeds: u64,
    /// The seeds from 1 up to this one have been handed out.
    last_seed: u64,
    /// The runs that failed before this build, and have not been handed out again.
    retries: Vec<Run>,
    /// The first failure of each test, in the order of the tests. A framework error is among them.
    pub(super) failures: Vec<RunReport>,
    tally: Tally,
}

impl Part {
    /// The number of seeds with which all its tests have passed, and of those that were inconclusive.
    pub(super) fn counts(&self) -> Counts {
        self.tally.together(&self.tests)
    }

    pub(super) fn has_begun(&self) -> bool {
        self.last_seed > 0
    }

    fn has_failed(&self, test: &str) -> bool {
        self.failures.iter().any(|run| run.test == test)
    }

    fn next_batch(&mut self, width: usize, last_seed_max: u64) -> Vec<Run> {
        if !self.retries.is_empty() {
            return std::mem::take(&mut self.retries);
        }
        // The batches grow, because workers are idle at the end of each.
        let count = self.last_seed.clamp(1, SEEDS_PER_WORKER_MAX * width as u64);
        let first = self.last_seed + 1;
        self.last_seed = last_seed_max.min(self.last_seed + count);
        let runs = |seed| {
            self.tests.iter().map(move |test| Run {
                test: test.clone(),
                clock: ClockKind::Virtual,
                seed,
            })
        };
        let is_open =
            |run: &Run| !self.has_failed(&run.test) && !self.tally.is_decided(&run.test, run.seed);
        (first..=self.last_seed).flat_map(runs).filter(is_open).collect()
    }
}

#[derive(Default)]
pub(super) struct Schedule {
    pub(super) parts: Vec<Part>,
    /// Whether the user has named the parts. Otherwise those after a failing one do not run.
    are_named: bool,
    /// The part that the student is probably working on, which runs first.
    current: usize,
}

impl Schedule {
    /// `failed` has the runs that failed last, in the order in which to repeat them.
    pub(super) fn new(
        tests: &[String],
        are_named: bool,
        failed: &[Run],
        graded_seeds: impl Fn(&str) -> u64,
    ) -> Self {
        let part = |tests: &[String]| Part {
            name: part_of(&tests[0]).to_owned(),
            tests: tests.to_vec(),
            graded_seeds: graded_seeds(&tests[0]),
            last_seed: 0,
            retries: failed.iter().filter(|run| tests.contains(&run.test)).cloned().collect(),
            failures: Vec::new(),
            tally: Tally::default(),
        };
        let parts: Vec<Part> =
            tests.chunk_by(|one, next| part_of(one) == part_of(next)).map(part).collect();
        let current = parts.iter().position(|part| !part.retries.is_empty()).unwrap_or(0);
        Self { parts, are_named, current }
    }

    /// The part whose cause the screen shows.
    pub(super) fn first_failing(&self) -> Option<&Part> {
        self.parts.iter().find(|part| !part.failures.is_empty())
    }

    /// The next runs, which are all of one part. `None` if only a save can change the screen.
    pub(super) fn next_batch(&mut self, width: usize) -> Option<Vec<Run>> {
        let failing = self.parts.iter().position(|part| !part.failures.is_empty());
        let seeds_of = |(number, part): (usize, &Part)| match failing {
            None => u64::MAX,
            Some(first) if number > first && !self.are_named => 0,
            Some(_) if part.failures.is_empty() => part.graded_seeds,
            Some(_) => 1,
        };
        let wanted: Vec<u64> = self.parts.iter().enumerate().map(seeds_of).collect();
        let open =
            self.parts.iter_mut().enumerate().filter(|(at, part)| part.last_seed < wanted[*at]);
        let (number, part) = open.min_by_key(|(at, part)| (part.last_seed, *at != self.current))?;
        Some(part.next_batch(width, wanted[number]))
    }

    /// Whether a run of the present batch is still useful. After a failure, only the other tests of its
    /// seed are, because they help to find the simplest example.
    pub(super) fn needs(&self, run: &Run) -> bool {
        let Some(part) = self.parts.iter().find(|part| part.tests.contains(&run.test)) else {
            return false;
        };
        part.last_seed <= 1 || part.failures.iter().all(|failure| run.seed <= failure.seed)
    }

    /// Counts a run. Returns whether it is the first failure of its test.
    pub(super) fn add(&mut self, run: &RunReport) -> bool {
        let Some(part) = self.parts.iter_mut().find(|part| part.tests.contains(&run.test)) else {
            return false;
        };
        if matches!(run.verdict, Verdict::Pass | Verdict::Inconclusive) {
            if run.clock == ClockKind::Virtual {
                part.tally.add(&Entry::from_run(run.clone(), None));
            }
            return false;
        }
        if part.has_failed(&run.test) {
            return false;
        }
        part.failures.push(run.clone());
        part.failures.sort_by_key(|run| part.tests.iter().position(|test| *test == run.test));
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TESTS: [&str; 4] = ["2A::a", "2B::a", "2B::b", "2C::a"];

    fn run(test: &str, seed: u64) -> Run {
        Run { test: test.to_owned(), clock: ClockKind::Virtual, seed }
    }

    /// The first runs of a schedule, as `TEST@SEED`. A grading has three seeds.
    fn runs(are_named: bool, failed: &[Run], fails: impl Fn(&Run) -> bool) -> Vec<String> {
        let mut schedule = Schedule::new(&TESTS.map(str::to_owned), are_named, failed, |_| 3);
        let mut done = Vec::new();
        while done.len() < 40
            && let Some(batch) = schedule.next_batch(1)
        {
            for run in batch {
                if schedule.needs(&run) {
                    let verdict = if fails(&run) { Verdict::Fail } else { Verdict::Pass };
                    schedule.add(&RunReport::from_verdict(&run, verdict));
                    done.push(format!("{}@{}", run.test, run.seed));
                }
            }
        }
        done
    }

    #[test]
    fn the_last_failure_runs_first_and_then_the_rest_of_its_part() {
        let done = runs(false, &[run("2B::b", 77)], |run| run.test == "2B::b");
        assert_eq!(done, ["2B::b@77", "2B::a@1", "2A::a@1", "2A::a@2", "2A::a@3"]);
    }

    #[test]
    fn a_part_after_a_failing_one_runs_only_if_it_is_named() {
        let has_last = |are_named| {
            runs(are_named, &[], |run| run.test == "2B::a").contains(&"2C::a@1".to_owned())
        };
        assert_eq!((has_last(true), has_last(false)), (true, false));
    }

    #[test]
    fn seeds_do_not_end_while_all_pass_and_no_run_is_done_twice() {
        let mut done = runs(false, &[run("2B::b", 2)], |_| false);
        assert!(done.len() >= 40 && done.contains(&"2C::a@8".to_owned()), "{done:?}");
        let count = done.len();
        done.sort();
        done.dedup();
        assert_eq!(done.len(), count);
    }

    #[test]
    fn a_late_failure_ends_the_search_after_its_seed() {
        let done = runs(true, &[], |it| *it == run("2B::a", 6));
        assert_eq!(done.last().map(String::as_str), Some("2B::b@6"));
    }
}
