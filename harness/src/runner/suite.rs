//! Runs the selected tests in parallel, and prints their results like Rust's own test harness. So
//! editors and nextest can read them.

use std::io::Write;
use std::num::NonZeroUsize;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::thread;
use std::time::Instant;

use serde_json::Value;

use super::args::{Args, Format};
use crate::test::Test;

/// The output of a test that passed, or the text of its failure.
pub(super) type TestResult = Result<String, String>;

/// Calls `run` for each of the tests, and returns whether all passed.
pub(super) fn run_all(
    known_count: usize,
    tests: &[&Test],
    args: &Args,
    run: &(dyn Fn(&Test) -> TestResult + Sync),
) -> bool {
    let (began, count) = (Instant::now(), tests.len());
    match args.format {
        Format::Json => {
            println!(r#"{{ "type": "suite", "event": "started", "test_count": {count} }}"#)
        }
        _ => println!("\nrunning {count} test{}", if count == 1 { "" } else { "s" }),
    }
    let width = tests.iter().map(|test| test.name.len()).max().unwrap_or_default();
    let (next, results) = (AtomicUsize::new(0), vec![OnceLock::new(); count]);
    let work = || {
        while let number = next.fetch_add(1, Ordering::Relaxed)
            && let Some(test) = tests.get(number)
        {
            let name = test.name;
            if args.format == Format::Json {
                println!(r#"{{ "type": "test", "event": "started", "name": "{name}" }}"#);
            }
            print_result(name, width, results[number].get_or_init(|| run(test)), args);
        }
    };
    let threads = args.threads.or(thread::available_parallelism().ok());
    thread::scope(|scope| {
        for _ in 1..threads.map_or(1, NonZeroUsize::get).min(count) {
            // If the system refuses a thread, the others do its work.
            let _ = thread::Builder::new().spawn_scoped(scope, work);
        }
        work();
    });

    let (mut figures, mut failures, mut failed) = (String::new(), String::new(), Vec::new());
    for (Test { name, .. }, result) in tests.iter().zip(&results) {
        match result.get().expect("the threads have run every test") {
            Ok(_) if args.no_capture => {}
            Ok(printed) if args.show_output => figures += &format!("---- {name} ----\n{printed}\n"),
            Ok(printed) => {
                figures +=
                    &format!("{name:width$}{}\n", printed.lines().last().unwrap_or_default());
            }
            Err(text) => {
                failures += &format!("---- {name} ----\n{text}\n\n");
                failed.push(*name);
            }
        }
    }
    if args.format != Format::Json && !failed.is_empty() {
        println!("\nfailures:\n\n{failures}\nfailures:\n    {}", failed.join("\n    "));
    }
    print_summary(known_count, count, failed.len(), began, args);
    if args.format == Format::Pretty {
        print!("{figures}");
    }
    failed.is_empty()
}

fn print_result(name: &str, width: usize, result: &TestResult, args: &Args) {
    match (args.format, result) {
        (Format::Pretty, _) => println!("test {name:width$} ... {}", verdict(result.is_ok(), args)),
        (Format::Terse, _) => {
            print!("{}", if result.is_ok() { '.' } else { 'F' });
            let _ = std::io::stdout().flush(); // the summary shows it anyway
        }
        (Format::Json, Ok(text) | Err(text)) => println!(
            r#"{{ "type": "test", "name": "{name}", "event": "{}", "stdout": {} }}"#,
            if result.is_ok() { "ok" } else { "failed" },
            Value::from(text.as_str()),
        ),
    }
}

fn print_summary(known_count: usize, count: usize, failed: usize, began: Instant, args: &Args) {
    let (passed, others, time) =
        (count - failed, known_count - count, began.elapsed().as_secs_f64());
    match args.format {
        Format::Json => println!(
            concat!(
                r#"{{ "type": "suite", "event": "{}", "passed": {}, "failed": {}, "ignored": 0, "#,
                r#""measured": 0, "filtered_out": {}, "exec_time": {} }}"#
            ),
            if failed == 0 { "ok" } else { "failed" },
            passed,
            failed,
            others,
            time
        ),
        _ => println!(
            "\ntest result: {}. {passed} passed; {failed} failed; 0 ignored; 0 measured; \
             {others} filtered out; finished in {time:.2}s\n",
            verdict(failed == 0, args)
        ),
    }
}

fn verdict(has_passed: bool, args: &Args) -> String {
    let (word, color) = if has_passed { ("ok", 32) } else { ("FAILED", 31) };
    if args.is_colored { format!("\x1b[{color}m{word}\x1b[0m") } else { word.to_owned() }
}
