//! Shows the runs that are under way, and the time that is left.

use std::time::{Duration, Instant};

use indicatif::{HumanDuration, ProgressBar};
use lab_tests::Test;
use parking_lot::Mutex;

use super::terminal::{bar, remark};
use crate::run::cost;

/// Without a terminal, the progress gets a line this often.
const LOG_INTERVAL: Duration = Duration::from_secs(20);

pub(crate) struct Progress {
    bar: ProgressBar,
    runs: Mutex<Runs>,
    logged: Mutex<Instant>,
}

#[derive(Default)]
struct Runs {
    running: Vec<&'static str>,
    done_cost: u64,
    total_cost: u64,
}

impl Runs {
    fn describe(&self, elapsed: Duration) -> String {
        let running = format!("running {}", self.running.join(", "));
        // Give no estimate before a tenth of the work is done, because it would be unreliable.
        if self.done_cost <= self.total_cost / 10 {
            return running;
        }
        let left =
            elapsed.mul_f64((self.total_cost - self.done_cost) as f64 / self.done_cost as f64);
        format!("about {} left; {running}", HumanDuration(left))
    }
}

impl Progress {
    pub(crate) fn new(tests: &[&Test], runs_each: u64) -> Self {
        let total_cost = runs_each * tests.iter().copied().map(cost).sum::<u64>();
        Self {
            bar: bar(tests.len() as u64 * runs_each, "{bar:12} {pos}/{len} {wide_msg}"),
            runs: Mutex::new(Runs { total_cost, ..Runs::default() }),
            logged: Mutex::new(Instant::now()),
        }
    }

    /// Calls `run`, and meanwhile lists `test` as running.
    pub(crate) fn during<T>(&self, test: &Test, run: impl FnOnce() -> T) -> T {
        self.runs.lock().running.push(test.name);
        let result = run();
        let mut runs = self.runs.lock();
        if let Some(position) = runs.running.iter().position(|name| *name == test.name) {
            runs.running.remove(position);
        }
        runs.done_cost += cost(test);
        self.bar.inc(1);
        result
    }

    pub(crate) fn refresh(&self) {
        let message = self.runs.lock().describe(self.bar.elapsed());
        let mut logged = self.logged.lock();
        if self.bar.is_hidden() && logged.elapsed() > LOG_INTERVAL {
            *logged = Instant::now();
            let total = self.bar.length().unwrap_or_default();
            remark(format!("done    {} of {total} runs; {message}", self.bar.position()));
        }
        self.bar.set_message(message);
    }

    pub(crate) fn interject(&self, line: String) {
        self.bar.suspend(|| remark(line));
    }
}

#[cfg(test)]
mod tests {
    use lab_tests::TESTS;

    use super::*;

    #[test]
    fn only_running_tests_are_named_and_an_estimate_needs_finished_ones() {
        let tests: Vec<_> = TESTS.iter().filter(|test| test.part == "2A").collect();
        let progress = Progress::new(&tests, 1);
        let during =
            |test| progress.during(test, || progress.runs.lock().describe(Duration::from_secs(10)));
        assert_eq!(during(tests[0]), "running 2A::initial_election");
        assert_eq!(during(tests[1]), "about 20 seconds left; running 2A::re_election");
    }
}
