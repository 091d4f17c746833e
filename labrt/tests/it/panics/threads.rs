//! Panics of different threads: main, a named thread, a detached or joined one, a thread of a
//! machine.

use labrt::sync::{Arc, Condvar, Mutex};
use labrt::thread;
use labrt_host::{Clock, Machine};

use super::common::{
    FOREVER, MILLI, assert_text, assert_text_of_helper, helper_that_panics, panics, place_of_helper,
};

#[test]
fn in_main() {
    let line = line!() + 2;
    panics(
        || panic!("main gives up"),
        move |_, failure| {
            assert_text(failure, "main gives up", line);
            assert_eq!(failure.thread.as_deref(), Some("main"), "who");
            assert_eq!(failure.machine, None, "main belongs to no machine");
        },
    );
}

#[test]
fn in_a_named_thread_of_a_machine() {
    panics(
        || {
            let machine = Machine::new("server 3");
            machine.spawn("ticker", || {
                thread::sleep(MILLI * 5);
                helper_that_panics(7);
            });
            thread::sleep(FOREVER);
        },
        |clock, failure| {
            assert_text_of_helper(failure, "term 7 is not below 3");
            assert_eq!(failure.thread.as_deref(), Some("ticker"), "who");
            assert_eq!(failure.machine.as_deref(), Some("server 3"), "where");
            assert!(MILLI * 5 <= failure.at, "not before its sleep ends: {failure}");
            if clock == Clock::Virtual {
                assert!(failure.at < MILLI * 6, "when its sleep ends: {failure}");
                let main = failure.threads.iter().find(|thread| thread.name == "main");
                assert!(
                    main.is_some_and(|main| main.waits.is_some()),
                    "the report shows the other threads: {failure}"
                );
            }
            let backtrace = failure.backtrace.as_deref().expect("there is a backtrace");
            assert!(
                backtrace.contains("helper_that_panics"),
                "the backtrace names the function:\n{backtrace}"
            );
            let place = place_of_helper();
            assert!(backtrace.contains(&place), "{place} is in\n{backtrace}");
            let first = failure.to_string().lines().next().unwrap_or_default().to_owned();
            assert_eq!(
                first,
                format!(
                    "a lab thread panicked, thread 'ticker' of machine 'server 3', at {:.3} s",
                    failure.at.as_secs_f64()
                ),
                "the first line"
            );
        },
    );
}

#[test]
fn in_a_detached_thread() {
    let line = line!() + 4;
    panics(
        || {
            drop(thread::spawn(|| {
                panic!("nobody joins me");
            }));
            thread::sleep(FOREVER);
        },
        move |_, failure| {
            assert_text(failure, "nobody joins me", line);
            assert_eq!(
                failure.thread,
                Some(format!("threads.rs:{}", line - 1)),
                "it is named after its place"
            );
        },
    );
}

#[test]
fn in_a_thread_that_is_joined() {
    let line = line!() + 4;
    panics(
        || {
            let thread = thread::spawn(|| {
                panic!("joined");
            });
            let _ = thread.join();
            // In std, the program could overlook this panic. labrt reports it.
            thread::sleep(FOREVER);
        },
        move |_, failure| assert_text(failure, "joined", line),
    );
}

#[test]
fn in_a_machine_call() {
    panics(
        || {
            let machine = Machine::new("server 0");
            let _ = machine.call("start", || helper_that_panics(3));
            thread::sleep(FOREVER);
        },
        |_, failure| {
            assert_text_of_helper(failure, "term 3 is not below 3");
            assert_eq!(failure.thread.as_deref(), Some("start"), "who");
        },
    );
}

#[test]
fn with_a_lock_held_and_others_waiting_for_it() {
    let line = line!() + 15;
    panics(
        || {
            let shared = Arc::new((Mutex::new(0), Condvar::new()));
            for _ in 0..3 {
                let shared = shared.clone();
                thread::spawn(move || {
                    loop {
                        *shared.0.lock() += 1;
                        shared.1.wait_for(&mut shared.0.lock(), MILLI);
                    }
                });
            }
            thread::sleep(MILLI * 3);
            let _guard = shared.0.lock();
            panic!("under the lock");
        },
        move |_, failure| assert_text(failure, "under the lock", line),
    );
}
