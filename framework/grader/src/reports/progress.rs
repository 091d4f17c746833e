//! Messages on stderr during the runs: a progress bar on a terminal, otherwise a line from time to
//! time.

use std::collections::BTreeSet;
use std::io::IsTerminal;
use std::time::{Duration, Instant};

use indicatif::{ProgressBar, ProgressStyle};
use lab_record::ClockKind;
use parking_lot::Mutex;

use super::rates::percent;
use super::{counted, thousands};
use crate::run::report::RunReport;
use crate::run::verdict::Verdict;
use crate::support::print::remark;

/// Without a terminal, the first progress line comes after this time. The gaps then double, up to
/// `LINES_APART_MAX`.
const FIRST_LINE: Duration = Duration::from_secs(5);
const LINES_APART_MAX: Duration = Duration::from_secs(60);

pub(crate) struct Progress {
    began: Instant,
    finished: u64,
    not_passed: u64,
    /// How many runs there will be, if that is known.
    planned: Option<u64>,
    left: Option<Duration>,
    /// The upper bound of the failure rate so far, in a stress run.
    pub(crate) bound: Option<f64>,
    /// The tests whose first failure has been shown.
    failed_tests: BTreeSet<String>,
    bar: Option<ProgressBar>,
    next_line: Instant,
    /// The name of the moment at which the planned runs are done.
    pub(crate) goal: &'static str,
}

impl Progress {
    pub(crate) fn start(planned: Option<u64>) -> Self {
        let began = Instant::now();
        Progress {
            began,
            finished: 0,
            not_passed: 0,
            planned,
            left: None,
            bound: None,
            failed_tests: BTreeSet::new(),
            bar: std::io::stderr().is_terminal().then(|| bar(planned)),
            next_line: began + FIRST_LINE,
            goal: "the end",
        }
    }

    /// Counts a run that is over. `submission` is empty if there is only one. Each repeated run
    /// gets a line. If there is only one submission, the first failure of each test gets one too.
    pub(crate) fn add(&mut self, submission: &str, run: &RunReport) {
        let test = &run.test;
        let clock = run.clock;
        let seed = run.seed;
        let verdict = run.verdict.name();
        if run.attempts > 1 {
            let gap = if submission.is_empty() { "" } else { "  " };
            let again = format!("{test}  {clock}  seed {seed} again: {verdict}");
            return self.line(&format!("{submission}{gap}{again}"));
        }
        self.finished += 1;
        if run.verdict != Verdict::Pass {
            self.not_passed += 1;
            if submission.is_empty() && self.failed_tests.insert(test.clone()) {
                let headline = run.failure().headline();
                self.line(&format!("{headline}  ({clock} clock, seed {seed})"));
            }
        }
        match &self.bar {
            Some(bar) => {
                bar.inc(1);
                bar.set_message(self.describe());
            }
            None if self.next_line <= Instant::now() => {
                let out_of =
                    self.planned.map_or(String::new(), |all| format!(" of {}", thousands(all)));
                remark!("{}{out_of} runs, {}", thousands(self.finished), self.describe());
                self.next_line = Instant::now() + self.began.elapsed().min(LINES_APART_MAX);
            }
            None => {}
        }
    }

    /// Prints the line for a test that has passed all its `count` runs under `clock`.
    pub(crate) fn add_pass(&self, test: &str, clock: ClockKind, count: usize) {
        self.line(&format!("{test} passed  ({clock} clock, {})", counted(count, "run")));
    }

    pub(crate) fn running(&self) -> Running {
        Running { bar: self.bar.clone(), tests: Mutex::default() }
    }

    fn describe(&self) -> String {
        let seconds = self.began.elapsed().as_secs_f64();
        let rate = self.finished as f64 / seconds.max(1e-3);
        let left = self.left.map_or(String::new(), |left| until(self.goal, left));
        let bound =
            self.bound.map_or(String::new(), |it| format!(", rate at most {}", percent(it)));
        format!(
            "{rate:.0} runs a second, {} not passed{bound}, {seconds:.0} s{left}",
            thousands(self.not_passed)
        )
    }

    /// Sets the time that is left, if that is known.
    pub(crate) fn expect(&mut self, left: Option<Duration>) {
        self.left = left;
    }

    /// Lowers the number of planned runs by one.
    pub(crate) fn drop_planned(&mut self) {
        self.planned = self.planned.map(|planned| planned.saturating_sub(1));
        if let Some(bar) = &self.bar {
            bar.dec_length(1);
        }
    }

    pub(crate) fn add_planned(&mut self, count: u64) {
        self.planned = self.planned.map(|planned| planned + count);
        if let Some(bar) = &self.bar {
            bar.inc_length(count);
        }
    }

    /// Prints a line that stays on the terminal, above the bar.
    pub(crate) fn line(&self, text: &str) {
        match &self.bar {
            Some(bar) => bar.println(text),
            None => remark!("{text}"),
        }
    }

    /// Removes the bar. Returns how many runs there were, and how long they took.
    pub(crate) fn end(self) -> (u64, Duration) {
        if let Some(bar) = &self.bar {
            bar.finish_and_clear();
        }
        (self.finished, self.began.elapsed())
    }
}

/// Shows below the bar which tests the workers are running.
pub(crate) struct Running {
    bar: Option<ProgressBar>,
    /// One name for each run, the oldest first.
    tests: Mutex<Vec<String>>,
}

impl Running {
    pub(crate) fn during<T>(&self, test: &str, run: impl FnOnce() -> T) -> T {
        self.change(|tests| tests.push(test.to_owned()));
        let result = run();
        self.change(|tests| drop(tests.extract_if(.., |other| other == test).next()));
        result
    }

    fn change(&self, change: impl FnOnce(&mut Vec<String>)) {
        let Some(bar) = &self.bar else { return };
        let mut tests = self.tests.lock();
        change(&mut tests);
        let mut names: Vec<&str> = tests.iter().map(String::as_str).collect();
        names.dedup();
        bar.set_prefix(names.join(", "));
    }
}

/// For example `, about 40 minutes until the tests begin`. Empty if no time is left.
pub(crate) fn until(what: &str, left: Duration) -> String {
    match left.as_secs() {
        0 => String::new(),
        seconds @ ..120 => format!(", about {} seconds until {what}", seconds.next_multiple_of(10)),
        seconds => format!(", about {} minutes until {what}", seconds.div_ceil(60)),
    }
}

fn bar(planned: Option<u64>) -> ProgressBar {
    let (bar, template) = match planned {
        Some(planned) => {
            (ProgressBar::new(planned), "{bar:20} {pos}/{len} runs, {msg}\nnow: {prefix:72!}")
        }
        None => (ProgressBar::no_length(), "{spinner} {pos} runs, {msg}\nnow: {prefix:72!}"),
    };
    // If the style has an error, the bar has its plain style.
    if let Ok(style) = ProgressStyle::with_template(template) {
        bar.set_style(style);
    }
    bar.enable_steady_tick(Duration::from_millis(250));
    bar
}
