//! Gives the selected tests to `libtest-mimic`, which lists, runs and prints them like Rust's own test
//! harness. So editors and nextest can read the results.

use std::collections::BTreeMap;
use std::sync::Arc;

use lab_cluster::Submission;
use lab_report::Note;
use libtest_mimic::{Arguments, ColorSetting, Failed, Trial};
use parking_lot::Mutex;

use crate::args::Args;
use crate::closing_line::Legend;
use crate::failure::Replay;
use crate::process::{TestResult, run_in_child};
use crate::summary::{missing_code, summary};
use crate::test::{Battery, Test};

/// Runs each selected test in a process of its own, and returns whether all passed.
pub(crate) fn run_all(
    battery: Battery<'_>,
    args: &Args,
    submission: Submission,
    replay: Replay,
) -> bool {
    let (selected, others): (Vec<&Test>, Vec<&Test>) =
        battery.tests.iter().partition(|test| args.selects(test.name));
    // `libtest-mimic` knows only one filter. So it gets the names of the tests to leave out.
    let skip = others.iter().map(|test| test.name.to_owned()).collect();
    let libtest = Arguments { filter: None, exact: true, skip, ..args.libtest.clone() };

    // One bug often fails many tests. The summary then prints its whole text only once, at the end.
    let has_summary = args.is_pretty() && selected.len() > 1;
    let results: Arc<Mutex<BTreeMap<&str, TestResult>>> = Arc::default();
    let trial = |&test: &Test| {
        let results = results.clone();
        let is_shown = libtest.nocapture;
        Trial::test(test.name, move || {
            let result = run_in_child(&test, replay, is_shown);
            results.lock().insert(test.name, result.clone());
            match result.summary.failure {
                None => Ok(()),
                Some(failure) if has_summary && failure.is_unwritten() => {
                    Err(Failed::without_message())
                }
                Some(failure) if has_summary => Err(Failed::from(failure.in_short())),
                Some(_) => Err(Failed::from(result.printed.trim_end())),
            }
        })
        .with_ignored_flag(test.is_ignored_for(submission))
    };
    let conclusion = libtest_mimic::run(&libtest, battery.tests.iter().map(trial).collect());

    if args.is_pretty() && !libtest.list {
        match libtest.color {
            Some(ColorSetting::Always) => colored::control::set_override(true),
            Some(ColorSetting::Never) => colored::control::set_override(false),
            Some(ColorSetting::Auto) | None => {}
        }
        let results = results.lock();
        let results: Vec<_> =
            selected.iter().filter_map(|test| Some((*test, results.get(test.name)?))).collect();
        print_passes(&results, &libtest);
        if has_summary {
            print!("{}", summary(&results, battery));
        }
        print!("{}", missing_code(&results));
    }
    !conclusion.has_failed()
}

/// Prints the statistics of each test that passed, and then each distinct warning once.
fn print_passes(results: &[(&Test, &TestResult)], libtest: &Arguments) {
    let width = results.iter().map(|(test, _)| test.name.len()).max().unwrap_or_default();
    let mut warned: Vec<&Note> = Vec::new();
    let mut legend = Legend::default();
    for (Test { name, .. }, TestResult { summary, closing_line, printed }) in results {
        if summary.failure.is_some() {
            continue;
        }
        legend.print_for(closing_line);
        if libtest.show_output {
            println!("---- {name} ----\n{printed}");
        } else if !libtest.nocapture {
            println!("{name:width$}{closing_line}");
            for note in &summary.notes {
                let matters = matches!(note, Note::Warning { .. } | Note::ChecksOff { .. });
                if matters && !warned.contains(&note) {
                    warned.push(note);
                }
            }
        }
    }
    warned.iter().for_each(|warning| println!("{warning}"));
}
