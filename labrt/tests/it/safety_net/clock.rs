//! std's clocks and sleep in a virtual run.

use std::time::{Duration, Instant, SystemTime};

use labrt::thread;
use labrt_host::{RunConfig, RuntimeWarning, WarningKind, run};

use crate::children::config;
use crate::children::place;

fn foreign_calls(warnings: &[RuntimeWarning]) -> Vec<(&str, &str, &str, u64)> {
    let calls = warnings.iter().filter_map(|warning| match &warning.kind {
        WarningKind::ForeignCall { call, place, .. } => {
            Some((*call, place.as_str(), warning.thread.as_str(), warning.count))
        }
        _ => None,
    });
    calls.collect()
}

#[test]
fn the_labs_own_clock_and_sleep_cause_no_warning() {
    let outcome = run(&config(1), || {
        let begin = labrt::time::Instant::now();
        thread::sleep(Duration::from_secs(40));
        begin.elapsed()
    });
    assert_eq!(outcome.warnings, [], "the program called no clock of std");
    assert!(outcome.unwrap() >= Duration::from_secs(40), "the sleep takes its full time");
}

#[test]
fn stds_clocks_give_virtual_time_and_each_place_is_a_warning() {
    let outcome = run(&config(2), || {
        let mut places = Vec::new();
        let mut elapsed = Duration::ZERO;
        for _ in 0..3 {
            places = vec![place!(1)];
            let begin = Instant::now();
            thread::sleep(Duration::from_secs(5));
            places.push(place!(1));
            elapsed = begin.elapsed();
        }
        places.push(place!(1));
        let day = SystemTime::now();
        (places, elapsed, day.duration_since(SystemTime::UNIX_EPOCH))
    });
    let warnings = outcome.warnings.clone();
    let (places, elapsed, day) = outcome.unwrap();
    assert_eq!(elapsed.as_secs(), 5, "std's clock follows the lab's");
    assert!(day.is_ok_and(|day| day.as_secs() == 1_700_000_015), "the day is always the same");
    assert_eq!(
        foreign_calls(&warnings),
        [
            ("std::time::Instant::now", places[0].as_str(), "main", 3),
            ("std::time::Instant::now", places[1].as_str(), "main", 3),
            ("std::time::SystemTime::now", places[2].as_str(), "main", 1),
        ],
        "one warning for each place, with a count"
    );
    let text = warnings[0].to_string();
    assert!(
        text.contains("use labrt::time::Instant::now"),
        "the text names the right call: {text}"
    );
}

#[test]
fn stds_sleep_is_virtual_and_other_threads_run_meanwhile() {
    let wall = Instant::now();
    let outcome = run(&config(3), || {
        let ticker = thread::spawn(|| (0..10).for_each(|_| thread::sleep(Duration::from_secs(1))));
        let place = place!(1);
        std::thread::sleep(Duration::from_secs(60));
        assert!(ticker.is_finished(), "it ticked while main slept");
        (place, labrt_host::now())
    });
    let warnings = outcome.warnings.clone();
    let (place, now) = outcome.unwrap();
    assert_eq!(now.as_secs(), 60, "the sleep takes virtual time");
    assert!(wall.elapsed() < Duration::from_secs(30), "the sleep takes no wall time");
    assert_eq!(
        foreign_calls(&warnings),
        [("std::thread::sleep", place.as_str(), "main", 1)],
        "the sleep is a warning"
    );
}

#[test]
fn a_loop_that_reads_stds_clock_until_a_deadline_ends() {
    // The loop has no scheduling point, and an emulator needs longer for it than `config` allows.
    let outcome = run(&RunConfig::virtual_time(4), || {
        let begin = Instant::now();
        while begin.elapsed() < Duration::from_millis(10) {}
        labrt_host::now()
    });
    assert_eq!(outcome.unwrap().as_millis(), 10, "each call costs as much time as a step");
}

#[test]
fn a_thread_killed_in_stds_sleep_is_frozen() {
    let outcome = run(&config(5), || {
        let server = labrt_host::Machine::new("server");
        let sleeper = server.spawn("sleeper", || std::thread::sleep(Duration::from_secs(60)));
        thread::sleep(Duration::from_secs(1));
        server.crash();
        drop(sleeper);
        thread::sleep(Duration::from_secs(100));
    });
    assert_eq!(outcome.report.leaked, 1, "it could not be unwound");
    outcome.unwrap();
}

#[test]
fn outside_a_run_std_has_the_wall_clock() {
    let begin = Instant::now();
    std::thread::sleep(Duration::from_millis(20));
    let elapsed = begin.elapsed();
    assert!(elapsed >= Duration::from_millis(20), "std sleeps: {elapsed:?}");
    let day = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH);
    assert!(day.is_ok_and(|day| day.as_secs() > 1_750_000_000), "the date is today's");
}
