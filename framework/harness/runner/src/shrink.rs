//! Shrinks the failure of a randomized test: removes steps as long as the trial still fails in the
//! same way. This is delta debugging (Zeller and Hildebrandt, 2002), without its reduction to
//! subsets. Shrinking also lowers each parameter's *level*: the position of its value in its list,
//! where 0 is ordinary.

use lab_cluster::{Choice, Omission, Trial};
use labrt_host::Clock;

use crate::test_run::TestRun;
use crate::trial::Runner;
use lab_report::Verdict;

/// The limits of the search. They count trials and scheduler steps, not seconds, so that a seed
/// always leads to the same result. The reference solution takes several million steps per second.
const TRIALS_MAX: u32 = 200;
const STEPS_MAX: u64 = 4_000_000;

impl Runner<'_> {
    pub(crate) fn shrink(&self, failed: TestRun) -> TestRun {
        if failed.verdict() != Verdict::Fail
            || self.config.clock != Clock::Virtual
            || self.settings.is_control
        {
            return failed;
        }
        let mut search = Search { runner: self, best: failed, trial_count: 0, step_count: 0 };
        // Lower the parameters first, because ordinary values make all later trials cheaper.
        search.lower_dimensions();
        // Removing a whole step shifts all later steps in time, which can hide the failure. So a
        // second pass removes only the fault, and keeps the wait.
        for omission in [Omission::Whole, Omission::Fault] {
            let mut chunk = taken(&search.best).len().div_ceil(2);
            while chunk > 0 {
                search.omit_chunks(chunk, omission);
                chunk /= 2;
            }
        }
        search.name_needed_dimensions()
    }
}

/// The numbers of the drawn steps that `run` has taken.
fn taken(run: &TestRun) -> Vec<usize> {
    run.findings.steps.taken_numbers()
}

struct Search<'a> {
    runner: &'a Runner<'a>,
    best: TestRun,
    trial_count: u32,
    step_count: u64,
}

impl Search<'_> {
    fn is_over(&self) -> bool {
        self.trial_count >= TRIALS_MAX || self.step_count >= STEPS_MAX
    }

    fn run(&mut self, trial: Trial) -> TestRun {
        let run = self.runner.run_extra_trial(trial);
        self.trial_count += 1;
        self.step_count += run.steps;
        run
    }

    /// The parameters of the best trial that are not ordinary, each with its level.
    fn unusual(&self) -> Vec<(&'static str, usize)> {
        self.best.levels().into_iter().filter(|(_, level)| *level > 0).collect()
    }

    fn run_with_level(&mut self, name: &'static str, level: usize) -> TestRun {
        let mut trial = self.best.trial.clone();
        trial.choices.insert(name, Choice { level, ..Choice::default() });
        self.run(trial)
    }

    /// Gives each parameter the lowest level with which the trial still fails in the same way.
    fn lower_dimensions(&mut self) {
        for (name, drawn) in self.unusual() {
            for level in 0..drawn {
                if self.is_over() {
                    return;
                }
                let run = self.run_with_level(name, level);
                if run.fails_like(&self.best) {
                    self.best = run;
                    break;
                }
            }
        }
    }

    /// Ends the search, and marks each parameter that the failure needs: the trial passes with its
    /// ordinary value. This is the most useful part of the search, so it runs even beyond the
    /// limits.
    fn name_needed_dimensions(mut self) -> TestRun {
        let mut needed = Vec::new();
        let mut untried = self.unusual();
        while let Some((name, level)) = untried.pop() {
            let run = self.run_with_level(name, 0);
            if run.fails_like(&self.best) {
                // The earlier results were for a different trial, so start again.
                self.best = run;
                needed = Vec::new();
                untried = self.unusual();
            } else if run.verdict() == Verdict::Pass {
                needed.push((name, Choice { level, is_needed: true, ..Choice::default() }));
            }
        }
        if needed.is_empty() {
            return self.best;
        }
        let mut steps_left = STEPS_MAX;
        for (name, choice) in &mut needed {
            choice.threshold =
                self.runner.threshold(&self.best, name, choice.level, &mut steps_left);
        }
        let mut trial = self.best.trial.clone();
        trial.choices.extend(needed);
        let named = self.run(trial);
        if named.fails_like(&self.best) { named } else { self.best }
    }

    /// Tries to remove each `chunk` of steps. It starts with the last chunk, because all earlier
    /// steps then happen exactly as before.
    fn omit_chunks(&mut self, chunk: usize, omission: Omission) {
        for numbers in taken(&self.best).rchunks(chunk) {
            if self.is_over() {
                return;
            }
            let mut trial: Trial = self.best.trial.clone();
            trial.omissions.extend(numbers.iter().map(|number| (*number, omission)));
            let run = self.run(trial);
            if run.fails_like(&self.best) && taken(&run).len() < taken(&self.best).len() {
                self.best = run;
            }
        }
    }
}
