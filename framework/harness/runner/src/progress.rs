//! Prints each verdict as soon as it is known, in the style of Rust's own test harness. A terminal
//! also gets a line that says what is running.

use std::io::{self, IsTerminal, Write};
use std::sync::Arc;
use std::thread;
use std::time::{Duration, Instant};

use colored::Colorize;
use libtest_mimic::Conclusion;
use parking_lot::Mutex;

use crate::args::Args;
use crate::closing_line::{Legend, numbers_in};
use crate::process::TestResult;

/// The status line must not wrap, because the next line is written over it.
const STATUS_WIDTH: usize = 79;
const REDRAW_EVERY: Duration = Duration::from_millis(200);

/// Prints to stdout, which may be closed, as with `head`.
pub(crate) fn out(text: impl AsRef<str>) {
    let mut stdout = io::stdout().lock();
    let _ = stdout.write_all(text.as_ref().as_bytes()).and_then(|()| stdout.flush());
}

pub(crate) struct Progress {
    name_width: usize,
    is_pretty: bool,
    has_status: bool,
    began: Instant,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    /// Each task that is running, with the time of its start.
    running: Vec<(String, Instant)>,
    legend: Legend,
}

impl Progress {
    /// Announces the tests with these `names`.
    pub(crate) fn start(args: &Args, names: &[&str]) -> Arc<Self> {
        out(format!("\nrunning {}\n", lab_report::counted(names.len(), "test", "tests")));
        let progress = Arc::new(Self {
            name_width: names.iter().map(|name| name.len()).max().unwrap_or(0),
            is_pretty: args.is_pretty(),
            has_status: args.is_pretty() && !args.libtest.nocapture && io::stdout().is_terminal(),
            began: Instant::now(),
            state: Mutex::default(),
        });
        if progress.has_status {
            let weak = Arc::downgrade(&progress);
            // Without this thread, only the seconds stand still.
            let _ = thread::Builder::new().spawn(move || {
                while let Some(progress) = weak.upgrade() {
                    progress.draw(&progress.state.lock());
                    thread::sleep(REDRAW_EVERY);
                }
            });
        }
        progress
    }

    /// Shows `task` in the status line while `work` runs.
    pub(crate) fn during<T>(&self, task: String, work: impl FnOnce() -> T) -> T {
        self.state.lock().running.push((task.clone(), Instant::now()));
        self.print("");
        let result = work();
        self.state.lock().running.retain(|(other, _)| *other != task);
        self.print("");
        result
    }

    pub(crate) fn add_verdict(&self, test: &str, result: &TestResult) {
        let Some(failure) = &result.summary.failure else {
            if self.is_pretty {
                let legend = self.state.lock().legend.before(&result.closing_line);
                self.print(&legend);
            }
            let numbers = numbers_in(&result.closing_line).unwrap_or_default();
            return self.add_line(test, '.', &format!("{}{numbers}", "ok".green()));
        };
        self.add_line(test, 'F', &format!("{}  {}", "FAILED".red(), failure.symptom));
    }

    pub(crate) fn add_ignored(&self, test: &str) {
        self.add_line(test, 'i', &"ignored".yellow().to_string());
    }

    fn add_line(&self, test: &str, terse: char, verdict: &str) {
        if self.is_pretty {
            self.print(&format!("test {test:width$} ... {verdict}\n", width = self.name_width));
        } else {
            self.print(&terse.to_string());
        }
    }

    pub(crate) fn add_counts(&self, conclusion: &Conclusion) {
        let Conclusion { num_passed, num_failed, num_ignored, num_filtered_out, .. } = conclusion;
        let result = if conclusion.has_failed() { "FAILED".red() } else { "ok".green() };
        self.print(&format!(
            "\ntest result: {result}. {num_passed} passed; {num_failed} failed; {num_ignored} ignored; \
             0 measured; {num_filtered_out} filtered out; finished in {:.2}s\n\n",
            self.began.elapsed().as_secs_f64()
        ));
    }

    /// Prints `text` above the status line.
    fn print(&self, text: &str) {
        let state = self.state.lock();
        if self.has_status {
            out(format!("{:STATUS_WIDTH$}\r", ""));
        }
        out(text);
        self.draw(&state);
    }

    fn draw(&self, state: &State) {
        if self.has_status && !state.running.is_empty() {
            let task = |(name, began): &(String, Instant)| {
                format!("{name} ({} s)", began.elapsed().as_secs())
            };
            let tasks: Vec<String> = state.running.iter().map(task).collect();
            let line = format!("now: {}", tasks.join(", "));
            out(format!("{line:STATUS_WIDTH$.STATUS_WIDTH$}\r"));
        }
    }
}
