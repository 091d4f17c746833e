//! The CPU profile of a run: the functions of the solution in which it has spent its time.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::time::Duration;

use lab_harness::Approach;
use lab_tests::Test;

use crate::build::Statement;
use crate::wasm::sampler::Samples;

/// A trial that takes this long gets its profile without `--profile`.
const SLOW: Duration = Duration::from_secs(3);
const FUNCTIONS_MAX: usize = 3;

pub(crate) struct Profile {
    pub(super) test: &'static Test,
    pub(super) time: Duration,
    pub(super) samples: Samples,
}

impl Profile {
    /// The run's time divided by its trials. The total would mislead, because the many trials of a
    /// randomized test are long for every solution.
    pub(crate) fn time_per_trial(&self) -> Duration {
        match self.test.approach {
            Approach::Random { trials } => self.time / trials.max(1),
            _ => self.time,
        }
    }

    pub(crate) fn is_slow(&self) -> bool {
        self.time_per_trial() >= SLOW
    }

    /// Formats the profile for the report. A function's share includes its calls of libraries.
    pub(crate) fn in_lines(&self, statements: &[Statement]) -> Vec<String> {
        let mut by_function = BTreeMap::<_, Vec<(u32, u32)>>::new();
        let mut in_simulator = 0;
        for (word, &count) in &self.samples {
            match word.checked_sub(1).and_then(|number| statements.get(number as usize)) {
                Some(Statement { file, function, first, .. }) => {
                    by_function.entry((file, function)).or_default().push((count, *first))
                }
                None => in_simulator += count,
            }
        }
        let sum = |lines: &[(u32, u32)]| lines.iter().map(|(count, _)| count).sum::<u32>();
        let mut functions = Vec::from_iter(by_function);
        functions.sort_by_key(|(_, lines)| Reverse(sum(lines)));

        let total = self.samples.values().sum::<u32>().max(1);
        let share = |count: u32| format!("{:3.0} %", 100.0 * f64::from(count) / f64::from(total));
        let mut text = vec![format!("{} took {:.1} s", self.test.name, self.time.as_secs_f64())];
        for ((file, function), lines) in functions.iter().take(FUNCTIONS_MAX) {
            let (_, hottest) = lines.iter().max().copied().unwrap_or_default();
            let name = if function.is_empty() { "func" } else { function };
            text.push(format!("{} in `{name}`, above all at {file}:{hottest}", share(sum(lines))));
        }
        text.push(format!(
            "{} in the simulator, for locks, sleeps, messages and checks",
            share(in_simulator)
        ));
        text
    }
}

#[cfg(test)]
mod tests {
    use lab_tests::TESTS;

    use super::*;

    fn profile(name: &str, seconds: u64) -> Profile {
        let test = TESTS.iter().find(|test| test.name == name).expect("a test");
        let samples = [(0, 1), (1, 4), (2, 2), (3, 3)].into();
        Profile { test, time: Duration::from_secs(seconds), samples }
    }

    #[test]
    fn many_short_trials_are_not_slow() {
        assert!(profile("2B::rejoin", 9).is_slow());
        assert!(!profile("2B::rejoin", 1).is_slow());
        assert!(!profile("2R::wide_world", 9).is_slow());
    }

    #[test]
    fn the_statements_of_a_function_add_up() {
        let statements = [("send", 5), ("save", 8), ("save", 9)].map(|(function, line)| {
            Statement { file: "a.go".into(), function: function.into(), first: line, last: line }
        });
        let lines = profile("2B::rejoin", 9).in_lines(&statements);
        assert_eq!(
            lines[1..3],
            [" 50 % in `save`, above all at a.go:9", " 40 % in `send`, above all at a.go:5"]
        );
    }
}
