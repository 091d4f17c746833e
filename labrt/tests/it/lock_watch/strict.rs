//! `LockWatch::Strict`: a wait under a lock that a handler or the harness takes fails the run.

use labrt::channel::unbounded;
use labrt::sync::{Arc, Condvar, Mutex};
use labrt::thread;
use labrt::time::Duration;
use labrt_host::{LockWatch, Machine, RunConfig, RunErrorKind, run};

use super::common::MILLI;
use crate::lines::Lines;

#[test]
fn strict_fails_at_the_first_one() {
    let lines = Lines::default();
    let at = lines.clone();
    let config = RunConfig { lock_watch: LockWatch::Strict, ..RunConfig::virtual_time(1) };
    let outcome = run(&config, move || {
        thread::sleep(MILLI);
        let lock = Mutex::new(());
        at.next("locked");
        let _guard = lock.lock();
        at.next("waits");
        thread::sleep(Duration::from_secs(5));
        panic!("the run ends before this line");
    });
    let locked = lines.of("locked");
    let slept = lines.of("waits");
    let count = outcome.warnings.len();
    let failure = outcome.result.expect_err("the run fails");
    assert_eq!(failure.kind, RunErrorKind::WaitUnderLock, "{failure}");
    assert_eq!(failure.thread.as_deref(), Some("main"), "who");
    assert!(MILLI <= failure.at && failure.at < MILLI * 2, "at the wait, not after it: {failure}");
    let file = file!();
    assert_eq!(
        failure.message,
        format!("sleeps at {file}:{slept}:9 while it holds the lock taken at {file}:{locked}:27"),
        "both places"
    );
    let first = failure.to_string();
    let title = "rule L4: a thread waits while it holds a lock, thread 'main', at ";
    assert!(first.starts_with(title), "{title}\nbegins\n{first}");
    assert_eq!(count, 1, "the wait is also a warning");
}

/// The only difference is whether a call from outside the machine takes the lock, too.
#[test]
fn strict_accepts_a_wait_under_a_lock_that_no_handler_needs() {
    for is_needed in [false, true] {
        let config = RunConfig { lock_watch: LockWatch::Strict, ..RunConfig::virtual_time(1) };
        let outcome = run(&config, move || {
            let machine = Machine::new("server");
            let lock = Arc::new(Mutex::new(()));
            let shared = lock.clone();
            machine.call("make", move || {
                thread::spawn(move || {
                    let _guard = shared.lock();
                    thread::sleep(MILLI);
                });
            });
            thread::sleep(MILLI * 2);
            if is_needed {
                machine.call("state", move || drop(lock.lock()));
            }
        });
        let failure = outcome.result.err().map(|failure| failure.kind);
        assert_eq!(failure, is_needed.then_some(RunErrorKind::WaitUnderLock), "{is_needed}");
    }
}

#[test]
fn strict_accepts_what_does_not_wait_under_a_lock() {
    let config = RunConfig { lock_watch: LockWatch::Strict, ..RunConfig::virtual_time(1) };
    run(&config, || {
        let lock = Mutex::new(0);
        let condition = Condvar::new();
        let (sender, receiver) = unbounded();
        let mut guard = lock.lock();
        sender.send(1).expect("the receiver is there");
        condition.wait_for(&mut guard, MILLI);
        drop(guard);
        assert_eq!(receiver.recv(), Ok(1), "without the lock");
    })
    .unwrap();
}
