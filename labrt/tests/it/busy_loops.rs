//! The engine reports a loop that polls without a sleep, but not a long computation that pauses.

use labrt::sync::atomic::{AtomicBool, Ordering::SeqCst};
use labrt::sync::{Arc, Mutex};
use labrt::thread;
use labrt::time::Duration;
use labrt_host::{Policy, RunConfig, run};

use crate::children::{in_child, is_child, place};

/// Returns the output of a run in which two threads repeat `body`, and a third one wakes up often.
/// The run must pass.
fn printed(test: &str, body: fn(&Mutex<u32>)) -> String {
    let test = format!("busy_loops::{test}");
    if is_child(&test) {
        let policy = Policy::Sometimes { one_in: 8 };
        let outcome = run(&RunConfig { policy, ..RunConfig::virtual_time(1) }, move || {
            let shared = Arc::new((AtomicBool::new(false), Mutex::new(0)));
            let threads = [shared.clone(), shared.clone()].map(|shared| {
                thread::spawn(move || {
                    while !shared.0.load(SeqCst) {
                        (0..100).for_each(|_| body(&shared.1));
                    }
                })
            });
            (0..500).for_each(|_| thread::sleep(Duration::from_millis(1)));
            shared.0.store(true, SeqCst);
            for thread in threads {
                thread.join().expect("no thread panics");
            }
        });
        assert!(outcome.result.is_ok() && outcome.report.steps > 4_500_000, "{:?}", outcome.report);
        outcome.warnings.iter().for_each(|warning| eprintln!("warning: {}", warning.kind));
        std::process::exit(0);
    }
    let output = in_child(&test, &[]);
    assert!(output.status.success(), "{output:?}");
    String::from_utf8_lossy(&output.stderr).into_owned()
}

#[track_caller]
fn assert_one_notice(text: &str, place: &str) {
    assert_eq!(text.matches("labrt: no pause in").count(), 1, "{text}");
    assert!(text.contains(&format!("is at {place}:")), "{place} in {text}");
    assert!(text.contains(&format!("warning: the loop at {place}:")), "{text}");
}

#[test]
fn polls_of_one_lock() {
    let place = place!(1);
    let text = printed("polls_of_one_lock", |count| *count.lock() += 1);
    assert_one_notice(&text, &place);
}

#[test]
fn sleeps_of_no_time() {
    let place = place!(1);
    let text = printed("sleeps_of_no_time", |_| thread::sleep(Duration::ZERO));
    assert_one_notice(&text, &place);
}

#[test]
fn work_with_rare_pauses() {
    let text = printed("work_with_rare_pauses", |count| {
        let mut count = count.lock();
        *count += 1;
        if count.is_multiple_of(100_000) {
            thread::sleep(Duration::from_micros(50));
        }
    });
    assert!(!text.contains("no pause") && !text.contains("is busy"), "{text}");
}
