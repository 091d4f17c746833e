//! Panics under the real clock. A panic that begins before the run ends counts, even if its report
//! comes later. A caught panic does not count.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::SeqCst};
use std::time::Duration;

use super::common::{in_run, spawn, wait};
use labrt_host::oneshot::{Completer, oneshot};
use labrt_host::{Limits, Machine, RunConfig, RunError, RunErrorKind, run};

const FOREVER: Duration = Duration::from_secs(3600);

fn config() -> RunConfig {
    RunConfig::real_time(1)
}

fn failure(main: impl FnOnce() + Send + 'static) -> RunError {
    run(&config(), main).result.expect_err("the run fails")
}

/// Its destructor gives a signal that the unwinding has begun, and then takes long.
struct SlowInDrop(Option<Completer<()>>);

impl Drop for SlowInDrop {
    fn drop(&mut self) {
        self.0.take().expect("each value is dropped once").complete(());
        std::thread::sleep(Duration::from_millis(300));
    }
}

/// Its destructor ends only when the flag is set.
struct WaitsInDrop(Option<Completer<()>>, Arc<AtomicBool>);

impl Drop for WaitsInDrop {
    fn drop(&mut self) {
        self.0.take().expect("each value is dropped once").complete(());
        while !self.1.load(SeqCst) {
            std::thread::sleep(Duration::from_millis(1));
        }
    }
}

#[test]
fn one_that_still_unwinds_when_main_returns_fails_the_run() {
    let failure = failure(|| {
        let (begun, begins) = oneshot();
        spawn("guilty", move || {
            let _long = SlowInDrop(Some(begun));
            panic!("late news");
        });
        wait(begins).expect("it panics");
    });
    assert_eq!(failure.kind, RunErrorKind::Panic, "{failure}");
    assert!(failure.message.starts_with("late news\nat "), "{failure}");
    assert!(failure.backtrace.is_some(), "the report is complete: {failure}");
}

#[test]
fn one_whose_machine_crashes_while_it_unwinds_fails_the_run() {
    let failure = failure(|| {
        let (begun, begins) = oneshot();
        let machine = Machine::new("server");
        machine.dispatch("guilty", move || {
            let _long = SlowInDrop(Some(begun));
            panic!("in the last moment");
        });
        wait(begins).expect("it panics");
        machine.crash();
    });
    assert_eq!(failure.kind, RunErrorKind::Panic, "{failure}");
    assert!(failure.message.starts_with("in the last moment\nat "), "{failure}");
    assert_eq!(failure.machine.as_deref(), Some("server"), "{failure}");
}

#[test]
fn one_whose_thread_never_ends_fails_the_run() {
    let release = Arc::new(AtomicBool::new(false));
    let seen = release.clone();
    let failure = failure(move || {
        let (begun, begins) = oneshot();
        spawn("guilty", move || {
            let _stays = WaitsInDrop(Some(begun), seen);
            panic!("no end");
        });
        wait(begins).expect("it panics");
    });
    release.store(true, SeqCst);
    assert_eq!(failure.kind, RunErrorKind::Panic, "{failure}");
    assert!(failure.message.starts_with("no end\nat "), "{failure}");
    assert!(failure.message.ends_with("\nthe thread has not ended since"), "{failure}");
}

#[test]
fn one_whose_destructors_wait_is_reported_and_not_the_wall_limit() {
    struct Waits;
    impl Drop for Waits {
        fn drop(&mut self) {
            labrt_host::sleep(FOREVER);
        }
    }
    let limits = Limits { wall: Duration::from_secs(1), ..Limits::default() };
    let outcome = run(&RunConfig { limits, ..config() }, || {
        let body = || {
            let _waits = Waits;
            panic!("nobody will catch this");
        };
        let handle = spawn("guilty", body);
        handle.join().is_ok()
    });
    let failure = outcome.result.expect_err("the run fails");
    assert_eq!(failure.kind, RunErrorKind::Panic, "{failure}");
    assert!(failure.message.starts_with("nobody will catch this\nat "), "{failure}");
}

#[test]
fn a_caught_one_does_not_count() {
    in_run(|| {
        let caught = catch_unwind(|| panic!("caught"));
        assert!(caught.is_err(), "it panicked");
        let handle = spawn("catcher", || catch_unwind(|| panic!("caught too")).is_err());
        assert_eq!(handle.join().ok(), Some(true), "the thread went on");
    });
}

#[test]
fn a_caught_one_of_a_thread_that_the_run_ends_does_not_count() {
    in_run(|| {
        let (begun, begins) = oneshot();
        spawn("catcher", move || {
            assert!(catch_unwind(|| panic!("caught")).is_err(), "it panicked");
            begun.complete(());
            labrt_host::sleep(FOREVER);
        });
        wait(begins).expect("it goes on");
    });
}

#[test]
fn a_caught_one_of_a_thread_that_then_waits_and_computes_forever_does_not_count() {
    let release = Arc::new(AtomicBool::new(false));
    let seen = release.clone();
    let outcome = run(&config(), move || {
        let (begun, begins) = oneshot();
        spawn("catcher", move || {
            assert!(catch_unwind(|| panic!("caught")).is_err(), "it panicked");
            labrt_host::sleep(Duration::from_millis(1));
            drop(WaitsInDrop(Some(begun), seen));
        });
        wait(begins).expect("it goes on");
    });
    release.store(true, SeqCst);
    outcome.result.expect("main returned");
    assert_eq!(outcome.report.leaked, 1, "the thread that computes");
}

#[test]
fn one_after_the_threads_death_does_not_count() {
    in_run(|| {
        let (begun, begins) = oneshot();
        let machine = Machine::new("server");
        machine.dispatch("victim", move || {
            // The thread catches this panic. Another one ends it.
            assert!(catch_unwind(|| panic!("caught")).is_err(), "it panicked");
            begun.complete(());
            let _ = catch_unwind(AssertUnwindSafe(|| labrt_host::sleep(FOREVER)));
            panic!("the channel is gone");
        });
        wait(begins).expect("it goes on");
        machine.crash();
    });
}
