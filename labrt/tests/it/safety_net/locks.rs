//! std's locks and waits in a virtual run.

use std::sync::Mutex as StdMutex;

use labrt::sync::Arc;
use labrt::thread;
use labrt::time::Duration;
use labrt_host::run;

use crate::children::place;
use crate::children::{assert_tells, config, last_output};

#[test]
fn an_uncontended_std_lock_is_accepted() {
    let outcome = run(&config(1), || {
        let lock = Arc::new(StdMutex::new(0));
        let threads: Vec<_> = (0..3)
            .map(|_| {
                let lock = lock.clone();
                thread::spawn(move || *lock.lock().expect("nobody panics") += 1)
            })
            .collect();
        for thread in threads {
            thread.join().expect("nobody panics");
        }
        *lock.lock().expect("nobody panics")
    });
    assert_eq!(outcome.unwrap(), 3, "all three threads took the lock");
}

#[test]
fn a_std_lock_held_for_a_moment_outside_the_run_is_accepted() {
    let lock = Arc::new(StdMutex::new(1));
    let (held, is_held) = std::sync::mpsc::channel();
    let theirs = lock.clone();
    let holder = std::thread::spawn(move || {
        let guard = theirs.lock().expect("nobody panics");
        held.send(()).expect("the test waits");
        std::thread::sleep(Duration::from_millis(30));
        drop(guard);
    });
    is_held.recv().expect("the holder has the lock");
    let outcome = run(&config(2), move || *lock.lock().expect("nobody panics"));
    assert_eq!(outcome.unwrap(), 1, "the lock was released in time");
    holder.join().expect("nobody panics");
}

#[test]
fn a_std_lock_held_by_another_lab_thread_ends_the_process() {
    let place = place!(11);
    let text = last_output(|| {
        run(&config(3), || {
            let lock = Arc::new(StdMutex::new(()));
            let theirs = lock.clone();
            let holder = thread::spawn(move || {
                let _guard = theirs.lock().expect("nobody panics");
                thread::sleep(Duration::from_secs(10));
            });
            thread::sleep(Duration::from_secs(1));
            let waiter = thread::Builder::new().name("waiter".to_owned()).spawn(move || {
                drop(lock.lock());
            });
            waiter.expect("it starts").join().ok();
            holder.join().ok();
        });
    });
    let what = "a lab thread reaches no scheduling point";
    assert_tells(&text, what, "waiter", &place, 1);
}

#[test]
fn a_std_channel_that_nobody_fills_ends_the_process() {
    let place = place!(4);
    let text = last_output(|| {
        run(&config(4), || {
            let (_sender, receiver) = std::sync::mpsc::channel::<()>();
            receiver.recv().ok();
        });
    });
    let what = "a lab thread reaches no scheduling point";
    assert_tells(&text, what, "main", &place, 1);
}
