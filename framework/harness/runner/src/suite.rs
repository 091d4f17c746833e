//! Gives the selected tests to `libtest-mimic`, which runs and counts them like Rust's own test harness.
//! It also writes the JSON that editors read.

use std::collections::BTreeMap;
use std::sync::Arc;

use lab_cluster::Submission;
use lab_record::LastFailures;
use libtest_mimic::{Arguments, ColorSetting, Completion, Failed, Trial};
use parking_lot::Mutex;

use crate::args::{Args, Detail};
use crate::failure::Replay;
use crate::process::{ChildRun, TestResult, run_in_child};
use crate::progress::Progress;
use crate::summary::Summary;
use crate::test::{Battery, Test};

/// A file for text that nobody reads. `File::create` fails to truncate `NUL`, at least under Wine.
fn unread_file() -> String {
    if cfg!(windows) {
        std::env::temp_dir().join("raftlab-libtest.log").display().to_string()
    } else {
        "/dev/null".to_owned()
    }
}

/// Runs each selected test in a process of its own, and returns whether all passed.
pub(crate) fn run_all(
    battery: Battery<'_>,
    args: &Args,
    submission: Submission,
    selected: &[(Test, Replay)],
    last: &LastFailures,
) -> bool {
    match args.libtest.color {
        Some(ColorSetting::Always) => colored::control::set_override(true),
        Some(ColorSetting::Never) => colored::control::set_override(false),
        Some(ColorSetting::Auto) | None => {}
    }
    let names: Vec<&str> = selected.iter().map(|(test, _)| test.name).collect();
    let shared = Arc::new(Shared {
        progress: (!args.is_json()).then(|| Progress::start(args, &names)),
        last: last.clone(),
        fails_fast: args.fail_fast,
        results: Mutex::default(),
    });
    let is_shown = args.libtest.nocapture;
    // One bug often fails many tests, and the summary explains only one of them.
    let detail = if args.is_json() || is_shown { Detail::Picture } else { Detail::Verdict };
    let trial = |&(test, replay): &(Test, Replay)| {
        let own = shared.clone();
        let run = ChildRun { test, replay, detail, is_shown, is_repeat: false };
        let trial = Trial::ignorable_test(test.name, move || own.run(run))
            .with_ignored_flag(test.is_ignored_for(submission));
        if args.libtest.is_ignored(&trial) {
            shared.progress.iter().for_each(|progress| progress.add_ignored(test.name));
        }
        trial
    };
    let mut trials: Vec<Trial> = selected.iter().map(trial).collect();

    // `libtest-mimic` knows only one filter. So it gets the names of the tests to leave out.
    let others = battery.tests.iter().map(|test| test.name).filter(|name| !names.contains(name));
    let skip: Vec<String> = others.map(str::to_owned).collect();
    trials.extend(skip.iter().map(|name| Trial::test(name, || Ok(()))));
    let mut libtest = Arguments { filter: None, exact: true, skip, ..args.libtest.clone() };
    if shared.progress.is_some() {
        // Its own text would list each failed test three times.
        libtest.logfile.get_or_insert_with(unread_file);
    }
    let conclusion = libtest_mimic::run(&libtest, trials);

    if let Some(progress) = &shared.progress {
        progress.add_counts(&conclusion);
        let mut results = shared.results.lock();
        let results = names.iter().filter_map(|name| results.remove(name)).collect();
        Summary { battery, args, progress, results }.print();
    }
    !conclusion.has_failed()
}

/// The state that the threads of `libtest-mimic` share.
struct Shared {
    /// `None` if the output is JSON.
    progress: Option<Arc<Progress>>,
    last: LastFailures,
    fails_fast: bool,
    results: Mutex<BTreeMap<&'static str, (ChildRun, TestResult)>>,
}

impl Shared {
    fn run(&self, run: ChildRun) -> Result<Completion, Failed> {
        if self.fails_fast && self.has_failure() {
            return Ok(Completion::ignored());
        }
        let name = run.test.name;
        let result = match &self.progress {
            Some(progress) => {
                let result = progress.during(name.to_owned(), || run_in_child(run));
                progress.add_verdict(name, &result);
                result
            }
            None => run_in_child(run),
        };
        run.replay.remember(&run.test, result.summary.outcome, &self.last);
        let completion = match result.summary.failure {
            None => Ok(Completion::Completed),
            Some(_) => Err(Failed::from(result.printed.trim_end())),
        };
        self.results.lock().insert(name, (run, result));
        completion
    }

    fn has_failure(&self) -> bool {
        self.results.lock().values().any(|(_, result)| result.summary.failure.is_some())
    }
}
