//! The engine's own limits: loops that spin, too many threads, and a run that takes too long in
//! wall time.

use std::time::Duration;

use labrt::sync::atomic::{AtomicBool, Ordering};
use labrt::sync::{Arc, Mutex};
use labrt::thread;
use labrt_host::{Limits, Policy, RunConfig, RunErrorKind, run};

use crate::children::assert_names;
use crate::children::place;

fn config(limits: Limits) -> RunConfig {
    RunConfig { limits, ..RunConfig::virtual_time(1) }
}

#[test]
fn a_spin_on_a_lock_ends_when_the_holder_is_done() {
    let config = config(Limits { steps: 1_000_000, ..Limits::default() });
    let outcome = run(&RunConfig { policy: Policy::EveryOperation, ..config }, || {
        let lock = Arc::new(Mutex::new(()));
        let theirs = lock.clone();
        let holder = thread::spawn(move || {
            let _guard = theirs.lock();
            thread::sleep(Duration::from_millis(1));
        });
        thread::yield_now();
        while lock.try_lock().is_none() {}
        holder.join().ok();
    });
    outcome.unwrap();
}

#[test]
fn a_spin_on_a_lock_that_is_never_free_reaches_the_step_limit() {
    let place = place!(5);
    let outcome = run(&config(Limits { steps: 100_000, ..Limits::default() }), || {
        let lock = Arc::new(Mutex::new(()));
        let guard = lock.lock();
        let theirs = lock.clone();
        let spinner = thread::spawn(move || while theirs.try_lock().is_none() {});
        spinner.join().ok();
        drop(guard);
    });
    let failure = outcome.result.expect_err("the run fails");
    assert_eq!(failure.kind, RunErrorKind::StepLimit, "{failure}");
    let name = place.rsplit_once('/').map_or(place.as_str(), |(_, name)| name);
    assert_names(&failure, name, &place);
}

#[test]
fn a_spin_on_an_atomic_reaches_the_step_limit() {
    let place = place!(3);
    let outcome = run(&config(Limits { steps: 100_000, ..Limits::default() }), || {
        let flag = AtomicBool::new(false);
        while !flag.load(Ordering::SeqCst) {}
    });
    let failure = outcome.result.expect_err("the run fails");
    assert_eq!(failure.kind, RunErrorKind::StepLimit, "{failure}");
    assert_names(&failure, "main", &place);
}

#[test]
fn as_many_threads_as_the_limit_allows_are_accepted() {
    let outcome = run(&config(Limits { live_threads: 101, ..Limits::default() }), || {
        let threads: Vec<_> =
            (0..100).map(|_| thread::spawn(|| thread::sleep(Duration::from_secs(1)))).collect();
        threads.into_iter().for_each(|thread| drop(thread.join()));
    });
    assert_eq!(outcome.report.live_max, 101, "all threads were alive at the same time");
    outcome.unwrap();
}

#[test]
fn one_thread_more_fails_the_run() {
    let place = place!(3);
    let outcome = run(&config(Limits { live_threads: 100, ..Limits::default() }), || {
        for _ in 0..100 {
            thread::spawn(|| thread::sleep(Duration::from_secs(1)));
        }
        thread::sleep(Duration::from_secs(2));
    });
    let failure = outcome.result.expect_err("the run fails");
    assert_eq!(failure.kind, RunErrorKind::TooManyThreads, "{failure}");
    assert_names(&failure, "main", &place);
}

#[test]
fn a_run_within_its_wall_limit_is_accepted() {
    let limits = Limits { wall: Duration::from_secs(60), ..Limits::default() };
    run(&config(limits), || thread::sleep(Duration::from_secs(600))).unwrap();
}

#[test]
fn a_run_beyond_its_wall_limit_fails_at_the_next_step() {
    let limits = Limits { wall: Duration::from_millis(50), ..Limits::default() };
    let place = place!(3);
    let outcome = run(&config(limits), || {
        loop {
            thread::sleep(Duration::from_nanos(1))
        }
    });
    let failure = outcome.result.expect_err("the run fails");
    assert_eq!(failure.kind, RunErrorKind::WallLimit, "{failure}");
    assert_names(&failure, "main", &place);
}
